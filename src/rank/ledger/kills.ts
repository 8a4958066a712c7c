/** Derives OOM kills from the steps that scrapes show, each kill once. Both sizing and history use this count. */

import { compareText } from '../../base/foundation/text.ts';
import { hourAt, hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../cluster/names/keys.ts';
import type { KillStep } from '../inputs/incidents/kill-series.ts';
import { findLife, type Ledger, type Life, type NamedPods, type Template, templateAt } from './ledger.ts';

/** How long after a kill its restart can show: the kubelet's longest back-off of 5 minutes, plus a step and a scrape. */
export const restartDelayMs = 7 * 60_000;
/** cAdvisor and kube-state-metrics are scraped at different times. */
const scrapesApartMs = 120_000;
/** Caps the kills per step, so that a broken counter can't fill the memory. No container restarts this often. */
const maxKillsPerStep = 20;

export function keyOfKilled({ cluster, namespace, name }: KillStep): string {
  return joinKey(cluster, namespace, name);
}

/** Returns the same key for all kills of a container in one minute, however fine the steps were. */
export function killKey(kill: KillStep): string {
  return joinKey(keyOfKilled(kill), kill.container, String(Math.ceil(kill.atMs / 60_000)));
}

const keyOfContainer = (step: KillStep): string => joinKey(keyOfKilled(step), step.container);

/** Within one step, a restart precedes the end that is still visible. The name makes the order the same in every run. */
const oldestFirst = (a: KillStep, b: KillStep): number =>
  a.atMs - b.atMs || Number(a.sign === 'ended') - Number(b.sign === 'ended') || compareText(a.name, b.name);

/** One step for each kill, oldest first. */
export function killsIn(steps: readonly KillStep[]): KillStep[] {
  const byContainer = Map.groupBy(steps.toSorted(oldestFirst), keyOfContainer);
  return singleKills([...byContainer.values()].flatMap(killsOfContainer).sort(oldestFirst));
}

/** Repeats each step as often as it has kills. */
export function singleKills(kills: readonly KillStep[]): KillStep[] {
  return kills.flatMap((kill) => Array.from({ length: kill.count }, () => kill));
}

/** Returns the steps that show new kills, each with the number of new kills as its `count`. Input and result are oldest first. */
function killsOfContainer(steps: readonly KillStep[]): KillStep[] {
  const kills: KillStep[] = [];
  /** The last kill whose restart has not been seen yet. That restart must not count as another kill. */
  let ended: KillStep | undefined;
  for (const step of steps.filter(({ sign }) => sign !== 'counted')) {
    const isWaiting = ended !== undefined && ended.uid === step.uid;
    const count = Math.min((step.sign === 'ended' ? 1 : step.count) - Number(isWaiting), maxKillsPerStep);
    if (count >= 1) kills.push(withCount(step, Math.floor(count)));
    ended = step.sign === 'ended' ? step : undefined;
  }
  // A kill counts once, however many processes of the container died.
  const counted = new Map<string, KillStep>();
  let next = 0;
  for (const step of steps.filter(({ sign }) => sign === 'counted')) {
    while ((kills[next]?.atMs ?? Infinity) <= step.atMs - scrapesApartMs) next++;
    if ((kills[next]?.atMs ?? Infinity) >= step.atMs + restartDelayMs)
      counted.set(killKey(step), withCount(step, 1));
  }
  return [...kills, ...counted.values()].sort(oldestFirst);
}

const withCount = (step: KillStep, count: number): KillStep =>
  step.count === count ? step : { ...step, count };

interface ReplacedSteps {
  readonly afterMs: number;
  readonly untilMs: number;
  /** Which steps of the period are replaced; omitted = all. */
  isReplaced?(step: KillStep): boolean;
}

/** Replaces the steps after one time until another. Only the containers whose steps change are counted again. */
export function recordKills(
  ledger: Ledger,
  { afterMs, untilMs, isReplaced = () => true }: ReplacedSteps,
  found: readonly KillStep[],
): void {
  const isKept = (step: KillStep): boolean =>
    step.atMs <= afterMs || step.atMs > untilMs || !isReplaced(step);
  const added = Map.groupBy(found, keyOfContainer);
  for (const key of new Set([...ledger.killed.keys(), ...added.keys()])) {
    const { steps = [] } = ledger.killed.get(key) ?? {};
    if (added.has(key) || !steps.every(isKept))
      setSteps(ledger, key, [...steps.filter(isKept), ...(added.get(key) ?? [])].sort(oldestFirst));
  }
}

function setSteps({ killed }: Ledger, key: string, steps: readonly KillStep[]): void {
  if (steps.length === 0) killed.delete(key);
  else killed.set(key, { steps, kills: killsOfContainer(steps) });
}

/** Returns the steps of all containers after a time, in no particular order. */
export function killStepsOf({ killed }: Ledger, afterMs = -Infinity): KillStep[] {
  return [...killed.values()].flatMap(({ steps }) => steps.filter(({ atMs }) => atMs > afterMs));
}

/** Returns the kills of all containers, in no particular order. */
export function killsOf({ killed }: Ledger): KillStep[] {
  return [...killed.values()].flatMap(({ kills }) => kills);
}

/** A container with more steps is in a crash loop. */
const maxExactSteps = 100;

/**
 * Saves memory for containers in a crash loop: it merges their steps up to `untilMs`, and keeps the number of kills in each hour.
 */
export function countOldKillsByHour(ledger: Ledger, untilMs: number): void {
  for (const [key, { steps, kills }] of ledger.killed) {
    if (steps.length <= maxExactSteps) continue;
    const childKills = new Set(kills.flatMap(({ sign, atMs }) => (sign === 'counted' ? atMs : [])));
    // Don't merge the first two hours. Once older hours are read, one of these restarts may turn out to belong to an older kill.
    const afterMs = (hourAt(steps.find(({ sign }) => sign !== 'counted')?.atMs ?? untilMs) + 1) * hourMs;
    const isOld = ({ atMs }: KillStep): boolean => atMs > afterMs && atMs <= untilMs;
    const old = steps.filter(isOld);
    const kept = [
      ...mergeSteps(old.filter(({ sign }) => sign !== 'counted')),
      ...old.filter(({ sign, atMs }) => sign === 'counted' && childKills.has(atMs)),
      ...steps.filter((step) => !isOld(step)),
    ];
    if (kept.length < steps.length) setSteps(ledger, key, kept.sort(oldestFirst));
  }
}

/** Joins the ends and restarts of a pod within each hour. The last kill keeps its time. */
function mergeSteps(steps: readonly KillStep[]): KillStep[] {
  const merged: KillStep[] = [];
  for (let step of steps) {
    for (let last = merged.at(-1); last !== undefined && canMerge(last, step); last = merged.at(-1)) {
      merged.pop();
      if (last.sign === 'restarted') step = withCount(step, step.count + last.count);
      // The first restart after an end is the same kill.
      else if (step.count === 1) step = { ...last, sign: 'restarted', count: 1 };
    }
    merged.push(step);
  }
  return merged;
}

function canMerge(earlier: KillStep, step: KillStep): boolean {
  const hour = hourAt(step.atMs - 1);
  // Kills early in an hour stay separate, so that one that cAdvisor counted in the hour before is not counted twice.
  const isInside = earlier.atMs > (hour - 1) * hourMs + restartDelayMs;
  return (
    isInside &&
    step.sign === 'restarted' &&
    step.uid === earlier.uid &&
    step.count + earlier.count <= maxKillsPerStep
  );
}

/** Undefined until the pod's spec has been read. */
function lifeOfKill(named: NamedPods | undefined, kill: KillStep): Life | undefined {
  return kill.uid === undefined ? lifeAtKill(named, kill) : findLife(named, kill.uid);
}

/** A kill from cAdvisor's counter has no uid, so it belongs to the newest pod of that name that existed at the time. */
function lifeAtKill(named: NamedPods | undefined, kill: KillStep): Life | undefined {
  const hour = hourAt(kill.atMs - 1);
  const atThatTime = named?.lives.filter(
    ({ specs, lastHour, createdAtMs = 0 }) =>
      (specs[0]?.fromHour ?? Infinity) <= hour && hour <= lastHour && createdAtMs <= kill.atMs,
  );
  const newest = atThatTime?.sort((a, b) => (a.createdAtMs ?? 0) - (b.createdAtMs ?? 0)).at(-1);
  return newest ?? findLife(named, undefined);
}

export function nodeOfKill({ pods }: Ledger, kill: KillStep): string | undefined {
  return lifeOfKill(pods.get(keyOfKilled(kill)), kill)?.node || undefined;
}

/** The kills after a time, oldest first, by the template of their pod. Each stands for `count` kills. */
export function killsByTemplate(
  { killed, pods }: Ledger,
  afterMs: number,
): ReadonlyMap<Template | undefined, KillStep[]> {
  const byTemplate = new Map<Template | undefined, KillStep[]>();
  const noKills = (): KillStep[] => [];
  for (const { kills } of killed.values()) {
    const named = kills[0] && pods.get(keyOfKilled(kills[0]));
    for (const kill of kills) {
      if (kill.atMs <= afterMs) continue;
      const life = lifeOfKill(named, kill);
      byTemplate.getOrInsertComputed(life && templateAt(life, hourAt(kill.atMs - 1)), noKills).push(kill);
    }
  }
  for (const kills of byTemplate.values()) kills.sort(oldestFirst);
  return byTemplate;
}

/** The last kill of each container. Its evidence is used for the container's earlier kills in the same template. */
export function lastKills(kills: readonly KillStep[]): KillStep[] {
  // A crash loop has hundreds of kills, so this allocates nothing per kill.
  const byContainer = new Map<KillStep['container'], KillStep>();
  for (const kill of kills) byContainer.set(kill.container, kill);
  return [...byContainer.values()];
}
