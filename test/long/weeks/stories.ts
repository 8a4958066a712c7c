/** The workloads that exceed their request, and what the ratio alert owes each of them. */
import { dayMs, hourMs, mi, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import { isDuring } from '../simulation/truth.ts';
import { afterRefresh, type Draw } from './calendar.ts';
import { newNode } from './controllers.ts';
import {
  always,
  type Excess,
  isOfficeTime,
  nodeSize,
  type PoolPlan,
  type Resources,
  stepMs,
  timeText,
  type Workload,
} from './truth.ts';

const requests: Resources = { memory: mi(500), cpu: 0.1, gpu: 0 };
const calmBytes = mi(350);
/** Only the last of them is twice the request. */
const [smallBytes, mediumBytes, largeBytes] = [mi(650), mi(900), mi(1400)];

interface Story extends Partial<Workload> {
  readonly fix?: (typeof fixes)[number];
  readonly highBytes?: number;
  isHigh(...moment: Parameters<Workload['usageAt']>): boolean;
}

export const fixes = ['less usage', 'a raised request', 'deletion'] as const;

function withFix({ random }: Draw, excess: Excess, isBusy: (atMs: number) => boolean = () => true): Story {
  const fix = random.pick(fixes);
  const hasDailyRelease = random.chance(0.3);
  const isRaised = (atMs: number): boolean => fix === 'a raised request' && atMs >= excess.untilMs;
  return {
    excess,
    ...(excess.untilMs < Infinity && { fix }),
    untilMs: fix === 'deletion' ? excess.untilMs : Infinity,
    releaseAt: (atMs) =>
      Number(atMs >= excess.fromMs) + Number(atMs >= excess.untilMs) + (hasDailyRelease ? dayOf(atMs) : 0),
    requestsAt: (atMs) => (isRaised(atMs) ? { ...requests, memory: mi(1600) } : requests),
    isHigh: (atMs) => isBusy(atMs) && (isDuring(excess, atMs) || isRaised(atMs)),
  };
}

/** Changes at the time of the daily release. */
const dayOf = (atMs: number): number => Math.floor((atMs - 10 * hourMs) / dayMs);

function nightly({ random }: Draw, minutes: number): (atMs: number) => boolean {
  const fromMs = random.between(0, 48) * stepMs;
  return (atMs) => isDuring({ fromMs, untilMs: fromMs + minutes * minuteMs }, atMs % dayMs);
}

/** In office hours, builds start every two hours. Each has an owner with a generated name. */
function builds({ random }: Draw): Partial<Workload> {
  const atOnce = random.pick([1, 2]);
  return {
    kind: 'EphemeralRunner',
    replicasAt: (atMs) => (isOfficeTime(atMs) && atMs % (2 * hourMs) < 40 * minuteMs ? atOnce : 0),
  };
}

export const stories = {
  'old-excess': (draw) =>
    withFix(draw, { fromMs: draw.firstMs, untilMs: afterRefresh(draw, 0, 3), firesWithinMs: dayMs }),
  'bad-release': (draw) =>
    withFix(draw, {
      fromMs: afterRefresh(draw, 0, 1),
      untilMs: draw.random.chance(0.7) ? afterRefresh(draw, 2, 3) : Infinity,
      firesWithinMs: dayMs,
    }),
  newcomer(draw) {
    const fromMs = afterRefresh(draw, 0, 2);
    return { ...withFix(draw, { fromMs, untilMs: Infinity, firesWithinMs: dayMs }), fromMs };
  },
  'office-load'(draw) {
    const period = draw.random.chance(0.7)
      ? { fromMs: afterRefresh(draw, -7, -1), untilMs: Infinity }
      : { fromMs: draw.firstMs, untilMs: afterRefresh(draw, 2, 3) };
    const highBytes = draw.random.pick([smallBytes, mediumBytes, largeBytes]);
    const excess = { ...period, firesWithinMs: weekMs, isRecurring: highBytes === largeBytes };
    return { ...withFix(draw, excess, isOfficeTime), highBytes };
  },
  'nightly-peak'(draw) {
    const untilMs = draw.random.chance(0.5) ? afterRefresh(draw, 0, 1) : Infinity;
    const excess = { fromMs: draw.firstMs, untilMs, firesWithinMs: dayMs, isRecurring: true };
    const isBusy = nightly(draw, draw.random.pick([30, 60, 120]));
    return { ...withFix(draw, excess, isBusy), highBytes: largeBytes };
  },
  /** Each lacks one of the conditions: half an hour, twice the request, or a third day. */
  'harmless-peak'(draw) {
    const [minutes, highBytes, nights] = draw.random.pick([
      [15, largeBytes, Infinity],
      [120, mediumBytes, Infinity],
      [120, largeBytes, 2],
    ] as const);
    const isBusy = nightly(draw, minutes);
    const firstDay = nights === Infinity ? 0 : Math.ceil(draw.startMs / dayMs);
    return {
      highBytes,
      isHigh: (atMs) => isBusy(atMs) && atMs >= firstDay * dayMs && atMs < (firstDay + nights) * dayMs,
    };
  },
  'short-job'({ random, firstMs }) {
    const [everyMs, lastsMs] = [random.pick([4, 8, 24]) * hourMs, random.pick([15, 25]) * minuteMs];
    return {
      kind: 'CronJob',
      excess: { fromMs: firstMs, untilMs: Infinity, firesWithinMs: weekMs },
      replicasAt: (atMs) => Number(atMs % everyMs < lastsMs),
      isHigh: () => true,
    };
  },
  /** With twelve replicas and a spike in each hour, some pod is always over its request. */
  'brief-spikes'({ random }) {
    const [replicas, everySteps] = [random.pick([1, 3, 5, 12]), random.pick([12, 12, 36])];
    return {
      replicasAt: () => replicas,
      isHigh: (atMs, pod) => (atMs / stepMs) % everySteps === pod.replica,
    };
  },
  'start-spike'(draw) {
    const replicas = draw.random.pick([1, 2, 6]);
    return {
      fromMs: afterRefresh(draw, 1, 6) - draw.random.pick([45, 60, 75, 110, 240]) * minuteMs,
      replicasAt: () => replicas,
      releaseAt: dayOf,
      isHigh: (atMs, pod) => atMs === pod.fromMs,
    };
  },
  'weekly-job'({ random, firstMs }) {
    const offsetMs = random.between(0, 167) * hourMs;
    return {
      kind: 'CronJob',
      excess: { fromMs: firstMs, untilMs: Infinity, firesWithinMs: weekMs },
      replicasAt: (atMs) => Number((atMs + offsetMs) % weekMs < 3 * hourMs),
      isHigh: () => true,
    };
  },
  runners: (draw) => ({
    ...builds(draw),
    excess: { fromMs: draw.firstMs, untilMs: Infinity, firesWithinMs: dayMs },
    isHigh: (atMs, pod) => atMs > pod.fromMs,
  }),
  'calm-runners': (draw) => ({ ...builds(draw), isHigh: (atMs, pod) => atMs === pod.fromMs }),
} as const satisfies Record<string, (draw: Draw) => Story>;

/** The stories have a dedicated node, because they don't repeat. */
export function storyPool(draw: Draw): PoolPlan {
  const { random, firstMs } = draw;
  const told = Object.entries(stories)
    .filter(() => random.chance(0.6))
    .map(([name, tell]): Story & Workload => {
      const story: Story = tell(draw);
      const replicas = random.pick([1, 1, 2]);
      const highBytes = story.highBytes ?? random.pick([smallBytes, mediumBytes, largeBytes]);
      return {
        ...always,
        kind: 'Deployment',
        name,
        team: random.pick(['shop', 'data', 'search']),
        replicasAt: () => replicas,
        releaseAt: () => 0,
        requestsAt: () => requests,
        usageAt: (atMs, pod) => (story.isHigh(atMs, pod) ? highBytes : calmBytes),
        ...story,
      };
    });
  return {
    name: 'apps',
    size: { ...nodeSize, memory: 4 * nodeSize.memory },
    isTainted: true,
    repeats: false,
    nodes: [newNode('apps', 0, firstMs)],
    workloads: told,
    traits: told.map(
      ({ name, excess, fix }) =>
        `${name}${excess ? ` from ${timeText(excess.fromMs)}` : ''}${excess && fix ? ` until ${fix} on ${timeText(excess.untilMs)}` : ''}`,
    ),
  };
}
