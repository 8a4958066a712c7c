import { expect, test } from 'vitest';
import { clustersLead } from '../../../src/show/answers/workloads/workload-lead.ts';

type Row = Parameters<typeof clustersLead>[1][number];

const Mi = 2 ** 20;
const lowered: Row = {
  cluster: 'a',
  status: 'ready',
  requestBytes: 1024 * Mi,
  peakBytes: 200 * Mi,
  advisedRequestBytes: 240 * Mi,
};
const other: Row = { cluster: 'b', requestBytes: 1024 * Mi, peakBytes: 900 * Mi };

test.each<[string, Row, string]>([
  ['keeps its request', other, 'requests, 1024Mi.'],
  ['is over its request without a recommendation', { ...other, peakBytes: 1900 * Mi }, 'requests.'],
  ['has no request and no recommendation', { ...other, requestBytes: 0 }, 'requests.'],
  ['has no known usage', { ...other, peakBytes: null }, 'requests.'],
  [
    'is quieter than a third one without a row',
    { ...lowered, cluster: 'b', busierCluster: 'c' },
    'requests.',
  ],
])('the amount for a shared manifest, if the other cluster %s', (_, row, end) => {
  const [, consequence] = clustersLead('shop/api', [lowered, row]);
  expect(consequence.split('must get the highest of their ')[1]).toBe(end);
});
