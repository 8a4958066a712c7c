import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startServiceAt } from '../../support/service.ts';
import { ofClusters } from './cluster-samples.ts';
import { flagsWithoutLabel, fleetFlags, full, only, startFleetStore } from './store.ts';

const nowMs = fixedMoment();
const store = await startFleetStore(nowMs);
afterAll(() => store.stop());

/** The samples that a real service exports. */
async function exportOf(...flags: string[]) {
  const service = await startServiceAt(nowMs, store.url, flags);
  try {
    await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    return (await service.get('/metrics')).body.split('\n').filter((line) => line.startsWith('evictrank_'));
  } finally {
    await service.stop();
  }
}

let north: string[];
let south: string[];
let both: string[];
beforeAll(async () => {
  [north, south, both] = await Promise.all([
    exportOf(...fleetFlags, only('north')),
    exportOf(...fleetFlags, only('south')),
    exportOf(...flagsWithoutLabel),
  ]);
});

const rules: { alert: string; expr: string }[] = parse(
  readFileSync('alerts/evictrank.rules.yaml', 'utf8'),
).groups.flatMap((group: { rules: unknown[] }) => group.rules);

/** Stores 20 minutes of scrapes. Tests share the store, so each has its own value of the label `trial`. */
async function scrape(trial: string, instance: string, samples: string[], untilMs = nowMs) {
  const times = Array.from({ length: 20 }, (_, i) => untilMs - i * minuteMs);
  const labels = [`trial=${trial}`, 'job=evictrank', `instance=${instance}`];
  const response = await fetch(
    `${store.url}/api/v1/import/prometheus?${labels.map((one) => `extra_label=${one}`).join('&')}`,
    {
      method: 'POST',
      body: times.flatMap((atMs) => samples.map((line) => `${line} ${atMs}\n`)).join(''),
    },
  );
  expect(response.ok).toBe(true);
  await fetch(`${store.url}/internal/force_flush`);
}

/** The alerts whose expression is true on VictoriaMetrics, with their label values. */
async function alertsOf(trial: string) {
  const found = await Promise.all(
    rules.map(async ({ alert, expr }) => {
      const body = new URLSearchParams({
        query: expr,
        time: String(nowMs / 1000),
        nocache: '1',
        'extra_filters[]': `{trial=~"${trial}|"}`,
      });
      const response = await fetch(`${store.url}/api/v1/query`, { method: 'POST', body });
      const { data, error } = (await response.json()) as {
        data: { result: { metric: object }[] };
        error?: string;
      };
      expect(error, alert).toBeUndefined();
      return data.result.map(({ metric }) => [alert, ...Object.values(metric)].join(' '));
    }),
  );
  return found.flat().sort(compareText);
}

describe('one instance per cluster on one VictoriaMetrics', () => {
  it('exports together what one instance for all does', () => {
    // Only an instance that sees several clusters names them in its commands.
    const withoutNames = (line: string): string =>
      line.replace(/(step="[^"]* )(?:north|south)\//, '$1').replace(/ --context=(?:north|south)/, '');
    expect(ofClusters([...north, ...south])).toEqual(ofClusters(both).map(withoutNames));
    expect(ofClusters(north).length).toBeGreaterThan(50);
    expect(ofClusters(north).filter((line) => !line.includes('{cluster="north"'))).toEqual([]);
    const pods = (lines: string[]) =>
      Number(/^evictrank_priority_pods\S+ (\d+)$/m.exec(lines.join('\n'))?.[1]);
    expect([north, south, both].map(pods)).toEqual([3, 3, 6]);
  });

  it('fires each alert once, also while instances overlap', async () => {
    const trials = { single: { both }, split: { north, south }, overlap: { north, south, both } };
    for (const [trial, instances] of Object.entries(trials))
      for (const [instance, samples] of Object.entries(instances)) await scrape(trial, instance, samples);
    const alerts = await alertsOf('split');
    for (const cluster of ['north', 'south']) {
      expect(alerts).toContain(`EvictrankNodeUnderMemoryPressure ${cluster} ${full}`);
      expect(alerts.filter((one) => one.startsWith(`EvictrankWorkloadOverRequest ${cluster}`))).toHaveLength(
        1,
      );
    }
    expect(alerts).toEqual([...new Set(alerts)]);
    expect(await alertsOf('single')).toEqual(alerts);
    expect(await alertsOf('overlap')).toEqual(alerts);
  });

  it('names the cluster whose instance fails or is gone', async () => {
    const ofService = async (trial: string) =>
      (await alertsOf(trial)).filter((one) => /Stale|Absent/.test(one));
    await scrape('failing', 'north', north);
    await scrape(
      'failing',
      'south',
      south.map((line) => line.replace(/^(evictrank_\w+_up\S*) 1$/, '$1 0')),
    );
    await scrape('gone', 'north', north);
    await scrape('gone', 'south', south, nowMs - 30 * minuteMs);
    expect(await ofService('failing')).toEqual(['EvictrankStale south']);
    expect(await ofService('gone')).toEqual(['EvictrankClusterAbsent south']);
  });
});

it('exports no cluster label for one cluster, and adds it when a second cluster arrives', async () => {
  const flags = [...flagsWithoutLabel, '--prometheus.selector=cluster!="south"', '--refresh.interval=5s'];
  const service = await startServiceAt(nowMs, store.url, flags);
  onTestFinished(() => service.stop());
  const exported = async () => (await service.get('/metrics')).body;
  await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
  expect(await exported()).toContain('node="ip-');
  expect(await exported()).not.toContain('cluster="north"');

  const pod = 'cluster="west",namespace="shop",pod="api",uid="1",node="n1"';
  await scrape(
    'west',
    'west',
    ['kube_node_info{cluster="west",node="n1"} 1', `kube_pod_info{${pod}} 1`],
    nowMs + minuteMs,
  );
  await expect.poll(exported, { timeout: 60_000, interval: 500 }).toContain('cluster="north"');
});
