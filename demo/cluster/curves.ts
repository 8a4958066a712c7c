import { hashOf, randomStep } from './random.ts';
import { dayMs, hourMs, minuteMs, roundToPages } from './units.ts';

/** Bytes in use as a pure function of time. */
export type Curve = (timeMs: number) => number;

/** Always the same. */
export function constant(bytes: number): Curve {
  return () => bytes;
}

/** Wanders between two levels in steps of some minutes. */
export function wandering(lowBytes: number, highBytes: number, key: string): Curve {
  const noise = smoothNoise(key);
  return (timeMs) => roundToPages(lowBytes + (highBytes - lowBytes) * noise(timeMs));
}

/** Low at night, high by day, never above `highBytes`. `peakHour` is in UTC. */
export function daily(lowBytes: number, highBytes: number, peakHour: number, key: string): Curve {
  const noise = smoothNoise(key);
  return (timeMs) => {
    const ofDay = (timeMs % dayMs) / dayMs - peakHour / 24;
    const wave = 0.5 + 0.5 * Math.cos(2 * Math.PI * ofDay);
    return roundToPages(lowBytes + (highBytes - lowBytes) * (0.92 * wave + 0.08 * noise(timeMs)));
  };
}

/** Exactly `bytes` from three hours before `nowMs` on; up to 6% less before, for livelier charts. */
export function settled(bytes: number, nowMs: number, key: string): Curve {
  const before = wandering(bytes * 0.94, bytes, key);
  return (timeMs) => (timeMs >= nowMs - 3 * hourMs ? bytes : before(timeMs));
}

export interface Leak {
  readonly fromBytes: number;
  /** Reached at the end of each period, when the container is killed and restarts. */
  readonly toBytes: number;
  readonly periodMs: number;
  /** One of the restarts. */
  readonly restartMs: number;
}

/** Grows steadily until it is killed, then starts over. */
export function leaking(leak: Leak): Curve {
  return (timeMs) => {
    const periods = (timeMs - leak.restartMs) / leak.periodMs;
    return roundToPages(leak.fromBytes + (leak.toBytes - leak.fromBytes) * (periods - Math.floor(periods)));
  };
}

/** Restarts of a leak within [fromMs, toMs). */
export function leakRestarts(leak: Leak, fromMs: number, toMs: number): readonly number[] {
  const first = Math.ceil((fromMs - leak.restartMs) / leak.periodMs);
  const times: number[] = [];
  for (let index = first; leak.restartMs + index * leak.periodMs < toMs; index += 1) {
    times.push(leak.restartMs + index * leak.periodMs);
  }
  return times;
}

/** Low, with a spike of `spikeMinutes` every `everyHours`, one of them `lastSpikeMs`. */
export function spiky(options: {
  lowBytes: number;
  spikeBytes: number;
  everyHours: number;
  spikeMinutes: number;
  lastSpikeMs: number;
  /** Of the noise between spikes. Without it, there is none. */
  key?: string;
}): Curve {
  const { lowBytes, key } = options;
  const low = key === undefined ? constant(lowBytes) : wandering(lowBytes * 0.9, lowBytes, key);
  const everyMs = options.everyHours * hourMs;
  return (timeMs) => {
    const since = (((timeMs - options.lastSpikeMs) % everyMs) + everyMs) % everyMs;
    return since < options.spikeMinutes * minuteMs ? roundToPages(options.spikeBytes) : low(timeMs);
  };
}

/** From 0 to 1 without jumps; always the same for a key and a time. */
function smoothNoise(key: string): Curve {
  const seed = hashOf(key);
  const stepMs = 10 * minuteMs;
  return (timeMs) => {
    const step = Math.floor(timeMs / stepMs);
    const within = timeMs / stepMs - step;
    const weight = within * within * (3 - 2 * within);
    return randomStep(seed, step) * (1 - weight) + randomStep(seed, step + 1) * weight;
  };
}
