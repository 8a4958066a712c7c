/** Runs seeds: steps the clock, lets the samples arrive, refreshes the service, and checks the invariants. */
import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { invariants, type Observation, type Refresh } from './invariants.ts';
import { isHealthyAt, type Plan, planOf, timeText } from './plan.ts';
import { askCommands, runCommands, type Service, startService } from './product.ts';
import { openStore } from './store.ts';
import { gaugeView } from './views.ts';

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
  const window = { 'window.duration': `${plan.windowMs / hourMs}h` };
  const store = openStore(prometheusUrl, plan);
  const fileOf = (run: number): string => join(folder, `window-${run}`);
  const start = (run: number): Service =>
    startService(store, {
      ...window,
      'window.file': fileOf(run),
      'refresh.interval': `${plan.intervalMs / minuteMs}m`,
    });
  const refreshes: Refresh[] = [];
  const ofReplica: Refresh[] = [];
  const failuresMs: number[] = [];
  // The first process never stops: after a restart, it is the replica with which the later ones are compared.
  const replica = start(0);
  let [running, runs, hasSeenDanger] = [replica, 0, false];
  try {
    for (let nowMs = plan.startMs; nowMs <= plan.endMs; nowMs += plan.intervalMs) {
      for (const restart of plan.restarts) {
        if (restart.fromMs > nowMs || restart.fromMs <= nowMs - plan.intervalMs) continue;
        if (restart.file === 'saved') await running.save();
        if (running !== replica) running.stop();
        if (restart.file !== 'lost' && existsSync(fileOf(runs))) copyFileSync(fileOf(runs), fileOf(runs + 1));
        running = start(++runs);
      }
      await store.advanceTo(nowMs);
      const steady = await replica.refresh(nowMs);
      if (typeof steady === 'string') failuresMs.push(nowMs);
      else ofReplica.push({ nowMs, service: steady });
      if (plan.restarts.some(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs)) continue;
      const result = running === replica ? steady : await running.refresh(nowMs);
      const [service, error] = typeof result === 'string' ? [undefined, result] : [result, undefined];
      if (service === undefined) failuresMs.push(nowMs);
      else refreshes.push({ nowMs, service });
      const commands = nowMs === plan.endMs ? await runCommands(store, window, nowMs) : undefined;
      // A command for each pod takes long, so views are compared at the end, and at the first danger on a healthy store.
      const isFirstDanger: boolean =
        !hasSeenDanger && isHealthyAt(plan, nowMs) && !!service?.dangers.some(({ when }) => when !== 'past');
      hasSeenDanger ||= isFirstDanger;
      const views = service &&
        (isFirstDanger || commands) && {
          'the API': await running.askApi(),
          'a command': await askCommands(store, window, nowMs, service),
          'a gauge': gaugeView(service.gauges),
        };
      yield { plan, store, nowMs, service, error, commands, views, refreshes, ofReplica, failuresMs };
      await store.scrape(service?.gauges.filter(({ name }) => name.startsWith('evictrank_ends_')) ?? []);
    }
    expect(store.queriesAnswered(), 'queries that passed the faults').toBeGreaterThan(0);
  } finally {
    for (const one of new Set([running, replica])) one.stop();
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
