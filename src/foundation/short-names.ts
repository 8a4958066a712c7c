/**
 * Shortens the names of one column, and keeps the parts in which they differ.
 *
 * A node loses its domain first, then the end that all names share, and then its start. A pod or workload, written as
 * NAMESPACE/NAME, loses its kind or the hash of its ReplicaSet first. Its namespace and its name then share the room, and a pod keeps
 * its suffix. If names read the same after that, they are cut around the characters in which they differ.
 */
import { groupBy } from './maps.ts';
import { compareText } from './text.ts';

export type Shortener = (name: string) => string;

const mark = '…';

/** Controllers append a hash or a time with five random characters, which lack vowels, or a number. */
const podSuffix = /(?:-[\db-df-hj-np-tv-xz]{6,10})?-([b-df-hj-np-tv-xz24-9]{5})$|-(\d{1,4})$/;
const kind = /\/[A-Z]\w+$/;
const domain = /\.[a-z][^/]*$/;

/** A shorter start of a name says nothing. */
const minStartLength = 4;
/** Of the room in NAMESPACE/NAME, the namespace can claim this share. */
const scopeShare = 0.42;

function sharedLength(names: readonly string[], side: 'start' | 'end'): number {
  const [first = ''] = names;
  const isShared = (index: number): boolean => names.every((name) => name.at(index) === first.at(index));
  let length = 0;
  while (length < first.length && isShared(side === 'start' ? length : -length - 1)) length += 1;
  return length;
}

function wordStart(name: string, index: number): number {
  return name.slice(0, index).lastIndexOf('-') + 1;
}

function keepStart(name: string, width: number): string {
  return name.length <= width ? name : name.slice(0, Math.max(0, width - 1)).replace(/[-.]$/, '') + mark;
}

/** Keeps whole words, unless the last one alone is too long. */
function keepEnd(name: string, width: number): string {
  if (name.length <= width) return name;
  const end = name.slice(-width);
  return mark + end.slice(Math.max(0, end.indexOf('-')) + 1);
}

function keepBothEnds(name: string, width: number, startLength: number): string {
  if (name.length <= width) return name;
  return name.slice(0, startLength) + mark + name.slice(name.length - (width - startLength - 1));
}

function keepsApart(names: readonly string[], shorten: Shortener): boolean {
  return new Set(names.map(shorten)).size === names.length;
}

/** Undefined if no cut keeps the names apart from each other, and from those that are taken. */
function aroundDifferences(
  names: readonly string[],
  width: number,
  taken?: ReadonlySet<string>,
): Shortener | undefined {
  const start = wordStart(names[0] ?? '', sharedLength(names, 'start'));
  const end = sharedLength(names, 'end');
  const withoutEnd: Shortener = (name) => (end > 1 ? name.slice(0, -end) + mark : name);
  const withoutBoth: Shortener = (name) => (start > 0 ? mark : '') + withoutEnd(name).slice(start);
  // Cuts near the middle are tried first.
  const cuts = Array.from({ length: width }, (_, cut) => cut).sort(
    (a, b) => Math.abs(a - width / 2) - Math.abs(b - width / 2),
  );
  for (const trim of [String, withoutEnd, withoutBoth]) {
    for (const cut of cuts) {
      const shorten: Shortener = (name) => keepBothEnds(trim(name), width, cut);
      if (keepsApart(names, shorten) && !names.some((name) => taken?.has(shorten(name)))) return shorten;
    }
  }
  return undefined;
}

function hostShortener(names: readonly string[], width: number): Shortener {
  const hosts = names.map((name) => name.replace(domain, ''));
  const [first = ''] = hosts;
  const sharedEnd = hosts.length > 1 ? first.slice(first.length - sharedLength(hosts, 'end')) : '';
  const sharedWords = sharedEnd.replace(/^[^-]*/, '');
  const shorten: Shortener = (name) => {
    if (name.length <= width) return name;
    const host = name.replace(domain, '');
    const own = host.length < width ? host : host.slice(0, host.length - sharedWords.length);
    return keepEnd(own === name ? name : own + mark, width);
  };
  return keepsApart(names, shorten) ? shorten : (aroundDifferences(names, width) ?? shorten);
}

/** Keeps the start of a name, but leaves out the words that it shares with another name to show those that follow. */
function wordCutter(names: readonly string[]): (name: string, width: number) => string {
  const sorted = [...new Set(names)].sort(compareText);
  const sharedLengths = new Map(
    sorted.map((name, i) => {
      const neighbors = [sorted[i - 1], sorted[i + 1]];
      return [name, Math.max(...neighbors.map((other = '') => sharedLength([name, other], 'start')))];
    }),
  );
  return (name, width) => {
    if (name.length <= width) return name;
    const shared = sharedLengths.get(name) ?? 0;
    const own = name.slice(wordStart(name, shared));
    if (width - own.length > minStartLength) return keepStart(name, width - own.length) + own;
    if (shared < width - 1 || own === name) return keepStart(name, width);
    return keepEnd(name.replace(domain, mark), width);
  };
}

interface PathParts {
  readonly scope: string;
  readonly stem: string;
  /** What tells the pods of one workload apart. */
  readonly suffix: string;
}

function partsOf(path: string): PathParts {
  const slash = path.lastIndexOf('/');
  const name = path.slice(slash + 1);
  const found = podSuffix.exec(name);
  return {
    scope: path.slice(0, slash).replace(kind, ''),
    stem: name.slice(0, found?.index),
    suffix: found?.[1] ?? found?.[2] ?? '',
  };
}

function pathShortener(paths: readonly string[], width: number): Shortener {
  const parts = paths.map(partsOf);
  const cutScope = wordCutter(parts.map(({ scope }) => scope));
  const cutStem = wordCutter(parts.map(({ stem }) => stem));
  return (path) => {
    if (path.length <= width) return path;
    const { scope, stem, suffix } = partsOf(path);
    const end = suffix && mark + suffix;
    const room = width - end.length - '/'.length;
    if (room < 2 * minStartLength) return keepEnd(path, width);
    const shownScope = cutScope(scope, Math.max(Math.round(room * scopeShare), room - stem.length));
    const stemRoom = room - shownScope.length;
    // One mark can stand for the end of the stem and for the hash.
    const longer = cutStem(stem, stemRoom + 1);
    if (suffix !== '' && longer.endsWith(mark)) return `${shownScope}/${longer}${suffix}`;
    return `${shownScope}/${cutStem(stem, stemRoom)}${end}`.replace(mark + mark, mark);
  };
}

/** Returns a function that gives each of these names at most `width` characters. It leaves other names as they are. */
export function nameShortener(column: Iterable<string>, width: number): Shortener {
  const names = [...new Set(column)];
  const shown = new Map<string, string>();
  for (const [shape, own] of groupBy(names, (name) => (name.includes('/') ? 'path' : 'host'))) {
    const shorten = (shape === 'path' ? pathShortener : hostShortener)(own, width);
    const groups = groupBy(own, shorten);
    const taken = new Set(groups.keys());
    for (const [short, alike] of groups) {
      const separate = alike.length > 1 ? aroundDifferences(alike, width, taken) : undefined;
      for (const name of alike.filter(({ length }) => length > width)) {
        const text = separate?.(name) ?? short;
        shown.set(name, text);
        taken.add(text);
      }
    }
  }
  return (name) => shown.get(name) ?? name;
}
