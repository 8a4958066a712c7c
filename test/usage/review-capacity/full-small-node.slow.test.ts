/** A small node without a threshold fills up between two scrapes, so the kernel's kills are the only trace. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { Restart } from '../../../demo/cluster/description.ts';
import type { ContainerSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';

const nowMs = fixedMoment();
const burstsMs = [50, 26, 3].map((hours) => nowMs - hours * hourMs);
const restarts = burstsMs.map((atMs): Restart => ({ atMs, reason: 'OOMKilled' }));
const usage = (timeMs: number): number =>
  mi(burstsMs.some((atMs) => timeMs < atMs && timeMs >= atMs - 10 * minuteMs) ? 560 : 400);

/** Each cluster has one node, and a database that differs only in how its bursts end. */
const databases: Record<string, ContainerSpec> = {
  full: { usage, restarts },
  limited: { usage, restarts, request: mi(400), limit: mi(561) },
  calm: { usage },
  blind: { usage, restarts },
};

const broker: ContainerSpec = { usage: mi(380), request: mi(440), limit: mi(500) };

let prometheus: TestPrometheus;
beforeAll(async () => {
  const series = Object.entries(databases).flatMap(([name, database]) => {
    const pods = Object.entries({ database, broker }).map(([owner, container]) => ({
      namespace: 'obs',
      name: `${owner}-0`,
      node: 'dev',
      owner: { kind: 'StatefulSet', name: owner },
      containers: [container],
    }));
    const node = { name: 'dev', capacityBytes: mi(1970), allocatableBytes: mi(1970), system: () => mi(250) };
    const range = { startMs: nowMs - 60 * hourMs, endMs: nowMs, usageStepMs: 2 * minuteMs };
    return [
      ...seriesOf(clusterOf({ nowMs, nodes: [node], pods }), { ...range, externalLabels: { cluster: name } }),
    ].filter(({ labels }) => name !== 'blind' || !/terminated|oom_events/.test(labels.__name__ ?? ''));
  });
  prometheus = await startPrometheusWith(series);
});
afterAll(() => prometheus?.stop());

async function screen(cluster: string, command: string): Promise<string> {
  const flags = [`--prometheus.url=${prometheus.url}`, `--cluster=${cluster}`, '--window.duration=54h'];
  return (await commandOutput(nowMs, [command, ...flags])).replace(/\s+/g, ' ');
}

test('the review counts a kill on a full node as a shortage', async () => {
  const review = await screen('full', 'review');
  expect(review).toMatch(/Memory is short[^.]*: node dev was full\./);
  expect(review).not.toContain('Enough memory');
});

test.each(['limited', 'calm'])('the %s database leaves enough memory', async (cluster) => {
  const review = await screen(cluster, 'review');
  expect(review).toContain('Enough memory');
  expect(review).not.toContain('was full');
});

test('without the series of kills, the verdict says that they are unknown', async () => {
  expect(await screen('blind', 'review')).toContain('Enough memory (OOM kills unknown): pods used');
  expect(await screen('calm', 'review')).not.toContain('OOM kills unknown');
});

test('a margin that kills widened is put down to them', async () => {
  const [killed, calm] = [await screen('full', 'obs/database'), await screen('calm', 'obs/database')];
  const marginOf = (text: string): number => Number(/plus a margin of (\d+)%/.exec(text)?.[1]);
  expect(marginOf(killed)).toBeGreaterThan(marginOf(calm));
  expect(killed).toContain('OOM kills widen the margin');
  expect(killed).not.toContain('swings');
  expect(calm).toContain('The margin allows for its swings');
});
