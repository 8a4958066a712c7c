/** Runs seeds: steps the clock, lets the samples arrive, refreshes the service, and checks the invariants. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { invariants, type Observation } from './invariants.ts';
import { type Plan, planOf, timeText } from './plan.ts';
import { runCommands, startService } from './product.ts';
import { openStore } from './store.ts';

/** Queries slow down as the series of finished seeds pile up. */
const seedsPerPrometheus = 25;

/** Adds a test for each seed. With `mustExercise`, a last one fails if an invariant never had anything to check. */
export function testSeeds(seeds: readonly number[], { mustExercise }: { mustExercise: boolean }): void {
  const checked = new Map(Object.keys(invariants).map((name) => [name, 0]));
  const failed = new Map(Object.keys(invariants).map((name) => [name, new Set<number>()]));
  let prometheus: TestPrometheus | undefined;
  let runs = 0;

  test.for(seeds)('seed %i keeps every invariant', async (seed) => {
    if (prometheus === undefined || ++runs % seedsPerPrometheus === 0) {
      await prometheus?.stop();
      prometheus = await startPrometheusWith([]);
    }
    const plan = planOf(seed);
    const violations = new Map<string, string[]>();
    for await (const seen of observe(prometheus.url, plan)) {
      for (const [name, check] of Object.entries(invariants)) {
        const verdicts = check(seen);
        checked.set(name, (checked.get(name) ?? 0) + verdicts.length);
        for (const wrong of verdicts.filter((one) => one !== undefined)) {
          violations.set(name, [...(violations.get(name) ?? []), `${timeText(seen.nowMs)} ${wrong}`]);
          failed.get(name)?.add(seed);
        }
      }
    }
    if (violations.size > 0) expect.fail(failureText(plan, violations));
  });

  test.runIf(mustExercise)('each invariant had statements to check', () => {
    expect([...checked].filter(([, count]) => count === 0)).toEqual([]);
  });

  afterAll(async () => {
    await prometheus?.stop();
    const rows = [...checked].map(([name, count]) => {
      const bad = [...(failed.get(name) ?? [])];
      return `${String(count).padStart(7)} checked: ${name}${bad.length > 0 ? `; broken by seeds ${bad.join(',')}` : ''}\n`;
    });
    process.stdout.write(rows.join(''));
  });
}

async function* observe(prometheusUrl: string, plan: Plan): AsyncGenerator<Observation> {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-simulation-'));
  const file = join(folder, 'window');
  const window = { 'window.duration': `${plan.windowMs / hourMs}h` };
  const flags = { ...window, 'window.file': file, 'refresh.interval': `${plan.intervalMs / minuteMs}m` };
  const store = openStore(prometheusUrl, plan);
  const refreshes: Observation['refreshes'][number][] = [];
  let running = startService(store, flags);
  try {
    for (let nowMs = plan.startMs; nowMs <= plan.endMs; nowMs += plan.intervalMs) {
      for (const restart of plan.restarts) {
        if (restart.fromMs > nowMs || restart.fromMs <= nowMs - plan.intervalMs) continue;
        if (restart.file === 'saved') await running.save();
        running.stop();
        if (restart.file === 'lost') rmSync(file, { force: true });
        running = startService(store, flags);
      }
      if (plan.restarts.some(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs)) continue;
      await store.advanceTo(nowMs);
      const result = await running.refresh(nowMs);
      const [service, error] = typeof result === 'string' ? [undefined, result] : [result, undefined];
      if (service !== undefined) refreshes.push({ nowMs, service });
      const commands = nowMs === plan.endMs ? await runCommands(store, window, nowMs) : undefined;
      yield { plan, store, nowMs, service, error, commands, refreshes };
    }
    expect(store.queriesAnswered(), 'queries that passed the faults').toBeGreaterThan(0);
  } finally {
    running.stop();
    store.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function failureText(plan: Plan, violations: ReadonlyMap<string, readonly string[]>): string {
  const { seed, startMs, endMs, intervalMs, windowMs, history, cluster } = plan;
  return [
    ...[...violations].map(
      ([name, all]) => `Seed ${seed} breaks "${name}" ${all.length} times, first:\n  ${all[0]}`,
    ),
    `The service runs from ${timeText(startMs)} to ${timeText(endMs)}, every ${intervalMs / minuteMs} min, with a window of ${windowMs / hourMs} h.`,
    `Workloads: ${cluster.workloads.map(({ kind, name }) => `${kind}/${name}`).join(', ')}`,
    ...history.map(({ atMs, name, text }) => `  ${timeText(atMs)} ${name}: ${text}`),
    `Repeat it with: EVICTRANK_SEEDS=${seed} npm run test:soak -- simulation`,
  ].join('\n');
}
