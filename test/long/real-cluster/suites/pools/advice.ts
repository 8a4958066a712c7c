/** What the built program advises for a cluster whose history is in a real Prometheus. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { z } from 'zod';
import { mi } from '../../../../../demo/cluster/units.ts';
import { startPrometheusWith } from '../../../../support/prometheus.ts';
import { type Node, type Pod, poolNames } from './cluster.ts';
import { historyOf, windowDays } from './history.ts';

export interface Advice {
  /** The new requests of the ready changes, in the order to apply them. */
  readonly patches: readonly Pick<Pod, 'workload' | 'memory'>[];
  /** Those of all pools. */
  readonly removableNodes: readonly string[];
}

const pool = z.object({ pool: z.enum(poolNames), removableNodes: z.array(z.string()) });
const reviewSchema = z.object({
  capacity: z.tuple([z.object({ pools: z.array(pool).length(poolNames.length) })]),
  workloads: z.array(z.looseObject({ status: z.string().nullable() })),
});
const readyChange = z.object({
  workload: z.string(),
  plannedRequestBytes: z.number().positive(),
  plannedChangeBytes: z.number(),
});

const program = fileURLToPath(new URL('../../../../../dist/main.js', import.meta.url));

export async function readAdvice(nodes: readonly Node[], pods: readonly Pod[]): Promise<Advice> {
  const { capacity, workloads } = reviewSchema.parse(await runReview(nodes, pods));
  return {
    patches: workloads
      .flatMap((row) => (row.status === 'ready' ? readyChange.parse(row) : []))
      .sort((a, b) => a.plannedChangeBytes - b.plannedChangeBytes)
      .map(({ workload, plannedRequestBytes }) => ({ workload, memory: plannedRequestBytes / mi(1) })),
    removableNodes: capacity[0].pools.flatMap(({ removableNodes }) => removableNodes),
  };
}

/** @param access the environment of a kubectl that reaches the cluster. Without it, the review knows only what Prometheus has. */
export async function runReview(
  nodes: readonly Node[],
  pods: readonly Pod[],
  access?: NodeJS.ProcessEnv,
): Promise<unknown> {
  const { url, folder, stop } = await startPrometheusWith(historyOf(nodes, pods, Date.now()));
  const words = [
    program,
    'review',
    `--prometheus.url=${url}`,
    `--window.duration=${windowDays}d`,
    '--output=json',
    ...(access ? ['--kubernetes.pod-specs'] : []),
  ];
  try {
    const { stdout } = await promisify(execFile)(process.execPath, words, {
      env: access ?? { HOME: folder },
      maxBuffer: mi(16),
      timeout: 120_000,
    });
    return JSON.parse(stdout);
  } finally {
    await stop();
  }
}
