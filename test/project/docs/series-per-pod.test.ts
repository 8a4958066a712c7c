import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const pods = [podOf({ name: 'a', usageBytes: 100, requestBytes: 400 })];
const snapshot = snapshotOf([nodeOf({ pods })], { peaks: { a: 700 } });
const podSeries = (...disabled: string[]): string[] =>
  [...renderSnapshot(snapshot, 0, disabled)].join('').match(/^evictrank_pod_.*/gm) ?? [];
const read = (file: string): string => readFileSync(file, 'utf8');

it('the docs give the number of series per pod', () => {
  const [all, lean] = [podSeries().length, podSeries('classic').length];
  expect(read('docs/reference/metrics.md')).toContain(`up to ${all} series, or ${lean} with`);
});

it('the default alerts and dashboards read no series that --metrics.disable=classic omits', () => {
  const boards = readdirSync('dashboards').filter((name) => name.endsWith('.json'));
  const text = ['alerts/evictrank.rules.yaml', ...boards.map((name) => `dashboards/${name}`)]
    .map(read)
    .join()
    .replaceAll('\\"', '"');
  const omitted = Object.values(metrics).filter((metric) => 'isClassic' in metric);
  expect(omitted.filter(({ name }) => text.includes(name))).toEqual([]);

  const lean = podSeries('classic');
  const byBasis = [...text.matchAll(/(evictrank_pod_\w+\{)[^}]*(basis="\w+")/g)];
  const missing = byBasis.filter(
    ([, name = '', basis = '']) => !lean.some((line) => line.startsWith(name) && line.includes(basis)),
  );
  expect(byBasis).not.toEqual([]);
  expect(missing.map(([selector]) => selector)).toEqual([]);
});
