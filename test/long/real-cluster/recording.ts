/** The recorded run on Kubernetes 1.20: its trials, Kubernetes objects, and series from Prometheus. recorded.slow.test.ts replays it. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { Series } from '../../../src/base/prometheus/client.ts';
import type { KubernetesObjects } from './objects.ts';
import type { Run } from './verdict.ts';

const file = (name: string): string => fileURLToPath(new URL(`recorded/${name}`, import.meta.url));
const runFile = file('run.json');
const objectsFile = file('objects.json.gz');
const seriesFile = file('series.openmetrics.gz');

/** Time between samples. */
export const stepMs = 15_000;

/** By scenario. */
export type RecordedObjects = Readonly<Record<string, KubernetesObjects>>;

export function readRun(): Run {
  return JSON.parse(readFileSync(runFile, 'utf8')) as Run;
}

export function readRecordedObjects(): RecordedObjects {
  return JSON.parse(gunzipSync(readFileSync(objectsFile)).toString()) as RecordedObjects;
}

export function readRecordedSeries(path: string | URL = seriesFile): readonly Series[] {
  const all = new Map<string, { labels: Record<string, string>; timesMs: number[]; values: number[] }>();
  for (const line of gunzipSync(readFileSync(path)).toString().split('\n')) {
    const [, id = '', value, seconds] = /^(\w+\{.*\}) (\S+) (\S+)$/.exec(line) ?? [];
    if (id === '') continue;
    let series = all.get(id);
    if (series === undefined) {
      // No label value contains a quote or a backslash.
      const labels = [...id.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, text]) => [name, text]);
      series = {
        labels: { __name__: id.slice(0, id.indexOf('{')), ...Object.fromEntries(labels) },
        timesMs: [],
        values: [],
      };
      all.set(id, series);
    }
    series.timesMs.push(Number(seconds) * 1000);
    series.values.push(Number(value));
  }
  return [...all.values()];
}
