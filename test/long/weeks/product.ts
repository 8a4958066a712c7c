/** The only file of the weeks that runs `src`: the service's metrics, the answers about workloads, the review's JSON and the printed rules. */

import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { podActions } from '../../../src/explain/advice/planner/actions.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { alertCandidates } from '../../../src/show/service/metrics/ratio-conditions.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { startSession } from '../../show/cli/session.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { type Store, scrapeDelayMs } from './store.ts';

const wire = vi.hoisted((): { store?: Store } => ({}));

// Queries go straight to Prometheus. The HTTP library and compression would take a third of the time.
vi.mock(import('../../../src/base/prometheus/transport.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  async send({ url, body }) {
    const [status, text] = await (wire.store as Store).answer(url.pathname, new URLSearchParams(body));
    return { status, headers: {}, body: Readable.from([Buffer.from(text)]) };
  },
}));

export interface Service {
  /** Refreshes, and returns the text of /metrics. */
  scrapeAt(stepMs: number): Promise<string>;
  /** Returns every answer about each workload of the last refresh. */
  answersAt(stepMs: number): Promise<WorkloadAnswers[]>;
  stop(): void;
}

export interface PoolRow {
  readonly pool: string;
  readonly verdict: string | null;
  readonly spareNodes: number | null;
  readonly isAutoscaled: boolean;
}

export interface Review {
  readonly atMs: number;
  readonly pools: readonly PoolRow[];
}

const clockAt = (stepMs: number): number => stepMs + 2 * scrapeDelayMs;

export function startService(store: Store): Service {
  wire.store = store;
  const config = loadConfig({
    flags: { 'prometheus.url': store.url, 'team-label': 'team' },
    environment: {},
  });
  const client = createPrometheusClient(config);
  const refresher = createRefresher(config, { client, scope: queryScope(config) }, silentLogger);
  let snapshot: Snapshot;
  return {
    answersAt: (stepMs) => answersOf(snapshot, store, stepMs),
    async scrapeAt(stepMs) {
      snapshot = await refresher.refresh(clockAt(stepMs), createStageTimes());
      return Buffer.concat([...renderSnapshot(snapshot)]).toString();
    },
    stop: () => client.close(),
  };
}

export async function reviewAt(store: Store, atMs: number, selector = ''): Promise<Review> {
  wire.store = store;
  const flags = [`--prometheus.url=${store.url}`, `--prometheus.selector=${selector}`, '--output=json'];
  const output = await commandOutput(clockAt(atMs), ['review', '-A', ...flags]);
  // Printed commands repeat the selector, which only chooses the course of the week.
  const { capacity } = JSON.parse(
    output.replaceAll(/ '--prometheus\.selector=[^']+'| --prometheus\.selector=/g, ''),
  );
  return { ...capacity[0], atMs };
}

export function printedRules(): Promise<string> {
  return commandOutput(0, ['alerts', '--team-label=team']);
}

/** Each amount is the new request of a pod in bytes, if that answer has one. */
export interface WorkloadAnswers {
  readonly name: string;
  readonly screen: string;
  readonly alertBytes: number | undefined;
  readonly apiBytes: number | undefined;
  readonly apiStatus: string | undefined;
  /** The amounts in the commands that the API offers for the templates of its pods. */
  readonly commandBytes: readonly number[];
  readonly patchBytes: number | undefined;
  readonly reviewStatuses: readonly (string | undefined)[];
}

const bytesOf = (quantity: string): number => quantityToNumber(parseQuantity(quantity));

async function answersOf(snapshot: Snapshot, { url }: Store, stepMs: number): Promise<WorkloadAnswers[]> {
  const environment = { NO_COLOR: '1', EVICTRANK_PROMETHEUS_URL: url };
  const session = startSession({ nowMs: clockAt(stepMs), isTerminal: true, columns: 200, environment });
  const review: ReviewJson = JSON.parse((await session.run('review', '--output=json')).stdout);
  const patches = parseAllDocuments((await session.run('review', '--patch')).stdout).map((one) => one.toJS());
  const answers: WorkloadAnswers[] = [];
  for (const { summary, pods, advisedBytes } of alertCandidates(snapshot)) {
    const { namespace, name } = summary.workload;
    const patch = patches.find((one) => one?.metadata.name === name);
    const patched = /"memory":"(\w+)"/.exec(JSON.stringify(patch ?? ''))?.[1];
    const actions = snapshot.nodes.flatMap((node) =>
      node.pods
        .filter((ranked) => pods.includes(ranked))
        .flatMap((ranked) => podActions({ node, ranked }, snapshot)),
    );
    const names = [name, ...pods.map(({ pod }) => pod.workload.name)];
    answers.push({
      name: `${namespace}/${name}`,
      screen: (await session.run(`${namespace}/${name}`)).stdout,
      alertBytes: advisedBytes,
      apiBytes: requestAdviceOf(summary, snapshot)?.requestBytes ?? undefined,
      apiStatus: snapshot.plan?.get(workloadKeyText(summary.workload))?.status,
      commandBytes: actions
        .flatMap(({ command }) => /--requests=memory=(\w+)/.exec(command)?.[1] ?? [])
        .map(bytesOf),
      patchBytes: patched ? bytesOf(patched) : undefined,
      reviewStatuses: review.workloads
        .filter((row) => names.includes(row.workload))
        .map(({ status }) => status ?? undefined),
    });
  }
  session.end();
  return answers;
}
