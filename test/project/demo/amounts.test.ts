import { expect, test } from 'vitest';
import { runsAt } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import { buildShownCluster } from '../../../demo/shown-cluster.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { withMargin } from '../../../src/explain/sizing/margin.ts';

// The demo's usage moves with its start, but the hours of the clock don't, and a margin depends on the median of their peaks.
test('no new request depends on the minute at which the demo starts', () => {
  const { pods, nowMs } = buildShownCluster({ nowMs: Date.UTC(2026, 5, 17) });
  const timesMs = Array.from({ length: weekMs / (2 * minuteMs) }, (_, i) => nowMs - 2 * minuteMs * i);
  const usage = new Map<string, number[]>();
  const requests = new Map<string, number>();
  for (const pod of pods) {
    const key = `${pod.namespace}/${pod.workload.name}`;
    const highest = usage.get(key) ?? timesMs.map(() => 0);
    usage.set(key, highest);
    requests.set(key, pod.requestBytes);
    for (const [i, atMs] of timesMs.entries()) {
      if (!runsAt(pod, atMs)) continue;
      const bytes = pod.containers.reduce((sum, { usageAt }) => sum + (usageAt?.(atMs) ?? 0), 0);
      highest[i] = Math.max(highest[i] ?? 0, bytes);
    }
  }
  function amountAt(minute: number, highest: readonly number[]): number {
    const hours = Array<number>(169).fill(Number.NaN);
    for (const [i, bytes] of highest.entries()) {
      const hour = 168 + Math.floor(((minute - 2 * i) * minuteMs) / hourMs);
      if (bytes > 0) hours[hour] = Math.max(hours[hour] || 0, bytes);
    }
    const hourly = summarizeHourlyPeaks(hours, undefined, undefined);
    return hourly ? withMargin(hourly.peakBytes, 'auto', hourly) / mi(1) : 0;
  }
  const varying = [...usage].flatMap(([name, highest]) => {
    // A review leaves such a request alone.
    const ratio = Math.max(...highest) / (requests.get(name) ?? 0);
    if (ratio > 0.7 && ratio < 0.9) return [];
    const amounts = new Set(Array.from({ length: 30 }, (_, i) => amountAt(2 * i, highest)));
    return amounts.size > 1 ? `${name}: ${[...amounts]}` : [];
  });
  expect(varying).toEqual([]);
});
