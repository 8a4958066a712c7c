import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { earliest, leadsOrder } from '../../src/base/kubelet/place.ts';
import type { RankedPod } from '../../src/rank/ranking/ranked-node.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { scrapedSeries } from './exported-history.ts';
import { ask, inCompact, type Store } from './store.ts';

const queriesIn = (page: string): string[] =>
  [...readFileSync(page, 'utf8').matchAll(/```promql\n([^`]+)```/g)].map(([, query = '']) => query);

/** Subject → value. */
type Values = Record<string, number>;

const ratioOf = ({ peak }: RankedPod): number => peak.usageRequestRatio ?? Number.NaN;
const isExposed = (one: RankedPod): boolean => ratioOf(one) > 1 && (earliest(one.now.rank) ?? 4) <= 3;
const byPod = (pods: readonly RankedPod[], read: (one: RankedPod) => number): Values =>
  Object.fromEntries(pods.map((one) => [`${one.pod.namespace}/${one.pod.name}`, read(one)]));

function byGroup(
  groups: ReadonlyMap<string, readonly RankedPod[]>,
  read: (pods: readonly RankedPod[]) => number,
  isKept: (value: number) => boolean,
): Values {
  const all = [...groups].map(([name, pods]) => [name, read(pods)] as const);
  return Object.fromEntries(all.filter(([, value]) => isKept(value)));
}

/** What each query of the guide promises, in its order. */
const promises: readonly (readonly [string, (pods: readonly RankedPod[]) => Values])[] = [
  [
    'over their request and near the front',
    (pods) =>
      byPod(
        pods.filter(
          (one) =>
            isExposed(one) ||
            (one.pod.requestBytes === 0 &&
              (earliest(one.now.rank) ?? 4) <= 3 &&
              one.now.group !== 'no_stats'),
        ),
        ({ now }) => earliest(now.rank) ?? 0,
      ),
  ],
  [
    'the share of each namespace',
    (pods) =>
      byGroup(
        Map.groupBy(
          pods.filter(({ now }) => now.group !== undefined),
          ({ pod }) => pod.namespace,
        ),
        (some) => some.filter(({ now }) => now.group === 'exceeds_request').length / some.length,
        (share) => share > 0,
      ),
  ],
  [
    'the Burstable pods of one team',
    (pods) =>
      byPod(
        pods
          .filter(isExposed)
          .filter(({ pod }) => pod.qosClass === 'Burstable' && ['media', 'search'].includes(pod.namespace)),
        ratioOf,
      ),
  ],
  [
    'first in line within their request',
    (pods) =>
      byPod(
        pods.filter(({ now }) => leadsOrder(now) && now.group === 'within_request'),
        () => 1,
      ),
  ],
  [
    'workloads below half of their request',
    (pods) =>
      byGroup(
        Map.groupBy(
          pods.filter((one) => ratioOf(one) >= 0),
          ({ pod }) => `${pod.namespace}/${pod.workload.name}`,
        ),
        (some) => Math.max(...some.map(ratioOf)),
        (ratio) => ratio < 0.5,
      ),
  ],
];

/** Runs the queries of the guides with and without `--metrics.compact`, and compares them with the snapshot. */
export function ownQueries(storeOf: () => Store): void {
  const queries = ['docs/dashboards.md', 'docs/reference/metrics.md'].flatMap(queriesIn);
  const podsOf = (): RankedPod[] => storeOf().snapshot.nodes.flatMap(({ pods }) => pods);

  async function expectAnswer(query: string, values: Values): Promise<void> {
    expect(values).not.toEqual({});
    const close = Object.entries(values).map(([name, value]) => [name, expect.closeTo(value, 2)]);
    for (const expr of [query, inCompact(query)]) {
      const series = await ask(storeOf(), { expr, instant: true });
      const found = series.map(({ metric: { namespace, pod, workload }, samples }) => [
        [namespace, pod ?? workload].filter(Boolean).join('/'),
        samples[0]?.[1],
      ]);
      expect(Object.fromEntries(found), expr).toEqual(Object.fromEntries(close));
      expect(found, expr).toHaveLength(close.length);
    }
  }

  test('are all tested', () => {
    expect(queries).toHaveLength(promises.length + 2);
  });

  test('find a ratio for every pod with a request and a peak', () =>
    expectAnswer(
      'evictrank_pod_memory_usage_request_ratio{basis="peak"}',
      byPod(
        podsOf().filter(({ pod, peak }) => pod.requestBytes && peak.usageBytes !== undefined),
        ratioOf,
      ),
    ));

  test('find what each namespace leaves unused', () => {
    const unused: Values = {};
    for (const {
      workload: { namespace },
      requestBytes = 0,
      peakBytes = Infinity,
      replicas,
    } of storeOf().snapshot.workloads)
      if (requestBytes > peakBytes)
        unused[namespace] = (unused[namespace] ?? 0) + (requestBytes - peakBytes) * replicas;
    return expectAnswer(queries.at(-2) ?? '', unused);
  });

  test('find only lasting usage near the limit', async () => {
    const ratios = {
      lasting: [0.95, 0.93, 0.96, 0.97],
      growing: [0.8, 0.85, 0.92, 0.97],
      new: [0, 0, 0.95, 0.95],
      gone: [0.95, 0.95, 0.95, 0],
    };
    const nowMs = Date.now();
    const scrapes = [12, 8, 4, 0].map((minutes, i) => ({
      timeMs: nowMs - minutes * 60_000,
      texts: Object.entries(ratios).map(([pod, own]) =>
        own[i] ? `evictrank_container_limit_usage_ratio{pod="${pod}"} ${own[i]}` : '',
      ),
    }));
    const { query, stop } = await startPrometheusWith(scrapedSeries(scrapes));
    expect(await query(queries.at(-1) ?? '', nowMs).finally(stop)).toMatchObject([
      { labels: { pod: 'lasting' }, value: 0.93 },
    ]);
  });

  test.each(promises.map(([name, promise], i) => [name, queries[i] ?? '', promise] as const))(
    'find %s',
    (_, query, promise) => expectAnswer(query, promise(podsOf())),
  );
}
