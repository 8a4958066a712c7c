import { periodText } from '../../base/foundation/words.ts';
import type { ScrapedEviction } from './pod-end.ts';

/** How often the workload of an evicted pod was evicted; undefined if only this once. */
export function describeRepeats(
  { cluster, namespace, workload }: ScrapedEviction,
  evictions: readonly ScrapedEviction[],
): string | undefined {
  const workloadEvictions = evictions.filter(
    (one) =>
      one.cluster === cluster &&
      one.namespace === namespace &&
      one.workload.kind === workload.kind &&
      one.workload.name === workload.name,
  );
  if (workloadEvictions.length < 2) return undefined;
  const nodes = [...new Set(workloadEvictions.map(({ node }) => node))];
  const first = new Date(
    workloadEvictions.reduce((least, one) => Math.min(least, one.beforeMs), Infinity),
  ).toISOString();
  const where = nodes.length === 1 ? `always from ${nodes[0]}` : `from ${nodes.length} nodes`;
  return `${workload.kind} ${namespace}/${workload.name} was evicted ${workloadEvictions.length} times since ${periodText({ after: first, before: first })} UTC, ${where}.`;
}
