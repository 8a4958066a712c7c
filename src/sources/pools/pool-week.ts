/** Reads the size and usage of nodes through the window, and keeps only their sums by pool. */
import { clusterOf, joinKey } from '../../cluster/keys.ts';
import { type FindNode, nodeFinder } from '../../cluster/nodes.ts';
import { poolNameOf } from '../../cluster/pools.ts';
import { valueAt } from '../../foundation/maps.ts';
import { nodeInputs } from '../../inputs/catalogue/node-inputs.ts';
import { hostsQuery, nodeUsageSources } from '../../inputs/pools/pool-queries.ts';
import { askSamples, type Backend } from '../../inputs/queries/ask-in-parts.ts';
import { hourMs } from '../../inputs/queries/hours.ts';
import type { PoolWeek } from '../../placement/capacity.ts';
import type { KnownTraits } from '../../placement/node-pools.ts';
import type { PoolMoment, PoolMoments } from '../../placement/pool-peak.ts';
import type { Series } from '../../prometheus/client.ts';
import { enoughRatio } from '../../ranking/snapshot.ts';
import { readTraits } from './node-traits.ts';
import { type Extent, type Slice, unreadSlices, windowStartMs } from './slices.ts';

/** Don't call it concurrently. After a failure, it continues where it stopped. @throws PrometheusError */
export type WeekReader = (extent: Extent, traits: KnownTraits, backend: Backend) => Promise<PoolWeek>;

interface Kept {
  readonly stepMs: number;
  readonly moments: Map<string, Map<string, Map<number, PoolMoment>>>;
  readonly nodes: Map<string, { readonly pool: string; readonly seenMs: number }>;
  readUntilMs: number;
}

/** Above this, sums are smooth enough for a longer step. */
const manyNodes = 1_000;

export function createWeekReader(): WeekReader {
  let kept: Kept | undefined;
  return async (extent, traits, backend) => {
    if (kept === undefined || kept.readUntilMs > extent.evaluatedAtMs + hourMs || isRenamed(kept, traits)) {
      const stepMs = (extent.nodes > manyNodes ? 30 : 5) * 60_000;
      kept = { stepMs, moments: new Map(), nodes: new Map(), readUntilMs: 0 };
    }
    for (const slice of unreadSlices(extent, kept.readUntilMs)) {
      await readSlice(kept, traits, { ...backend, ...slice, stepMs: kept.stepMs });
      kept.readUntilMs = slice.untilMs;
    }
    forgetUntil(kept, windowStartMs(extent));
    return weekOf(kept);
  };
}

/** Whether a known node is in a new pool, as when labels are exported for the first time. */
function isRenamed({ nodes }: Kept, traits: KnownTraits): boolean {
  const pools = new Set([...nodes.values()].map(({ pool }) => pool));
  return [...traits].some(([key, one]) => nodes.has(key) && !pools.has(poolNameOf(one)));
}

interface SliceQuestion extends Backend, Slice {
  readonly stepMs: number;
}

async function askSteps(
  query: string,
  { client, sinceMs, untilMs, stepMs }: SliceQuestion,
): Promise<readonly Series[]> {
  const [startMs, endMs] = [sinceMs - (sinceMs % stepMs) + stepMs, untilMs - (untilMs % stepMs)];
  return startMs > endMs ? [] : (await client.range({ id: 'pool_week', query, startMs, endMs, stepMs })).rows;
}

async function readSlice(kept: Kept, current: KnownTraits, question: SliceQuestion): Promise<void> {
  const { scope, sinceMs, untilMs, stepMs } = question;
  const { ksm, cadvisor } = scope.labels;
  const sizes = await askSteps(nodeInputs.node_allocatable.sources[0].query(scope), question);
  if (sizes.length === 0) return;
  const [atEnd, range] = [
    { ...question, timeMs: untilMs },
    `${Math.ceil((untilMs - sinceMs + stepMs) / 60_000)}m`,
  ];
  const { traits, info } = await readTraits(atEnd, range);
  const hosts = await askSamples('node_traits', hostsQuery(scope, range), atEnd);
  const nodes = sizes.map((size) => {
    const cluster = clusterOf(size, ksm) ?? '';
    return { size, cluster, key: joinKey(cluster, size.labels[ksm.node]) };
  });
  const usage = await readUsage(
    nodes,
    nodeFinder({ samples: info, keys: ksm }, { samples: hosts, keys: cadvisor }),
    question,
  );
  // What was read before is replaced, not added to.
  const fresh = new Set<PoolMoment>();
  for (const { size, cluster, key } of nodes) {
    const own = current.get(key) ?? traits.get(key);
    if (own === undefined) continue;
    const pool = poolNameOf(own);
    kept.nodes.set(key, { pool, seenMs: untilMs });
    const moments = valueAt(
      valueAt(kept.moments, cluster, () => new Map()),
      pool,
      () => new Map<number, PoolMoment>(),
    );
    const used = usage.get(key);
    for (const [i, timeMs] of size.timesMs.entries()) {
      const [bytes = 0, usedBytes] = [size.values[i], used?.bytes.get(timeMs)];
      if (bytes <= 0) continue;
      let sum: PoolMoment | undefined = moments.get(timeMs);
      if (sum === undefined || !fresh.has(sum)) {
        sum = { allocatableBytes: 0, measuredBytes: 0, usedBytes: 0, wholeNodes: 0 };
        moments.set(timeMs, sum);
        fresh.add(sum);
      }
      sum.allocatableBytes += bytes;
      if (usedBytes === undefined || usedBytes > (own.capacityBytes ?? Infinity)) continue;
      sum.measuredBytes += bytes;
      sum.usedBytes += usedBytes;
      sum.wholeNodes += Number(used?.isWholeNode);
    }
  }
}

interface NodeSteps {
  readonly bytes: Map<number, number>;
  readonly isWholeNode: boolean;
}

/** Each node gets the first source that has it. Containers are summed only if a cluster has no other source. */
async function readUsage(
  nodes: readonly { readonly cluster: string; readonly key: string }[],
  findNode: FindNode,
  question: SliceQuestion,
): Promise<ReadonlyMap<string, NodeSteps>> {
  const usage = new Map<string, NodeSteps>();
  for (const { query, of } of nodeUsageSources(question.scope)) {
    const found = new Set(usage.keys());
    const clusters = new Set(nodes.flatMap(({ key, cluster }) => (found.has(key) ? cluster : [])));
    if (nodes.every(({ key, cluster }) => (of === 'containers' ? clusters.has(cluster) : found.has(key))))
      break;
    for (const { labels, timesMs, values } of await askSteps(query, question)) {
      const key = findNode({ labels, value: 0 }, question.scope.labels.cadvisor);
      if (key === undefined || found.has(key)) continue;
      const { bytes } = valueAt(usage, key, () => ({ bytes: new Map(), isWholeNode: of === 'node' }));
      for (const [i, timeMs] of timesMs.entries())
        bytes.set(timeMs, Math.max(bytes.get(timeMs) ?? 0, values[i] ?? 0));
    }
  }
  return usage;
}

function forgetUntil({ moments, nodes }: Kept, startMs: number): void {
  for (const [key, { seenMs }] of nodes) if (seenMs <= startMs) nodes.delete(key);
  for (const [cluster, pools] of moments) {
    for (const [pool, own] of pools) {
      for (const timeMs of own.keys()) if (timeMs <= startMs) own.delete(timeMs);
      if (own.size === 0) pools.delete(pool);
    }
    if (pools.size === 0) moments.delete(cluster);
  }
}

function weekOf({ moments, nodes, stepMs, readUntilMs }: Kept): PoolWeek {
  function isWhole(pools: ReadonlyMap<string, PoolMoments>): boolean {
    const times = [...new Set([...pools.values()].flatMap((own) => [...own.keys()]))];
    const spanMs = times.reduce((most, timeMs) => Math.max(most, readUntilMs - timeMs), 24 * hourMs);
    return times.length * stepMs >= enoughRatio * spanMs;
  }
  return {
    moments,
    poolOfNode: new Map([...nodes].map(([key, { pool }]) => [key, pool])),
    wholeClusters: new Set([...moments].flatMap(([cluster, pools]) => (isWhole(pools) ? cluster : []))),
  };
}
