/** What must hold for the ratio alert in every week. */
import { dayMs, hourMs } from '../../../demo/cluster/units.ts';
import type { Firing } from './firings.ts';
import type { Invariant, Observation } from './observation.ts';
import { type Excess, timeText, type Workload } from './truth.ts';

interface Watched extends Workload {
  readonly firings: readonly Firing[];
}

interface Exceeding extends Watched {
  readonly excess: Excess;
}

function watched({ week, firings }: Observation): Watched[] {
  return week.pools
    .flatMap(({ workloads }) => workloads)
    .map((workload) => ({
      ...workload,
      firings: firings.filter(
        (firing) =>
          firing.workload === workload.name ||
          (workload.kind === 'EphemeralRunner' && firing.workload?.startsWith(workload.name)),
      ),
    }));
}

const exceeding = (seen: Observation): Exceeding[] =>
  watched(seen).filter((workload): workload is Exceeding => workload.excess !== undefined);

const alerting = (seen: Observation): Exceeding[] =>
  exceeding(seen).filter(({ firings }) => firings.length > 0);

function firingText({ name, team, firings }: Watched): string {
  const texts = firings.map(
    (firing) =>
      `fires ${firing.starts} times for ${firing.team} from ${timeText(firing.firstMs)} to ${timeText(firing.lastMs)}`,
  );
  return `${name} of team ${team} ${texts.join(', and ') || 'never fires'}`;
}

export const alertInvariants: Readonly<Record<string, Invariant>> = {
  'an excess fires within a day, or within a week if it has breaks': (seen) =>
    exceeding(seen).map((workload) => {
      const { fromMs, firesWithinMs } = workload.excess;
      // An excess with breaks may be in one when the service starts, such as a weekend.
      const earliestMs = seen.week.startMs + (firesWithinMs > dayMs ? dayMs : 0) + hourMs;
      const dueMs = Math.max(fromMs + firesWithinMs, earliestMs);
      return (
        workload.firings.some(({ firstMs }) => firstMs >= fromMs && firstMs <= dueMs) ||
        `${firingText(workload)}, but is due on ${timeText(dueMs)}`
      );
    }),

  'an excess reaches its team once': (seen) =>
    alerting(seen).map((workload) => {
      const [firing, ...others] = workload.firings;
      return (
        (firing?.starts === 1 && firing.team === workload.team && others.length === 0) || firingText(workload)
      );
    }),

  'an alert lasts until the fix, and ends within three days of it, or four if a large peak kept returning': (
    seen,
  ) =>
    alerting(seen).map((workload) => {
      const { untilMs, isRecurring } = workload.excess;
      // The last peak is still recent at the refresh three days after the fix, which is served until the next.
      const endsWithinMs = isRecurring ? 4 * dayMs + seen.week.refreshMs : 3 * dayMs;
      const lastMs = Math.max(...workload.firings.map((firing) => firing.lastMs));
      return (
        (lastMs >= Math.min(untilMs, seen.week.endMs) && lastMs < untilMs + endsWithinMs) ||
        firingText(workload)
      );
    }),

  'brief spikes, rare peaks, starts and usage within the request never fire': (seen) =>
    watched(seen)
      .filter(({ excess }) => excess === undefined)
      .map((workload) => workload.firings.length === 0 || firingText(workload)),
};
