/** Runs seeds: steps the clock, lets the samples arrive, refreshes the service, and checks the invariants. */
import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { invariants } from './invariants.ts';
import type { Observation, Refresh } from './observation.ts';
import { isHealthyAt, type Plan, perCluster, planOf, timeText } from './plan.ts';
import { askCommands, runCommands, type Service, startService } from './product.ts';
import { extraQueries, presentQueries, ratioQueries } from './queries.ts';
import { openStore } from './store.ts';
import { containerUsageAt, lastingContainers, podsOf, runningAt, sizeAt } from './truth.ts';
import { gaugeView } from './views.ts';

/** Queries slow down as the series of finished seeds pile up. */
const seedsPerPrometheus = 25;

/** Adds a test for each seed. With `mustExercise`, a last one fails if an invariant never had anything to check. */
export function testSeeds(seeds: readonly number[], { mustExercise }: { mustExercise: boolean }): void {
  const checked = new Map(Object.keys(invariants).map((name) => [name, 0]));
  const failed = new Map(Object.keys(invariants).map((name) => [name, new Set<number>()]));
  let prometheus: TestPrometheus | undefined;
  let runs = 0;
  const askedIds = new Set<string | undefined>();

  test.for(seeds)('seed %i keeps every invariant', async (seed) => {
    if (prometheus === undefined || ++runs % seedsPerPrometheus === 0) {
      await prometheus?.stop();
      prometheus = await startPrometheusWith([]);
    }
    const plan = planOf(seed);
    const violations = new Map<string, string[]>();
    for await (const seen of observe(prometheus.url, plan, askedIds)) {
      for (const [name, check] of Object.entries(invariants)) {
        const verdicts = check(seen);
        checked.set(name, (checked.get(name) ?? 0) + verdicts.length);
        for (const wrong of verdicts.filter((one) => one !== undefined)) {
          violations.set(name, [
            ...(violations.get(name) ?? []),
            `${timeText(seen.nowMs)} ${seen.plan.cluster.name ?? ''} ${wrong}`,
          ]);
          failed.get(name)?.add(seed);
        }
      }
    }
    if (violations.size > 0) expect.fail(failureText(plan, violations));
  });

  test.runIf(mustExercise)('each invariant had statements to check', () => {
    expect([...checked].filter(([, count]) => count === 0)).toEqual([]);
  });

  test('the fault of one query can hit each query of the service', () => {
    const listed = [...presentQueries, ...ratioQueries, ...extraQueries];
    expect([...askedIds].filter((id) => !listed.includes(id ?? '')).join(), 'missing in queries.ts').toBe('');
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

async function* observe(
  prometheusUrl: string,
  plan: Plan,
  askedIds: Set<string | undefined>,
): AsyncGenerator<Observation> {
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
  const clusters = perCluster(plan).map((own) => ({
    own,
    refreshes: [] as Refresh[],
    ofReplica: [] as Refresh[],
  }));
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
      const isDown = plan.restarts.some(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs);
      const result = isDown || running === replica ? steady : await running.refresh(nowMs);
      const { error, waitedFor, gauges } = result;
      if (steady.error ?? error) failuresMs.push(nowMs);
      for (const { own, refreshes, ofReplica } of clusters) {
        const { name } = own.cluster;
        const unbroken = steady.answersAbout(name);
        if (unbroken !== undefined) ofReplica.push({ nowMs, service: unbroken });
        if (isDown) continue;
        const service = result === steady ? unbroken : result.answersAbout(name);
        if (service !== undefined) refreshes.push({ nowMs, service });
        // Commands read one cluster alone, so they also show whether its neighbor changes an answer.
        const flags = {
          ...window,
          ...(name && { 'prometheus.selector': `${store.flags['prometheus.selector']},cluster="${name}"` }),
        };
        const commands = nowMs === plan.endMs ? await runCommands(store, flags, nowMs) : undefined;
        // A command for each pod takes long, so views are compared at the end, and at the first danger on a healthy store.
        const isFirstDanger: boolean =
          !hasSeenDanger &&
          isHealthyAt(plan, nowMs) &&
          !hasJumpedToLimit(own, nowMs) &&
          !!service?.dangers.some(({ when }) => when !== 'past');
        hasSeenDanger ||= isFirstDanger;
        const views =
          service && (isFirstDanger || (commands && own === plan))
            ? {
                'the API': await running.askApi(name, service),
                'a command': await askCommands(store, flags, nowMs, service),
                'a gauge': gaugeView(service.gauges),
              }
            : undefined;
        const scrapes = { scrapesOf: (target: string) => store.scrapesOf(own.cluster, target) };
        const past = { refreshes, ofReplica, failuresMs };
        yield { plan: own, store: scrapes, nowMs, service, error, waitedFor, commands, views, ...past };
      }
      if (!isDown) await store.scrape(gauges.filter(({ name }) => name.startsWith('evictrank_ends_')));
    }
    for (const id of store.askedIds()) askedIds.add(id);
    expect(store.queriesAnswered(), 'queries that passed the faults').toBeGreaterThan(0);
  } finally {
    for (const one of new Set([running, replica])) one.stop();
    store.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The service looks for containers near their limit every five minutes, and a command at once. */
function hasJumpedToLimit({ cluster }: Plan, nowMs: number): boolean {
  return runningAt(podsOf(cluster), nowMs)
    .flatMap(lastingContainers)
    .some((one) => {
      const [before = 0, ...since] = [6, 1, 0]
        .map((minutes) => nowMs - minutes * minuteMs)
        .map((atMs) => containerUsageAt(one, atMs) / (sizeAt(one, atMs).limitBytes ?? Infinity));
      return Math.max(...since) > Math.max(0.85, before + 0.12);
    });
}

function failureText(plan: Plan, violations: ReadonlyMap<string, readonly string[]>): string {
  const { seed, startMs, endMs, intervalMs, windowMs, history, cluster } = plan;
  return [
    ...[...violations].map(
      ([name, all]) => `Seed ${seed} breaks "${name}" ${all.length} times, first:\n  ${all[0]}`,
    ),
    `The service runs from ${timeText(startMs)} to ${timeText(endMs)}, every ${intervalMs / minuteMs} min, with a window of ${windowMs / hourMs} h.`,
    `Series: ${cluster.series}. Workloads: ${cluster.workloads.map(({ kind, name }) => `${kind}/${name}`).join(', ')}`,
    ...history.map(({ atMs, name, text }) => `  ${timeText(atMs)} ${name}: ${text}`),
    `Repeat it with: EVICTRANK_SEEDS=${seed} npm run test:soak -- simulation`,
  ].join('\n');
}
