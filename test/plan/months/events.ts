/** Events in the life of a service. Each ends at hour 0, and only calm days follow. Amounts are in MiB, and times in hours. */

/** The pods of one release. */
export interface Release {
  readonly revision: string;
  readonly image: string;
  readonly from: number;
  readonly to: number;
  readonly request: number;
  readonly limit: number;
}

export interface Size {
  readonly usual: number;
  readonly high: number;
  /** How long the event lasts. */
  readonly hours: number;
}

export interface EventKind {
  readonly name: string;
  /** Its length in the table, and the range of lengths that the properties try. */
  readonly hours: number;
  readonly lengths: readonly [number, number];
  /** The event begins and ends with a release, unless this says otherwise. */
  readonly releases?: 'none' | 'at its end' | 'rollback' | 'restart';
  /** The schedule of releases only begins after the event. */
  readonly hasLongPods?: true;
  readonly isKilled?: true;
  usageAt(hour: number, from: number, size: Size): number;
}

const during = (hour: number, { hours }: Size) => hour >= -hours && hour < 0;
const level = (_hour: number, from: number, size: Size) => (during(from, size) ? size.high : size.usual);
const grown = ({ usual, high }: Size, share: number) => usual + (high - usual) * Math.min(1, share);

export const eventKinds: readonly EventKind[] = [
  {
    name: 'a leak that is fixed',
    hours: 20 * 24,
    lengths: [48, 900],
    usageAt: (hour, from, size) => (during(from, size) ? grown(size, ((hour - from) % 24) / 23) : size.usual),
  },
  {
    name: 'a slow leak of one pod',
    hours: 9 * 24,
    lengths: [72, 400],
    hasLongPods: true,
    usageAt: (hour, from, size) =>
      during(from, size) ? grown(size, (hour - from) / size.hours) : size.usual,
  },
  { name: 'a rollback', hours: 3, lengths: [1, 20], releases: 'rollback', usageAt: level },
  { name: 'a heavy release', hours: 48, lengths: [3, 300], usageAt: level },
  { name: 'a lighter release', hours: 2000, lengths: [1500, 2000], usageAt: level },
  {
    name: 'a month end',
    hours: 6,
    lengths: [1, 72],
    releases: 'none',
    usageAt: (hour, _from, size) => level(hour, hour, size),
  },
  {
    name: 'a heap that stays high',
    hours: 110,
    lengths: [3, 160],
    releases: 'at its end',
    usageAt: (hour, _from, size) => level(hour, hour, size),
  },
  {
    name: 'a batch after a restart',
    hours: 17,
    lengths: [12, 17],
    releases: 'restart',
    usageAt: (hour, from, size) => (from === -size.hours ? grown(size, (hour - from) / 5) : size.usual),
  },
  {
    name: 'a month end before a leak',
    hours: 150,
    lengths: [120, 200],
    releases: 'none',
    usageAt(hour, from, size) {
      if (hour >= -size.hours && hour < 6 - size.hours) return size.high;
      return from >= -96 && from < 0 ? grown(size, (0.7 * ((hour - from) % 24)) / 23) : size.usual;
    },
  },
  {
    name: 'growth that releases cut short',
    hours: 14 * 24,
    lengths: [240, 400],
    hasLongPods: true,
    usageAt: (hour, from, size) => grown(size, (hour - from + 1) / size.hours),
  },
  {
    name: 'a kill between two samples',
    hours: 5,
    lengths: [3, 15],
    releases: 'at its end',
    isKilled: true,
    usageAt: (_hour, _from, { usual }) => usual,
  },
];

export interface Story extends Size {
  readonly kind: EventKind;
  readonly storeDays: number;
  readonly releaseHours: number;
  /** The share by which usage falls at night. */
  readonly swing: number;
}

export const firstRequest = 4096;
const firstHour = -2400;

/** @param patches the hours at which the request was changed, and its amounts. A patch keeps the image. */
export function releasesOf(story: Story, patches: ReadonlyMap<number, number>, now: number): Release[] {
  const { kind, hours, releaseHours, high } = story;
  const scheduled = Array.from(
    { length: Math.ceil((now - firstHour) / releaseHours) },
    (_, i) => firstHour + i * releaseHours + 7,
  );
  const ofEvent = {
    none: [],
    'at its end': [0],
    rollback: [-hours, 0],
    restart: [-hours, 0],
    both: [-hours, 0],
  }[kind.releases ?? 'both'];
  const hasOwnPods = kind.hasLongPods || kind.releases === 'rollback';
  const isKept = (hour: number) => !hasOwnPods || hour < -hours || hour > 0;
  const withLeak = kind.name.includes('before a leak') ? [-96, 0] : [];
  const starts = [...new Set([...scheduled.filter(isKept), ...ofEvent, ...withLeak, ...patches.keys()])]
    .filter((hour) => hour < now)
    .sort((a, b) => a - b);
  const all: Release[] = [];
  for (const [i, from] of starts.entries()) {
    const back = kind.releases === 'rollback' && from === 0 ? all.at(-2) : undefined;
    const keepsImage = patches.has(from) || (kind.releases === 'restart' && from === -hours);
    all.push({
      revision: back?.revision ?? `r${i}`,
      image: back?.image ?? (keepsImage ? (all.at(-1)?.image ?? '') : `app:${i}`),
      from,
      to: starts[i + 1] ?? now,
      request: patches.get(from) ?? all.at(-1)?.request ?? firstRequest,
      limit: kind.isKilled && from < 0 ? high : 16_384,
    });
  }
  return all;
}

export function usageOf(story: Story, { from }: Release, hour: number): number {
  const night = (story.swing * (1 - Math.cos((2 * Math.PI * hour) / 24))) / 2;
  return Math.round(story.kind.usageAt(hour, from, story) - night * story.usual);
}
