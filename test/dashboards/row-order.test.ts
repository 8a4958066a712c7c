import { expect, onTestFinished, test } from 'vitest';
import { workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../rank/ranking/sample-snapshot.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { scrapedSeries } from './exported-history.ts';
import { rowsAt } from './shown.ts';

test('the first table ends with what is never evicted, and no row is lower than one of its pods', async () => {
  const of = (name: string, i: number, facts = {}) =>
    podOf({ name: `${name}-${i}`, workload: { kind: 'Deployment', name }, requestBytes: 1000, ...facts });
  const pods = [
    of('operator', 1, { priority: 2e9 }),
    of('proxy', 1, { priority: 2e9 }),
    of('web', 1),
    of('api', 1),
    of('api', 2, { requestBytes: 500 }),
    of('tool', 1, { requestBytes: 0, qosClass: 'BestEffort' }),
  ];
  const peaks = { operator: 3000, proxy: 6000, web: 1100, api: 700, 'api-2': 640, tool: 100 };
  const text = [...renderSnapshot(snapshotOf([nodeOf({ pods })], { peaks }))].join('');
  const timeMs = fixedMoment();
  const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs, texts: [text] }]));
  onTestFinished(() => prometheus.stop());
  const reader = { prometheus, endSeconds: Math.ceil(timeMs / 1000) };
  const rows = await rowsAt(reader, { file: 'workloads.json', title: workloadTableTitle });
  expect(rows.map((row) => [row.Workload, row['Peak / request'], row['Group now']])).toEqual([
    ['api', '128%', 'Within request'],
    ['web', '110%', 'Within request'],
    ['tool', 'No request', 'Over request'],
    ['proxy', '600%', 'Never evicted'],
    ['operator', '300%', 'Never evicted'],
  ]);
});
