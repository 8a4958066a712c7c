import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type ChoosePods, createPodChooser } from '../../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const pods = [podOf({ name: 'a', usageBytes: 100, requestBytes: 400 })];
const snapshot = snapshotOf([nodeOf({ pods })], { peaks: { a: 700 } });
const series = (choosePods?: ChoosePods): string[] =>
  [...renderSnapshot(snapshot, 0, [], choosePods)].join('').match(/^evictrank_.*/gm) ?? [];
const read = (file: string): string => readFileSync(file, 'utf8');

it('the docs give the number of series per pod', () => {
  const { length } = series().filter((line) => line.startsWith('evictrank_pod_'));
  expect(read('docs/reference/metrics.md')).toContain(`up to ${length} series.`);
});

it('the alerts and dashboards read no series that the compact setting omits for a pod at risk', () => {
  const boards = readdirSync('dashboards').filter((name) => name.endsWith('.json'));
  const text = ['alerts/evictrank.rules.yaml', ...boards.map((name) => `dashboards/${name}`)]
    .map(read)
    .join()
    .replaceAll('\\"', '"');
  const compact = series(createPodChooser());
  const namesOf = (lines: string[]) => new Set(lines.map((line) => line.replace(/[{ ].*/, '')));
  const omitted = [...namesOf(series())].filter((name) => !namesOf(compact).has(name));
  expect(omitted).toEqual([
    'evictrank_pod_memory_over_request_bytes',
    'evictrank_node_memory_peak_bytes',
    'evictrank_node_eviction_threshold_bytes',
    'evictrank_node_qos_order_inversions',
    'evictrank_priority_pods',
  ]);
  expect(omitted.filter((name) => text.includes(name))).toEqual([]);

  const byBasis = [...text.matchAll(/(evictrank_pod_\w+\{)[^}]*(basis="\w+")/g)];
  const missing = byBasis.filter(
    ([, name = '', basis = '']) => !compact.some((line) => line.startsWith(name) && line.includes(basis)),
  );
  expect(byBasis).not.toEqual([]);
  expect(missing.map(([selector]) => selector)).toEqual([]);
});
