/**
 * Scores the near-eviction alert on nodes simulated from memory traces:
 * node bench/near-eviction.ts FILE…
 * Each file is a CSV, optionally gzipped: a header, then a name and one value per five minutes in each row.
 */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { readText } from '../src/base/foundation/files.ts';
import { hourMs } from '../src/base/foundation/time.ts';
import { projectGrowth, spanMinutes } from '../src/rank/ranking/near-eviction.ts';
import { holdMinutes } from '../src/rank/ranking/warning-wait.ts';
import { type FiredAlert, firingPeriods } from '../src/show/alerts/replay.ts';

/** NaN = no sample. */
type Trace = readonly number[];

const stepMinutes = 5;
const stepMs = stepMinutes * 60_000;
const stepsPerHour = hourMs / stepMs;
const stepsPerDay = 24 * stepsPerHour;
const nodeCount = 200;

/** From 0 to 1, and the same in every run. */
function draw(...key: readonly (string | number)[]): number {
  return createHash('sha256').update(key.join()).digest().readUInt32BE() / 2 ** 32;
}

/** The sum of 12 to 20 traces, as a share of a threshold 1 to 5% above its peak of the first day. Without that day. */
function simulateNode(traces: readonly Trace[], node: number): Trace {
  const pods = traces
    .map((trace, i) => ({ trace, order: draw(node, i) }))
    .sort((a, b) => a.order - b.order)
    .slice(0, 12 + Math.floor(9 * draw(node, 'pods')));
  const used = (traces[0] ?? []).map((_, step) =>
    pods.reduce((sum, { trace }) => sum + (trace[step] as number), 0),
  );
  const peak = Math.max(...used.slice(0, stepsPerDay).filter(Number.isFinite));
  const threshold = peak * (1.01 + 0.04 * draw(node, 'threshold'));
  return used.slice(stepsPerDay).map((value) => value / threshold);
}

function alertsOf(shares: Trace, capacityBytes: number): readonly FiredAlert[] {
  const usableBytes = capacityBytes - 100 * 2 ** 20;
  const minutes = shares.flatMap((share, step) => {
    const grownBytes = spanMinutes
      .map((span) => (share - (shares[step - span / stepMinutes] ?? Number.NaN)) * usableBytes)
      .map((bytes) => (Number.isNaN(bytes) ? undefined : bytes));
    const trend = {
      headroom: (1 - share) * usableBytes,
      capacity: capacityBytes,
      growth: projectGrowth(grownBytes),
    };
    if (Number.isNaN(share)) return [];
    return Array.from({ length: stepMinutes }, (_, minute) => ({
      atMs: step * stepMs + minute * 60_000,
      ...trend,
    }));
  });
  return firingPeriods({ cluster: undefined, name: 'simulated' }, minutes);
}

function score(nodes: readonly Trace[], capacityBytes: number): string {
  const total = {
    crossings: 0,
    announced: 0,
    alerts: 0,
    followed: 0,
    first: 0,
    firstAnnounced: 0,
    firingMs: 0,
  };
  const precedes = ({ fromMs, untilMs }: FiredAlert, atMs: number): boolean =>
    fromMs < atMs && atMs <= untilMs + hourMs;
  for (const shares of nodes) {
    const overMs = shares.flatMap((share, step) => (share > 1 ? step * stepMs : []));
    const crossingsMs = overMs.filter((atMs, i) => atMs - (overMs[i - 1] ?? -hourMs) > hourMs);
    const alerts = alertsOf(shares, capacityBytes);
    total.crossings += crossingsMs.length;
    const isAnnounced = (atMs: number): boolean => alerts.some((alert) => precedes(alert, atMs));
    const firstOfDayMs = overMs.filter((atMs, i) => atMs - (overMs[i - 1] ?? -Infinity) > 24 * hourMs);
    total.announced += crossingsMs.filter(isAnnounced).length;
    total.first += firstOfDayMs.length;
    total.firstAnnounced += firstOfDayMs.filter(isAnnounced).length;
    for (const { fromMs, untilMs } of alerts) total.firingMs += untilMs - fromMs + holdMinutes * 60_000;
    total.alerts += alerts.length;
    total.followed += alerts.filter((alert) => overMs.some((atMs) => precedes(alert, atMs))).length;
  }
  const share = (part: number, all: number): string => `${Math.round((100 * part) / all)}% of ${all}`;
  const allMs = nodes.reduce((sum, { length }) => sum + length * stepMs, 0);
  return [
    `${share(total.announced, total.crossings)} crossings announced`,
    `${share(total.firstAnnounced, total.first)} first ones in a day`,
    `${share(total.followed, total.alerts)} alerts followed by one`,
    `firing ${((100 * total.firingMs) / allMs).toFixed(1)}% of the time`,
  ].join(', ');
}

for (const file of process.argv.slice(2)) {
  const [, ...rows] = (await readText(file)).trim().split('\n');
  const traces = rows.map((row) => row.split(',').slice(1).map(Number.parseFloat));
  const nodes = Array.from({ length: nodeCount }, (_, node) => simulateNode(traces, node));
  for (const gibibytes of [8, 32, 128]) {
    process.stdout.write(`${basename(file)}, ${gibibytes} GiB: ${score(nodes, gibibytes * 2 ** 30)}\n`);
  }
}
