import { describe, expect, it } from 'vitest';
import { clusterText, endMs, makeSystemCluster, runningPods } from '../../bench/system/cluster.ts';
import { queriesOf, repeatedSeries } from '../../bench/system/dashboards.ts';
import type { SystemFigures } from '../../bench/system/measure.ts';
import { judgeSystem, systemTables } from '../../bench/system/verdicts.ts';
import { type Board, choices, readBoards } from '../dashboards/store.ts';

describe('the cluster', () => {
  const cluster = makeSystemCluster(600);

  it('has the pods that were asked for', () => {
    expect(runningPods(cluster)).toBe(600);
  });

  it('exports each series once', () => {
    const series = clusterText(cluster).match(/^.*\}/gm) ?? [];
    expect(series.length).toBeGreaterThan(600 * 20);
    expect(new Set(series).size).toBe(series.length);
  });
});

describe('the dashboards', () => {
  const workloads = readBoards().get('workloads.json') as Board;
  const withoutLimits = {
    ...workloads,
    panels: workloads.panels.map(({ maxDataPoints: _, ...panel }) => panel),
  };

  it.each([
    ['as many points as their panel allows', workloads, 3_600],
    ['otherwise a point per pixel', withoutLimits, 315],
  ])('are queried over their default range, with %s', (_what, board, step) => {
    const queries = queriesOf(board, {
      ...choices,
      patterns: '',
      full_patterns: '',
      other_pods: '',
      leaking_pods: '',
    });
    const end = endMs / 1000;
    expect(queries.map(({ times }) => times)).toContainEqual({ start: end - 7 * 86_400, end, step });
    expect(queries.filter(({ query }) => /\$[a-z_]/.test(query))).toEqual([]);
  });

  it('find a history for what they draw over time', () => {
    const text = 'evictrank_workload_memory_total_usage_bytes{workload="a"} 5\nother_metric 1\n';
    const hours = [...repeatedSeries(text)].map(({ timesMs }) => (endMs - (timesMs[0] ?? 0)) / 3_600_000);
    expect(hours).toEqual([72, 1]);
  });
});

describe('the verdict', () => {
  const scrape = { series: 1_000, cpuSeconds: 1 };
  const figures: SystemFigures = {
    ...{ pods: 1_000, nodes: 50, samplesWritten: 1, plainQuery: 2 },
    refreshes: { firstStart: 2, steadyRefresh: 2, hourlyWork: 2, wholeHour: 122, floorHour: 122 },
    traffic: { queries: 1, seriesReturned: 1, samplesRead: 1 },
    rules: { alerts: 1, recording: 1 },
    dashboards: [{ title: 'Node', range: '6h', cpuSeconds: 2 }],
    commands: { evictions: 2, review: 2, backtest: 2 },
    scrapes: { cluster: scrape, default: scrape, withoutClassic: scrape, compact: scrape },
  };
  const failed = (changes: Partial<SystemFigures>) =>
    judgeSystem({ ...figures, ...changes }).flatMap(({ name, isMet }) => (isMet ? [] : name));

  it('has only ratios', () => {
    expect(new Set(judgeSystem(figures).map(({ measured }) => measured))).toEqual(new Set([1]));
    expect(failed({})).toEqual([]);
    expect(systemTables(figures)).toMatch(/a whole hour +122.0 s +61.0/);
  });

  it.each<[RegExp, Partial<SystemFigures>]>([
    [/series per pod, compact/, { scrapes: { ...figures.scrapes, compact: { ...scrape, series: 8_000 } } }],
    [/for backtest/, { commands: { ...figures.commands, backtest: 10_000 } }],
    [/an hour of the service/, { refreshes: { ...figures.refreshes, floorHour: 27 } }],
    [/slowest dashboard/, { dashboards: [] }],
  ])('fails %s if it is too high or unknown', (name, changes) => {
    expect(failed(changes)).toEqual([expect.stringMatching(name)]);
  });
});
