import type { Check } from './check.ts';
import { tableOf } from './judge.ts';
import type { Truth } from './truth.ts';

/** The section of test/long/real-cluster/README.md about the last full run. */
export function proofOf({ seed, startMs, endMs, versions }: Truth, checks: readonly Check[]): string {
  return `### The last run

Seed \`${seed}\`, on ${new Date(startMs).toISOString().slice(0, 10)}, for ${Math.round((endMs - startMs) / 60_000)} minutes, with Kubernetes ${versions.Kubernetes} and Prometheus ${versions.Prometheus}.

${tableOf(checks)}`;
}
