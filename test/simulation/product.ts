/** The only file of the simulation that runs `src`: the service with a clock that is set, and the commands. */
import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { type DangerRow, dangerListOf } from '../../src/answers/dangers.ts';
import type { NodeRow } from '../../src/answers/nodes.ts';
import { workloadListOf } from '../../src/answers/workloads.ts';
import { quietKinds } from '../../src/cluster/problem.ts';
import { loadConfig } from '../../src/config/options.ts';
import { type ServedSnapshot, withAlertState } from '../../src/dangers/alert-state.ts';
import { podVerdict } from '../../src/dangers/pod-verdict.ts';
import { describeError, EvictrankError } from '../../src/foundation/errors.ts';
import { nullForUnknown } from '../../src/foundation/json.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import type { PodEnd } from '../../src/history/pod-end.ts';
import { queryScope } from '../../src/inputs/queries/scope.ts';
import { killCause } from '../../src/kubelet/kill-cause.ts';
import type { PrometheusClient } from '../../src/prometheus/client.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import { answerApi } from '../../src/service/api.ts';
import { createAlertStateReader } from '../../src/service/earlier-alert-state.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { createEvictionSearch, createRecentEndsReader } from '../../src/service/recent-ends.ts';
import { createShortageReader } from '../../src/sources/outlook/shortages.ts';
import { createPastReader } from '../../src/sources/past.ts';
import { createStageTimes } from '../../src/sources/refresh.ts';
import { createRefresher } from '../../src/sources/refresher/refresher.ts';
import { commandOutput, type ReviewJson } from '../support/review.ts';
import type { Store } from './store.ts';
import { namespace } from './truth.ts';
import { type GaugeSample, jsonView, parseGauges, type View } from './views.ts';

const wire = vi.hoisted((): { store?: Store } => ({}));

// Queries go straight to the store. A proxy and the HTTP library would take as long as everything else together.
vi.mock(import('../../src/prometheus/transport.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  async send({ url, body }) {
    const [status, text] = await (wire.store as Store).answer(url.pathname, new URLSearchParams(body));
    return { status, headers: {}, body: Readable.from([Buffer.from(text)]) };
  },
}));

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
  readonly problems: readonly { readonly text: string; readonly raisesAlert: boolean }[];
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

export interface Service {
  /** Resolves to the message of the error if the refresh fails. */
  refresh(nowMs: number): Promise<ServiceAnswers | string>;
  /** What the API says after the last refresh. */
  askApi(): Promise<View>;
  save(): Promise<void>;
  stop(): void;
}

type Flags = Readonly<Record<string, string>>;

/** Does what `src/service/refresh-worker.ts` does at each refresh. */
export function startService(store: Store, flags: Flags): Service {
  wire.store = store;
  const config = loadConfig({ flags: { ...store.flags, ...flags }, environment: {} });
  const connect = () => createPrometheusClient(config, { retryDelaysMs: [] });
  const [client, ofHistory] = [connect(), connect()];
  const backend = { client, scope: queryScope(config) };
  const { refresh, ledger, pastParts } = createRefresher(config, backend, silentLogger, {
    client: slowed(ofHistory, store),
    // Real time must not decide an answer, so a refresh waits for the history unless that waits for the next refresh.
    get timeoutMs() {
      return store.isSlow() ? 20 : 60_000;
    },
  });
  const readRecentEnds = createRecentEndsReader(
    createEvictionSearch(backend),
    ledger,
    () => undefined,
    createShortageReader(backend),
  );
  const restoreAlertState = createAlertStateReader(backend);
  let snapshot: ServedSnapshot | undefined;
  return {
    async refresh(nowMs) {
      try {
        const refreshed = await refresh(nowMs, createStageTimes());
        const ends = await readRecentEnds(refreshed.evaluatedAtMs);
        snapshot = withAlertState(
          refreshed,
          ends,
          await restoreAlertState(snapshot?.alertState, refreshed.evaluatedAtMs),
        );
      } catch (error) {
        if (error instanceof EvictrankError) return describeError(error);
        throw error;
      }
      return answersOf(snapshot);
    },
    async askApi() {
      const served = snapshot as ServedSnapshot;
      const clock = () => served.evaluatedAtMs;
      const deps = {
        state: () => ({ snapshot: served }),
        clock,
        version: 'simulated',
        intervalMs: config.refreshIntervalMs,
        podHours: ledger.podHours,
        past: createPastReader(client, pastParts, clock),
        logger: silentLogger,
      };
      async function get(path: string) {
        const request = { method: 'GET', url: `/api/v1/${path}`, ifNoneMatch: undefined, body: undefined };
        const { status, body } = await answerApi(request, deps);
        const text = Buffer.from(body).toString();
        if (status !== 200) throw new Error(`${path}: ${text}`);
        return JSON.parse(text);
      }
      const { pods, nodes } = subjectsOf(answersOf(served));
      return jsonView({
        pods: await askEach(pods, (pod) => get(`pods/${namespace}/${pod}`)),
        nodes: await askEach(nodes, (node) => get(`nodes/${node}`)),
        dangers: (await get('dangers')).dangers,
        kills: (await get('kills')).kills,
      });
    },
    save: () => ledger.save(),
    stop() {
      client.close();
      ofHistory.close();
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

function slowed(client: PrometheusClient, store: Store): PrometheusClient {
  return {
    async instant(query) {
      await store.turnOf({ text: query.query, isRange: false });
      return client.instant(query);
    },
    async range(query) {
      await store.turnOf({ text: query.query, isRange: true });
      return client.range(query);
    },
  };
}

/** As the API sends it. */
const asJson = (answer: unknown) => JSON.parse(JSON.stringify(answer, nullForUnknown));

function answersOf(snapshot: ServedSnapshot): ServiceAnswers {
  const { nodes, problems, alertState, recentEnds = [] } = snapshot;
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
  const kills = (alertState?.kills ?? []).map((end) => ({ ...end, killCause: killCause(end.kill ?? {}) }));
  return {
    pods: asJson(pods),
    workloads: asJson(workloadListOf(snapshot, {}).workloads),
    dangers: asJson(dangerListOf(snapshot).dangers),
    verdicts: Object.fromEntries(verdicts),
    problems: problems.map(({ kind, message }) => ({
      text: `${kind}: ${message}`,
      raisesAlert: !quietKinds.includes(kind),
    })),
    coverageRatio: snapshot.windowCoverageRatio,
    gauges: parseGauges(Buffer.concat([...renderSnapshot(snapshot)]).toString()),
    evictingNodes: (alertState?.evictions ?? [])
      .filter(({ count, ends }) => count > ends.length)
      .map(({ node }) => node),
    criticalNodes: nodes
      .filter(({ signals }) => (signals['memory.available'].headroom ?? 0) < 0)
      .map(({ node }) => node.name),
    ends: [...kills, ...recentEnds.filter(({ cause }) => cause === 'evicted')],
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

/** What commands say about each pod and node that the service knows. */
export async function askCommands(
  store: Store,
  flags: Flags,
  nowMs: number,
  service: ServiceAnswers,
): Promise<View> {
  const run = commandsAt(store, flags, nowMs);
  const { pods } = subjectsOf(service);
  const listed: NodeRow[] = (await run('nodes')).nodes;
  return jsonView({
    pods: await askEach(pods, (pod) => run('pod', `${namespace}/${pod}`)),
    nodes: Object.fromEntries(listed.map((one) => [one.node, one])),
    dangers: (await run()).dangers,
    kills: (await run('evictions', '--kills', '-A', '--since=1h')).kills,
  });
}
