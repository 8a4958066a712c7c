/** Asks the current evictrank about a recording, and compares its answers with the kubelets' logs. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { findTool } from '../../../demo/tools.ts';
import type { EvictionList, EvictionRow, PastEviction } from '../../../src/show/answers/incidents/past.ts';
import { stores } from '../../base/kubernetes/chart-services.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { servedEvictions } from '../../show/alerts/served.ts';
import { answerRecorded, forwardQuery, startRecordedApi } from '../../show/cli/recorded-api.ts';
import { type Session, startSession } from '../../show/cli/session.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';
import type { FullRecording } from './full-recording.ts';
import { type HistoryScore, scoreHistory } from './history-score.ts';
import { repeatsInLog } from './kubelet-log.ts';
import { clusterFlags } from './observers.ts';
import { type AnsweredNode, predictionIn } from './prediction.ts';
import { startPrometheusWithParts } from './scrapes.ts';
import { type TrialRecord, wasRankedFirst } from './trial.ts';

/** An evicted pod that was not ranked first among the remaining ones. */
export interface OrderMiss {
  readonly scenario: string;
  readonly pod: string;
  /** Whether evictrank called the node's order uncertain. */
  readonly hadWarning: boolean;
}

/** Returns the flags that choose a source. */
type Source = (session: Session, trial: TrialRecord) => Promise<readonly string[]>;

function asFiles(session: Session, objects: object): readonly string[] {
  return Object.entries(objects).map(
    ([option, content]) => `--${option}=${session.file(`${option}.json`, content)}`,
  );
}

export const fromObjects: Source = async (session, { objects }) => asFiles(session, objects);

export function fromSeries({ url }: TestPrometheus): Source {
  return async () => [`--prometheus.url=${url}`];
}

export function fromSeriesAndSpecs({ url }: TestPrometheus): Source {
  return async (session, { objects }) => {
    const { kubeconfig } = await startRecordedApi(session, (response) => sendJson(response, objects.pods));
    return [`--prometheus.url=${url}`, '--kubernetes.pod-specs=true', `--kubeconfig=${kubeconfig}`];
  };
}

async function ask<T>(nowMs: number, words: (session: Session) => Promise<readonly string[]>): Promise<T> {
  const session = startSession({
    nowMs,
    environment: { PATH: `${findTool('kubectl')}/..:${process.env.PATH}` },
  });
  const { stdout, stderr } = await session
    .run(...(await words(session)), '--output=json', ...clusterFlags)
    .finally(session.end);
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as T;
}

export async function findOrderMisses(
  { nodes }: FullRecording,
  source: Source,
): Promise<readonly OrderMiss[]> {
  const misses: OrderMiss[] = [];
  for (const trial of nodes.flatMap(({ trials }) => trials)) {
    const { scenario, predictedAtMs, evictions } = trial.result;
    const answer = await ask<{ nodes: (AnsweredNode & { orderWarning: string | null })[] }>(
      predictedAtMs,
      // The recording is shorter than an hour.
      async (session) => ['node', scenario, '--window.duration=1h', ...(await source(session, trial))],
    );
    const [node] = answer.nodes;
    let left = (node && predictionIn(node)) ?? [];
    for (const { pod } of evictions) {
      if (!wasRankedFirst(pod, left)) misses.push({ scenario, pod, hadWarning: Boolean(node?.orderWarning) });
      left = left.filter((one) => one.pod !== pod);
    }
  }
  return misses;
}

/** The evictions that a node's screen does not have first, with a terminal and nothing but a kubeconfig. */
export async function findScreenMisses(
  { nodes }: FullRecording,
  { url }: TestPrometheus,
): Promise<readonly string[]> {
  const misses: string[] = [];
  const trials = nodes.flatMap((node) => node.trials);
  const itemsOf = (list: unknown): { metadata: { name: string } }[] => (list as { items: [] }).items;
  // The recorded Prometheus has the nodes of all scenarios.
  const allNodes = new Map(
    trials.flatMap(({ objects }) => itemsOf(objects.nodes)).map((node) => [node.metadata.name, node]),
  );
  for (const { result, objects } of trials) {
    const { scenario, predictedAtMs: nowMs, evictions } = result;
    const own = itemsOf(objects.nodes).map((node) => [node.metadata.name, node] as const);
    const documents: Record<string, unknown> = {
      '/api/v1/services': { items: [stores.stack] },
      '/api/v1/nodes': { kind: 'NodeList', items: [...new Map([...allNodes, ...own]).values()] },
      '/api/v1/pods': objects.pods,
      [`/api/v1/nodes/${scenario}/proxy/stats/summary`]: objects.summary,
    };
    const environment = { PATH: `${findTool('kubectl')}/..:${process.env.PATH}`, NO_COLOR: '1' };
    const session = startSession({ nowMs, environment, isTerminal: true });
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      const { path = '' } = request;
      const document = documents[path.replace(/\?.*/, '')];
      if (document !== undefined) sendJson(response, document);
      else if (!forwardQuery(path, url, response)) answerRecorded(response, request, count);
    });
    const { stdout, stderr } = await session
      .run('node', scenario, '--verbose', '--window.duration=1h', `--kubeconfig=${kubeconfig}`)
      .finally(session.end);
    if (stderr.includes('no growth or history')) throw new Error(`${scenario}: ${stderr}`);
    const distance = { atLeast: undefined, atMost: undefined };
    let left = [...stdout.matchAll(/^ *(\d+)=? +[\w-]+\/(\S+)/gm)].map(([, rank, pod = '']) => ({
      pod,
      rank: Number(rank),
      distance,
      usageMib: undefined,
    }));
    for (const { pod } of evictions) {
      if (!wasRankedFirst(pod, left)) misses.push(`${scenario}/${pod}`);
      left = left.filter((one) => one.pod !== pod);
    }
  }
  return misses;
}

export async function historyFromSeries(
  recording: FullRecording,
  series: readonly WrittenSeries[],
): Promise<HistoryScore> {
  const prometheus = await startPrometheusWithParts(series);
  const answer = await ask<EvictionList>(recording.endMs, async () => [
    'evictions',
    '--since=2h',
    `--prometheus.url=${prometheus.url}`,
  ]).finally(() => prometheus.stop());
  return scoreHistory(answer, recording);
}

export async function historyFromObjects(recording: FullRecording): Promise<HistoryScore> {
  const answer = await ask<EvictionList>(recording.endMs, async (session) => [
    'evictions',
    ...asFiles(session, recording.after),
  ]);
  return scoreHistory({ ...answer, unattributed: [] }, recording);
}

type RankedRow = EvictionRow & { readonly rank: number | null };

/** The evictions that `evictrank backtest` lists, those with another rank than 1, and those without one. */
export async function findBacktestMisses(
  { endMs }: FullRecording,
  { url }: TestPrometheus,
): Promise<Readonly<Record<'listed' | 'misses' | 'unknown', readonly RankedRow[]>>> {
  const { evictions } = await ask<{ evictions: RankedRow[] }>(endMs, async () => [
    'backtest',
    '--since=2h',
    `--prometheus.url=${url}`,
  ]);
  return {
    listed: evictions,
    misses: evictions.filter(({ rank }) => rank !== null && rank !== 1),
    unknown: evictions.filter(({ rank }) => rank === null),
  };
}

export function explainRecorded(
  { endMs }: FullRecording,
  { url }: TestPrometheus,
  pod: string,
): Promise<PastEviction> {
  return ask(endMs, async () => ['evictions', pod, '--since=2h', `--prometheus.url=${url}`]);
}

export interface AlertScore {
  readonly scenario: string;
  readonly evicted: number;
  /** By the kubelet, which may choose a pod twice. */
  readonly counted: number;
  /** Values of the expression before the node's first eviction and after its last one. */
  readonly before: number;
  readonly after: number;
}

export const evictionAlert = 'EvictrankPodsEvicted';

export async function scoreAlert(
  { nodes }: FullRecording,
  prometheus: TestPrometheus,
): Promise<readonly AlertScore[]> {
  const { groups } = parse(readFileSync('alerts/evictrank.rules.yaml', 'utf8')) as {
    groups: { rules: { alert?: string; expr: string }[] }[];
  };
  const { expr = '' } =
    groups.flatMap(({ rules }) => rules).find(({ alert }) => alert === evictionAlert) ?? {};
  return Promise.all(
    nodes.map(async ({ scenario, evictions, log, stoppedAtMs }) => {
      const valueAt = async (timeMs: number): Promise<number> => {
        // The recording has no series of this version of the service.
        const count = (await servedEvictions(prometheus.url, timeMs))[scenario] ?? 0;
        const served = `label_replace(vector(${count}), "node", "${scenario}", "", "")`;
        const found = await prometheus.query(expr.replace('evictrank_node_recent_evictions', served), timeMs);
        return found.find(({ labels }) => labels.node === scenario)?.value ?? 0;
      };
      // A sample has the time at which its scrape began.
      const before = await valueAt((evictions[0]?.timeMs ?? stoppedAtMs) - 5000);
      return {
        scenario,
        evicted: evictions.length,
        counted: evictions.length + repeatsInLog(log),
        before,
        after: await valueAt(stoppedAtMs - 5000),
      };
    }),
  );
}
