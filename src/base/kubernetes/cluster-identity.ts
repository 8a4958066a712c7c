import { z } from 'zod';
import { sortBy } from '../foundation/sort.ts';
import { type KubernetesApi, KubernetesApiError } from './api.ts';
import type { ClusterObjects } from './cluster-objects.ts';
import { pagesOf, queryOf } from './live-cluster.ts';
import { kinds, list } from './objects.ts';

export interface KnownPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly startedAtMs: number;
}

/** The facts that distinguish a cluster's series from those of other clusters. Names alone repeat across clusters. */
export interface ClusterIdentity {
  readonly nodes: ReadonlySet<string>;
  /** A few running pods, of as many namespaces as possible. */
  readonly pods: readonly KnownPod[];
}

const maxPods = 20;

const nodePage = z.object({ items: list(z.object({ metadata: z.object({ name: z.string() }) })) });
const podPage = z.object({
  items: list(
    z.object({
      metadata: z.object({ namespace: z.string(), name: z.string(), uid: z.string() }),
      status: z.object({ startTime: z.string().optional() }),
    }),
  ),
});

/** @throws KubernetesApiError */
export async function readClusterIdentity(api: KubernetesApi): Promise<ClusterIdentity> {
  const nodes = new Set<string>();
  for await (const content of pagesOf(api, kinds.nodes.path)) {
    for (const { metadata } of parsePage(nodePage, content, 'nodes').items) nodes.add(metadata.name);
  }
  const pods: KnownPod[] = [];
  const running = queryOf(kinds.pods.path, { fieldSelector: 'status.phase=Running' });
  for await (const content of pagesOf(api, running)) {
    for (const { metadata, status } of parsePage(podPage, content, 'pods').items) {
      if (status.startTime !== undefined)
        pods.push({ ...metadata, startedAtMs: Date.parse(status.startTime) });
    }
    // Pages are sorted by namespace, and one namespace can fill many of them.
    const first = pods[0]?.namespace;
    if (pods.length >= maxPods && pods.at(-maxPods / 2)?.namespace !== first) break;
  }
  return { nodes, pods: sampleOf(pods) };
}

/** Like `readClusterIdentity`, for objects that have already been read. */
export function identityOfObjects({ nodes, pods }: ClusterObjects): ClusterIdentity {
  const running = pods.flatMap(({ namespace, name, uid, startedAtMs, phase }) =>
    phase === 'Running' && uid !== undefined && startedAtMs !== undefined
      ? { namespace, name, uid, startedAtMs }
      : [],
  );
  return { nodes: new Set(nodes.map(({ name }) => name)), pods: sampleOf(running) };
}

/** Namespaces take turns, so that a store with only one of them lacks much of the sample. Old pods have surely been scraped. */
function sampleOf(pods: readonly KnownPod[]): KnownPod[] {
  const oldestFirst = sortBy(pods, ({ startedAtMs }) => startedAtMs);
  const turns = [...Map.groupBy(oldestFirst, ({ namespace }) => namespace).values()].flatMap((ofNamespace) =>
    ofNamespace.slice(0, maxPods).map((pod, turn) => ({ pod, turn })),
  );
  return sortBy(turns, ({ turn }) => turn)
    .slice(0, maxPods)
    .map(({ pod }) => pod);
}

function parsePage<Page>(schema: z.ZodType<Page>, content: unknown, kind: string): Page {
  const { data } = schema.safeParse(content);
  if (data === undefined) throw new KubernetesApiError(`the Kubernetes API did not return a list of ${kind}`);
  return data;
}
