/** A kubelet exports its counter only from its first eviction on, so the classic dashboards compare its samples with `up`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { ask, readBoards } from './store.ts';

const endSeconds = 1_760_437_800;
const selectorOfUp = /\bup(?:\{[^}]*\})?(?=\[)/g;
const queries = [...readBoards('classic')].flatMap(([file, { annotations, panels }]) =>
  [...(annotations.list ?? []), ...panels.flatMap(({ targets = [] }) => targets)]
    .filter(({ expr }) => expr?.match(selectorOfUp))
    .map(({ expr }) => ({ file, expr })),
);
const targets = {
  'with-node-label': { node: 'with-node-label', instance: '10.0.0.1:10250' },
  'without-node-label': { instance: 'without-node-label:10250' },
};

function lastScrapes(count: number, labels: Record<string, string>, value: number): WrittenSeries {
  const timesMs = Array.from({ length: count }, (_, i) => 1000 * (endSeconds - 30 * (count - 1 - i)));
  return { labels, timesMs, values: timesMs.map(() => value) };
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(
    Object.values(targets).flatMap((target) => [
      lastScrapes(20, { __name__: 'up', ...target }, 1),
      lastScrapes(2, { __name__: 'kubelet_evictions', eviction_signal: 'memory.available', ...target }, 3),
    ]),
  );
});
afterAll(() => prometheus.stop());

it('covers three dashboards', () => {
  expect(new Set(queries.map(({ file }) => file)).size).toBe(3);
});

describe.each(Object.entries(targets))('the node %s', (node, { instance }) => {
  const answer = (expr: string): ReturnType<typeof ask> =>
    ask({ prometheus, endSeconds }, { expr, instant: true }, { cluster: '.*', node });

  it.each(queries)('has its first evictions counted in $file', async ({ expr }) => {
    expect((await answer(expr)).map(({ samples }) => samples)).toEqual([[[endSeconds, 3]]]);
  });

  it.each(queries)('is the only target whose up is read in $file', async ({ expr }) => {
    const read = await answer(expr.match(selectorOfUp)?.join(' or ') ?? '');
    expect(read.map(({ metric }) => metric.instance)).toEqual([instance]);
  });
});
