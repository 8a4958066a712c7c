import { describe, expect, it } from 'vitest';
import { judge } from '../../../bench/budgets.ts';
import { systemBudgets } from '../../../bench/system/budgets.ts';
import { clusterText, endMs, makeSystemCluster, runningPods } from '../../../bench/system/cluster.ts';
import { queriesOf } from '../../../bench/system/dashboards.ts';
import type { SystemFigures } from '../../../bench/system/measure.ts';
import { systemTables } from '../../../bench/system/tables.ts';
import { type Board, choices, readBoards } from '../../dashboards/store.ts';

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
    ['otherwise about a point per pixel', withoutLimits, 300],
  ])('are queried over their default range, with %s', (_what, board, step) => {
    const { open, collapsed } = queriesOf(board, {
      ...choices,
      patterns: '',
      full_patterns: '',
      other_pods: '',
      leaking_pods: '',
    });
    const queries = [...open, ...collapsed];
    const end = Math.floor(endMs / 1000 / step) * step;
    expect(queries.map(({ times }) => times)).toContainEqual({ start: end - 7 * 86_400, end, step });
    expect(queries.filter(({ query }) => /\$[a-z_]/.test(query))).toEqual([]);
  });
});

describe('the verdict', () => {
  const traffic = { queries: 1, seriesReturned: 60, samplesRead: 120 };
  const service = {
    untilRatios: 2,
    wholeStart: 2,
    plainQuery: 2,
    hour: 36,
    floorHour: 36,
    traffic,
    checks: [],
  };
  const figures: SystemFigures = {
    ...{ pods: 1_000, nodes: 50, series: 1, samples: 1, plainQuery: 2, slowest: [], failed: [] },
    service,
  };
  const failed = (changes: Partial<SystemFigures>) =>
    judge(systemBudgets, { ...figures, ...changes }).flatMap(({ name, isMet }) => (isMet ? [] : name));

  it('covers only the parts that ran', () => {
    expect(failed({})).toEqual([]);
    expect(systemTables(figures)).toContain('1.0% of a core');
  });

  it.each<[RegExp, Partial<SystemFigures>]>([
    [/an hour of the service/, { service: { ...service, floorHour: 3 } }],
    [/whole start/, { service: { ...service, wholeStart: 15.5, plainQuery: 1 } }],
    [/incomplete answers/, { service: { ...service, checks: [{ name: 'kills', found: 0, expected: 109 }] } }],
    [/failed queries/, { failed: [{ part: 'review', parameters: {}, seconds: 30, isAnswered: false }] }],
    [/slowest query/, { slowest: [{ part: 'review', query: 'up', cpuSeconds: 1 }] }],
    [/review/, { commands: [{ name: 'review', cpuSeconds: 11.5, plainQuery: 1, checks: [] }] }],
  ])('fails for %s', (name, changes) => {
    expect(failed(changes)).toEqual([expect.stringMatching(name)]);
  });
});
