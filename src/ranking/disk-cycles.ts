/** Image collection and log rotation fill and empty a disk again and again. Such growth ends where it ended before. */
import type { Growth } from './signal-row.ts';

/** A level at which a disk stopped filling by itself. */
export interface TurningPoint {
  readonly available: number;
  /** The most that it lost in one hour on the way there. */
  readonly hourlyFall: number;
}

export interface DiskHour {
  /** The least of that hour. */
  readonly available: number;
  readonly hadPressure: boolean;
}

/** A smaller rise is noise. */
const leastRiseShare = 0.01;
/** A cycle ends a little earlier or later each time. */
const toleratedShare = 0.0025;
/** Growth is measured over minutes, and pulls of images come in bursts. */
const burstFactor = 3;

/** @param hours oldest first. Turns next to pressure don't count, because evictions may have caused them. */
export function turningPoints(hours: readonly DiskHour[], capacity: number): TurningPoint[] {
  const points: TurningPoint[] = [];
  let hourlyFall = 0;
  for (const [i, { available }] of hours.entries()) {
    hourlyFall = Math.max(hourlyFall, (hours[i - 1]?.available ?? available) - available);
    if ((hours[i + 1]?.available ?? available) - available < leastRiseShare * capacity) continue;
    if (!hours.slice(Math.max(0, i - 1), i + 2).some(({ hadPressure }) => hadPressure))
      points.push({ available, hourlyFall });
    hourlyFall = 0;
  }
  return points;
}

export interface DiskLevel {
  readonly available: number;
  readonly capacity: number;
  /** Until the first threshold. */
  readonly headroom: number;
}

/** Nothing is expected of growth that has ended harmlessly at this level or a fuller one, and that is no faster than then. */
export function withPrecedents(growth: Growth, now: DiskLevel, points: readonly TurningPoint[]): Growth {
  const isPrecedent = ({ available, hourlyFall }: TurningPoint): boolean =>
    available > now.available - now.headroom &&
    available <= now.available + toleratedShare * now.capacity &&
    growth.hourly <= burstFactor * hourlyFall;
  return growth.expected > 0 && points.some(isPrecedent) ? { ...growth, expected: 0 } : growth;
}
