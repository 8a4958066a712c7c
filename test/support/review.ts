import type { DemoCluster } from '../../demo/cluster/description.ts';
import type { reviewDocument } from '../../src/show/cli/review/document.ts';
import { startSession } from '../show/cli/session.ts';

export type ReviewJson = ReturnType<typeof reviewDocument>;

/** Output of `review` or `snapshot` for a cluster in a Prometheus, at the cluster's own time. */
export function reviewOutput(
  cluster: DemoCluster,
  url: string,
  flags: readonly string[],
  command: 'review' | 'snapshot' = 'review',
): Promise<string> {
  const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);
  return commandOutput(cluster.nowMs, [
    command,
    ...(command === 'snapshot' ? ['-'] : []),
    `--prometheus.url=${url}`,
    `--priority-classes=${classes.join(',')}`,
    ...flags,
  ]);
}

/** Standard output of a command. Rejects with its standard error if it fails. */
export async function commandOutput(
  nowMs: number,
  args: readonly string[],
  environment: Record<string, string> = {},
): Promise<string> {
  const session = startSession({ nowMs, environment });
  const { status, stdout, stderr } = await session.run(...args);
  session.end();
  if (status !== 0) throw new Error(`exit code ${status}: ${stderr}`);
  return stdout;
}

export async function runReview(cluster: DemoCluster, url: string): Promise<ReviewJson> {
  return JSON.parse(await reviewOutput(cluster, url, ['--output=json'])) as ReviewJson;
}

/**
 * The demo's requests for these two work, so the plan leaves them alone. These exceptions make both changes due, at the same
 * amounts. That gives tests a cut that is unsafe, and a raise for a job between its runs.
 */
export const dueExceptions: readonly string[] = [
  JSON.stringify({ workload: 'media/captions', cap: '1023Mi', reason: 'test' }),
  JSON.stringify({ workload: 'batch/hourly-etl', floor: '1025Mi', reason: 'test' }),
];
export const dueFlags: readonly string[] = dueExceptions.map((entry) => `--review.exception=${entry}`);
