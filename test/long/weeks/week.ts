/** Everything that a seed decides. */
import { hourMs, weekMs } from '../../../demo/cluster/units.ts';
import { randomFor } from '../simulation/random.ts';
import type { Period } from '../simulation/truth.ts';
import { afterRefresh, type Calendar, calendarOf, type Draw, reviewTimes } from './calendar.ts';
import { runPool } from './controllers.ts';
import { autoscaledPool, fixedPool } from './pools.ts';
import { storyPool } from './stories.ts';
import { isOfficeTime, type Pool, type PoolPlan, stepMs, timeText } from './truth.ts';

/** Samples that reach the store late. */
export interface Backfill extends Period {
  readonly of: 'all series' | 'usage';
  readonly arrivalMs: number;
}

export interface Week extends Calendar {
  readonly seed: number;
  readonly pools: readonly Pool[];
  /** Another course of the pool `dedicated`, in an otherwise equal cluster. */
  readonly alternative: Pool;
  /** kube-prometheus-stack drops the cgroups of nodes, and has node-exporter. */
  readonly series: 'all' | 'stack';
  /** Without any series of limits, a review takes them for dropped, and writes no patch. */
  readonly hasLimits: boolean;
  readonly backfill: Backfill | undefined;
  readonly refreshesMs: readonly number[];
  /** One in office hours and one outside them. The last is at the end. */
  readonly reviewsMs: readonly number[];
}

export function weekOf(seed: number): Week {
  const random = randomFor(seed, 'week');
  const calendar = calendarOf(seed, random);
  const { firstMs, startMs, endMs, refreshMs } = calendar;
  const draw = (purpose: string): Draw => ({ ...calendar, random: randomFor(seed, purpose) });
  const run = (plan: PoolPlan): Pool => runPool(plan, { fromMs: firstMs, untilMs: endMs + stepMs });
  const [dedicated, alternative] = random.chance(0.7)
    ? [fixedPool, autoscaledPool]
    : [autoscaledPool, fixedPool];
  const second = random.chance(0.6) && random.pick([autoscaledPool, autoscaledPool, fixedPool]);
  const plans = [
    fixedPool(draw('general'), 'general', false),
    ...(second ? [second(draw('second'), 'second', false)] : []),
    dedicated(draw('dedicated'), 'dedicated', true),
    storyPool(draw('stories')),
  ];
  const refreshesMs = Array.from({ length: weekMs / refreshMs + 1 }, (_, i) => startMs + i * refreshMs);
  return {
    ...calendar,
    seed,
    pools: plans.map(run),
    alternative: run(alternative(draw('alternative'), 'dedicated', true)),
    series: random.pick(['all', 'stack'] as const),
    hasLimits: seed % 4 !== 3,
    backfill: random.chance(0.5) ? backfillOf(draw('backfill')) : undefined,
    refreshesMs,
    reviewsMs: [
      random.pick(reviewTimes(calendar).filter((atMs) => isOfficeTime(atMs) !== isOfficeTime(endMs))),
      endMs,
    ],
  };
}

/** The gap lies between two refreshes, after every excess without a break was due. */
function backfillOf(draw: Draw): Backfill {
  const { random, refreshMs } = draw;
  const fromMs = afterRefresh(draw, 3, 4);
  return {
    of: random.pick(['all series', 'usage'] as const),
    fromMs,
    untilMs: fromMs + Math.min(random.between(1, 4) * hourMs, refreshMs - hourMs),
    arrivalMs: fromMs + refreshMs,
  };
}

export function describeWeek({
  startMs,
  endMs,
  refreshMs,
  series,
  pools,
  alternative,
  backfill,
}: Week): string[] {
  return [
    `The service runs from ${timeText(startMs)} to ${timeText(endMs)}, every ${refreshMs / hourMs} h. Series: ${series}.`,
    ...pools.map(({ name, traits }) => `  ${name}: ${traits.join('; ')}`),
    `  the alternative to ${alternative.name}: ${alternative.traits.join('; ')}`,
    ...(backfill
      ? [
          `  a backfill of ${backfill.of} from ${timeText(backfill.fromMs)} to ${timeText(backfill.untilMs)} arrives on ${timeText(backfill.arrivalMs)}`,
        ]
      : []),
  ];
}
