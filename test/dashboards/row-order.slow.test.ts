import { expect, onTestFinished, test } from 'vitest';
import { workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { parseQuantity } from '../../src/base/foundation/quantity.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf, withIdleJobs } from '../rank/ranking/sample-snapshot.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { scrapedSeries } from './exported-history.ts';
import { rowsAt } from './shown.ts';

const of = (name: string, i: number, facts = {}) =>
  podOf({
    name: `${name}-${i}`,
    workload: { kind: 'Deployment', name },
    requestBytes: 1000 * mebibyte,
    ...facts,
  });
const pods = [
  of('operator', 1, { priority: 2e9 }),
  of('proxy', 1, { priority: 2e9 }),
  of('web', 1),
  of('mail', 1),
  of('api', 1),
  of('api', 2, { requestBytes: 500 * mebibyte }),
  of('agent', 1, { requestBytes: 0, qosClass: 'BestEffort' }),
  of('player', 1, { requestBytes: 0 }),
];
const peakMib = {
  operator: 3000,
  proxy: 6000,
  web: 1100,
  mail: 1000,
  api: 700,
  'api-2': 640,
  agent: 40,
  player: 41,
};
const peaks = Object.fromEntries(Object.entries(peakMib).map(([name, mib]) => [name, mib * mebibyte]));
const evictable = [
  ['api', '128%', '700 Mi', 'Within request'],
  ['web', '110%', '1100 Mi', 'Within request'],
  ['player', 'No request', '41 Mi', 'Over request'],
  ['agent', 'No request', '40 Mi', 'Over request'],
  ['mail', '100%', '1000 Mi', 'Within request'],
];
const critical = [
  ['proxy', '600%', '6000 Mi', 'Never evicted'],
  ['operator', '300%', '3000 Mi', 'Never evicted'],
];

test.each([
  { place: 'last', threshold: '100', expected: [...evictable, ...critical] },
  { place: 'by their ratios if no node evicts', threshold: '0', expected: [...critical, ...evictable] },
])(
  'the first table has no row below one of its pods, and critical workloads $place',
  async ({ threshold, expected }) => {
    const settings = { threshold: { quantity: parseQuantity(threshold) } };
    const text = [...renderSnapshot(snapshotOf([nodeOf({ pods })], { peaks, settings }))].join('');
    const timeMs = fixedMoment();
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs, texts: [text] }]));
    onTestFinished(() => prometheus.stop());
    const reader = { prometheus, endSeconds: Math.ceil(timeMs / 1000) };
    const rows = await rowsAt(reader, { file: 'workloads.json', title: workloadTableTitle });
    expect(rows.map((row) => [row.Workload, row['Peak / request'], row.Peak, row['Group now']])).toEqual(
      expected,
    );
  },
);

test('only three jobs without a pod and a request come before a running workload', async () => {
  const text = [...renderSnapshot(withIdleJobs(0, 6))].join('');
  const timeMs = fixedMoment();
  const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs, texts: [text] }]));
  onTestFinished(() => prometheus.stop());
  const reader = { prometheus, endSeconds: Math.ceil(timeMs / 1000) };
  const rows = await rowsAt(reader, { file: 'workloads.json', title: workloadTableTitle });
  expect(rows.map((row) => row.Workload)).toEqual(['job0', 'job1', 'job2', 'player', 'job3', 'job4', 'job5']);
});
