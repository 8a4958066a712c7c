/**
 * Image garbage collection and log rotation fill and empty a disk in cycles. Such growth is expected to end where it did before.
 */
import type { HourlyGrowth } from './signal-row.ts';

/** A level at which a disk stopped filling by itself. */
interface TurningPoint {
  readonly available: number;
  /** The most free space that the disk lost in one hour on the way to this level. */
  readonly hourlyFall: number;
}

export interface DiskHour {
  /** The lowest value of that hour. */
  readonly available: number;
  readonly hadPressure: boolean;
}

/** A rise in free space below this share of the capacity is noise. */
const minRiseShare = 0.01;
/** How much fuller than before a cycle may get, as a share of the capacity, because each ends at a slightly different level. */
const toleratedShare = 0.0025;
/** How much faster than before growth may be. It is measured over minutes, not hours, and image pulls come in bursts. */
const burstFactor = 3;

/**
 * Finds the levels at which a disk stopped filling. Turns near DiskPressure don't count, because evictions may have caused them.
 * @param hours oldest first.
 */
export function turningPoints(hours: readonly DiskHour[], capacity: number): TurningPoint[] {
  const points: TurningPoint[] = [];
  let hourlyFall = 0;
  for (const [i, { available }] of hours.entries()) {
    hourlyFall = Math.max(hourlyFall, (hours[i - 1]?.available ?? available) - available);
    if ((hours[i + 1]?.available ?? available) - available < minRiseShare * capacity) continue;
    if (!hours.slice(Math.max(0, i - 1), i + 2).some(({ hadPressure }) => hadPressure))
      points.push({ available, hourlyFall });
    hourlyFall = 0;
  }
  return points;
}

interface DiskLevel {
  readonly available: number;
  readonly capacity: number;
  /** What is left until the first threshold. */
  readonly headroom: number;
}

/**
 * Sets the expected growth to 0 if the disk has filled about as fast before, and stopped harmlessly at this level or a fuller
 * one.
 */
export function withPrecedents(
  growth: HourlyGrowth,
  now: DiskLevel,
  points: readonly TurningPoint[],
): HourlyGrowth {
  const isPrecedent = ({ available, hourlyFall }: TurningPoint): boolean =>
    available > now.available - now.headroom &&
    available <= now.available + toleratedShare * now.capacity &&
    growth.hourly <= burstFactor * hourlyFall;
  return growth.expected > 0 && points.some(isPrecedent) ? { ...growth, expected: 0 } : growth;
}
