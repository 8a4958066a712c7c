/** Thirty hours of a fixed pool in a real Prometheus, and every answer about it. */
import { onTestFinished } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { TeamPreview } from '../../../src/show/alerts/preview.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import type { ReviewJson } from '../../support/review.ts';

export const sized = (request: number, usage: number) => ({
  request: mi(request),
  usage: mi(usage),
  limit: mi(7000),
});

export function ownedBy(kind: string, name: string, pod: PodSpec): PodSpec {
  return { ...pod, owner: { kind, name }, workload: { kind, name } };
}

/** @param facts the labels of further series, which have the value 1 now. */
export async function smallPool(pods: PodSpec[], facts: Record<string, string>[] = []) {
  const nodes = [...new Set(pods.flatMap(({ node }) => node ?? []))].map((name) => ({
    name,
    capacityBytes: mi(8192),
  }));
  const period = { startMs: ago(30), endMs: nowMs, stateStepMs: 4 * minuteMs, usageStepMs: 4 * minuteMs };
  const { url, stop } = await startPrometheusWith([
    ...seriesOf(clusterOf({ nowMs, nodes, pods }), period),
    ...facts.map((labels) => ({ labels, timesMs: [nowMs - minuteMs], values: [1] })),
  ]);
  const environment = { NO_COLOR: '1', EVICTRANK_PROMETHEUS_URL: url };
  const session = startSession({ nowMs, isTerminal: true, columns: 200, environment });
  onTestFinished(() => stop().finally(session.end));
  const run = async (line: string) => (await session.run(...line.split(' '))).stdout;
  return {
    url,
    screen: async (line: string) => (await run(line)).replaceAll(/\s+/g, ' '),
    rows: async (...names: string[]) =>
      (JSON.parse(await run(['review -o json', ...names].join(' '))) as ReviewJson).workloads,
    preview: async (): Promise<TeamPreview> => JSON.parse(await run('alerts --preview -o json')).teams[0],
  };
}
