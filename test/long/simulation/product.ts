/** The only file of the simulation that runs `src`: the service with a clock that is set, and the commands. */
import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { describeError, EvictrankError } from '../../../src/base/foundation/errors.ts';
import { nullForUnknown } from '../../../src/base/foundation/json.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { killCause } from '../../../src/base/kubelet/kill-cause.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import {
  createPrometheusClient,
  type HttpPrometheusClient,
} from '../../../src/base/prometheus/http-client.ts';
import type { ServedSnapshot } from '../../../src/explain/dangers/alert-state.ts';
import { podVerdict } from '../../../src/explain/dangers/pod-verdict.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { type InputProblem, quietKinds } from '../../../src/rank/cluster/problems/problem.ts';
import { type DangerRow, dangerListOf } from '../../../src/show/answers/incidents/dangers.ts';
import type { NodeRow } from '../../../src/show/answers/nodes/nodes.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { answerApi } from '../../../src/show/service/api.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createRefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { createPastReader } from '../../../src/sources/past.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import type { Store } from './store.ts';
import { namespace } from './truth.ts';
import { type GaugeSample, jsonView, parseGauges, type View } from './views.ts';

const wire = vi.hoisted((): { store?: Store } => ({}));

// Queries go straight to the store. A proxy and the HTTP library would take as long as everything else together.
vi.mock(import('../../../src/base/prometheus/transport.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  async send({ url, body }) {
    const [status, text] = await (wire.store as Store).answer(url.pathname, new URLSearchParams(body));
    return { status, headers: {}, body: Readable.from([Buffer.from(text)]) };
  },
}));

// The file is real. Other threads read and write it, so the service would look stuck on a busy machine.
vi.mock(import('../../../src/sources/ledger/window-file.ts'), async (importOriginal) => {
  const real = await importOriginal();
  return {
    ...real,
    readWindowFile: (...args) => (wire.store as Store).busyWith(real.readWindowFile(...args)),
    readWindowHeader: (...args) => (wire.store as Store).busyWith(real.readWindowHeader(...args)),
    writeWindowFile: (...args) => (wire.store as Store).busyWith(real.writeWindowFile(...args)),
  } satisfies typeof real;
});

export interface PodAnswer {
  readonly pod: string;
  readonly node: string;
  readonly rank: number | null;
  readonly group: string | null;
  readonly usageBytes: number | null;
  readonly requestBytes: number | null;
}

export type WorkloadAnswer = Pick<
  ReviewJson['workloads'][number],
  | 'workload'
  | 'requestBytes'
  | 'peakBytes'
  | 'recommendedRequestBytes'
  | 'limitToRaiseBytes'
  | 'oomKills'
  | 'confidence'
  | 'noRecommendation'
>;

/** What the service and the commands both say. */
export interface Answers {
  readonly pods: readonly PodAnswer[];
  readonly workloads: readonly WorkloadAnswer[];
  readonly dangers: readonly DangerRow[];
}

export type ReportedEnd = Pick<PodEnd, 'name' | 'container' | 'afterMs' | 'beforeMs'> & {
  readonly killCause?: string;
};

export interface ServiceAnswers extends Answers {
  readonly problems: readonly (InputProblem & { readonly text: string; readonly raisesAlert: boolean })[];
  readonly coverageRatio: number;
  /** The state in the verdict of each pod, by its name. */
  readonly verdicts: Readonly<Record<string, string>>;
  /** The nodes for which the critical alert about memory would fire. */
  readonly criticalNodes: readonly string[];
  /** The kills that raise an alert, and the evictions in the list of dangers. */
  readonly ends: readonly ReportedEnd[];
  /** The nodes with an alert for an eviction whose pod is unknown. */
  readonly evictingNodes: readonly string[];
  readonly gauges: readonly GaugeSample[];
}

export interface CommandAnswers extends Answers {
  readonly workloads: ReviewJson['workloads'];
}

type ClusterName = string | undefined;

export interface Refreshed {
  /** Undefined if the refresh failed. */
  answersAbout(cluster: ClusterName): ServiceAnswers | undefined;
  readonly error?: string;
  readonly gauges: readonly GaugeSample[];
  readonly waitedFor: readonly string[];
}

export interface Service {
  refresh(nowMs: number): Promise<Refreshed>;
  /** What the API says after the last refresh, about the subjects of these answers. */
  askApi(cluster: ClusterName, answers: ServiceAnswers): Promise<View>;
  save(): Promise<void>;
  stop(): void;
}

type Flags = Readonly<Record<string, string>>;

/** Far longer than the deadline of a refresh. One that is still stuck then waits for a hanging query. */
const patientTurns = 400;

export function startService(store: Store, flags: Flags): Service {
  wire.store = store;
  const config = loadConfig({ flags: { ...store.flags, ...flags }, environment: {} });
  const clients: HttpPrometheusClient[] = [];
  function connect(): PrometheusClient {
    const client = createPrometheusClient(config, { retryDelaysMs: [] });
    clients.push(client);
    return client;
  }
  const loop = createRefreshLoop({
    config,
    logger: silentLogger,
    createClient: (purpose) => slowed(connect(), store, purpose === 'history' || purpose === 'peaks'),
    // Real time must not decide an answer, so a refresh waits for everything unless a query waits for the next refresh.
    deadline: () => store.stuck(),
  });
  const { refresh, pastParts } = loop;
  const client = loop.withNewestNames(connect());
  let snapshot: ServedSnapshot | undefined;
  return {
    async refresh(nowMs) {
      try {
        const refreshing = refresh(nowMs);
        const isOnTime = await Promise.race([refreshing, store.stuck(patientTurns)]);
        const waitedFor = isOnTime ? [] : store.release();
        const served = await refreshing;
        snapshot = served;
        const gauges = parseGauges(Buffer.concat([...renderSnapshot(served)]).toString());
        return { answersAbout: (cluster) => answersOf(served, gauges, cluster), gauges, waitedFor };
      } catch (error) {
        if (!(error instanceof EvictrankError)) throw error;
        return { answersAbout: () => undefined, error: describeError(error), gauges: [], waitedFor: [] };
      } finally {
        await store.quiet();
      }
    },
    async askApi(cluster, answers) {
      const served = snapshot as ServedSnapshot;
      const clock = () => served.evaluatedAtMs;
      const deps = {
        state: () => ({ snapshot: served }),
        clock,
        version: 'simulated',
        intervalMs: config.refreshIntervalMs,
        podHours: loop.ledger.podHours,
        past: createPastReader(client, pastParts, clock),
        logger: silentLogger,
      };
      async function get(path: string) {
        const request = {
          method: 'GET',
          url: `/api/v1/${path}${cluster ? `?cluster=${cluster}` : ''}`,
          ifNoneMatch: undefined,
          body: undefined,
        };
        const { status, body } = await answerApi(request, deps);
        const text = Buffer.from(body).toString();
        if (status !== 200) throw new Error(`${path}: ${text}`);
        return JSON.parse(text);
      }
      const { pods, nodes } = subjectsOf(answers);
      return jsonView({
        pods: await askEach(pods, (pod) => get(`pods/${namespace}/${pod}`)),
        nodes: await askEach(nodes, (node) => get(`nodes/${node}`)),
        dangers: (await get('dangers')).dangers,
        kills: (await get('kills')).kills,
      });
    },
    save: () => loop.ledger.save(),
    stop() {
      for (const one of clients) one.close();
    },
  };
}

function subjectsOf({ pods, gauges }: ServiceAnswers): Record<'pods' | 'nodes', string[]> {
  const nodes = gauges.filter(({ name }) => name === 'evictrank_node_complete');
  return { pods: pods.map(({ pod }) => pod), nodes: nodes.map(({ labels }) => labels.node ?? '') };
}

async function askEach<Answer>(names: readonly string[], ask: (name: string) => Promise<Answer>) {
  const answers: Record<string, Answer> = {};
  for (const name of names) answers[name] = await ask(name);
  return answers;
}

function slowed(client: PrometheusClient, store: Store, isHistory: boolean): PrometheusClient {
  return {
    async instant(query) {
      await store.turnOf({ id: query.id, text: query.query, isRange: false }, isHistory);
      return client.instant(query);
    },
    async range(query) {
      await store.turnOf({ id: query.id, text: query.query, isRange: true }, isHistory);
      return client.range(query);
    },
  };
}

/** As the API sends it. */
const asJson = (answer: unknown) => JSON.parse(JSON.stringify(answer, nullForUnknown));

/** Keeps what is about this cluster, or about all. */
const about = <Row extends object>(cluster: ClusterName, rows: readonly Row[] = []): Row[] =>
  rows.filter((row) => !('cluster' in row) || !row.cluster || row.cluster === cluster);

function answersOf(
  snapshot: ServedSnapshot,
  gauges: readonly GaugeSample[],
  cluster: ClusterName,
): ServiceAnswers {
  const { problems, alertState, recentEnds } = snapshot;
  const nodes = snapshot.nodes.filter(({ node }) => node.cluster === cluster);
  const pods = nodes.flatMap(({ node, pods: ranked }) =>
    ranked.map(({ pod, now: { rank, group, usageBytes } }) => ({
      pod: pod.name,
      node: node.name,
      rank,
      group,
      usageBytes,
      requestBytes: pod.requestBytes,
    })),
  );
  const verdicts = nodes.flatMap((node) =>
    node.pods.map((ranked) => [ranked.pod.name, podVerdict({ node, ranked }, undefined, snapshot).state]),
  );
  const kills = about(cluster, alertState?.kills).map((end) => ({
    ...end,
    killCause: killCause(end.kill ?? {}),
  }));
  return {
    pods: asJson(pods),
    workloads: asJson(about(cluster, workloadListOf(snapshot, {}).workloads)),
    dangers: asJson(about(cluster, dangerListOf(snapshot).dangers)),
    verdicts: Object.fromEntries(verdicts),
    problems: about(cluster, problems).map((one) => ({
      ...one,
      text: `${one.kind}: ${one.message}`,
      raisesAlert: !quietKinds.includes(one.kind),
    })),
    coverageRatio: snapshot.windowCoverageRatio,
    gauges: gauges.filter(({ labels }) => (labels.cluster ?? cluster) === cluster),
    evictingNodes: about(cluster, alertState?.evictions)
      .filter(({ count, ends }) => count > ends.length)
      .map(({ node }) => node),
    criticalNodes: nodes
      .filter(({ signals }) => (signals['memory.available'].headroom ?? 0) < 0)
      .map(({ node }) => node.name),
    ends: [...kills, ...about(cluster, recentEnds).filter(({ cause }) => cause === 'evicted')],
  };
}

/** Returns a function that runs a fresh command, which knows nothing from earlier. */
function commandsAt(store: Store, flags: Flags, nowMs: number) {
  wire.store = store;
  const options = Object.entries({ ...store.flags, ...flags, output: 'json' }).map(
    ([name, value]) => `--${name}=${value}`,
  );
  return async (...words: string[]) => JSON.parse(await commandOutput(nowMs, [...words, ...options]));
}

export async function runCommands(store: Store, flags: Flags, nowMs: number): Promise<CommandAnswers> {
  const run = commandsAt(store, flags, nowMs);
  const { workloads } = await run('review', '-A', '--limits');
  const { pods } = await run('pods', '-A');
  const { dangers } = await run();
  return { workloads, pods, dangers };
}

/** What commands say about each node, each pod that is not safe, and one that is. */
export async function askCommands(
  store: Store,
  flags: Flags,
  nowMs: number,
  service: ServiceAnswers,
): Promise<View> {
  const run = commandsAt(store, flags, nowMs);
  const all = subjectsOf(service).pods;
  const otherSafe = all.filter((pod) => service.verdicts[pod]?.startsWith('safe')).slice(1);
  const pods = all.filter((pod) => !otherSafe.includes(pod));
  const listed: NodeRow[] = (await run('nodes')).nodes;
  return jsonView({
    pods: await askEach(pods, (pod) => run('pod', `${namespace}/${pod}`)),
    nodes: Object.fromEntries(listed.map((one) => [one.node, one])),
    dangers: (await run()).dangers,
    kills: (await run('evictions', '--kills', '-A', '--since=1h')).kills,
  });
}
