/** Which OOM kills the scrapes show. Sizing and history both count them here. */
import { joinKey } from '../cluster/keys.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import type { KillStep } from '../inputs/history/kill-series.ts';
import { hourAt } from '../inputs/hours.ts';
import { findLife, type Ledger, type Life, type Template, templateAt } from './ledger.ts';

/** The longest wait of the kubelet before a restart is 5 minutes. A step and a scrape follow. */
export const restartDelayMs = 7 * 60_000;
/** cAdvisor and kube-state-metrics are scraped at different times. */
const scrapesApartMs = 120_000;
/** More than a container can restart within a step. A broken counter must not fill the memory. */
const mostInStep = 20;

export function keyOfKilled({ cluster, namespace, name }: KillStep): string {
  return joinKey(cluster, namespace, name);
}

/** Equal for the kills of a container in one minute, however fine the steps were. */
export function killKey(kill: KillStep): string {
  return joinKey(keyOfKilled(kill), kill.container, String(Math.ceil(kill.atMs / 60_000)));
}

/** One step for each kill, oldest first. */
export function killsIn(steps: readonly KillStep[]): KillStep[] {
  // Within one step, a restart precedes the end that is still visible.
  const ordered = steps.toSorted(
    (a, b) => a.atMs - b.atMs || Number(a.sign === 'ended') - Number(b.sign === 'ended'),
  );
  const byContainer = groupBy(ordered, (step) => joinKey(keyOfKilled(step), step.container));
  return [...byContainer.values()].flatMap(killsOfContainer).sort((a, b) => a.atMs - b.atMs);
}

function killsOfContainer(steps: readonly KillStep[]): KillStep[] {
  const kills: KillStep[] = [];
  /** The end whose restart has not been seen yet. */
  let ended: KillStep | undefined;
  for (const step of steps.filter(({ sign }) => sign !== 'counted')) {
    const isWaiting = ended !== undefined && ended.uid === step.uid;
    const count = (step.sign === 'ended' ? 1 : step.count) - Number(isWaiting);
    kills.push(...Array.from({ length: Math.min(count, mostInStep) }, () => step));
    ended = step.sign === 'ended' ? step : undefined;
  }
  // A kill counts once, however many processes of the container died.
  const counted = steps.filter(
    ({ sign, atMs }) =>
      sign === 'counted' &&
      !kills.some((kill) => kill.atMs > atMs - scrapesApartMs && kill.atMs < atMs + restartDelayMs),
  );
  return [...kills, ...new Map(counted.map((step) => [killKey(step), step])).values()];
}

export interface ReplacedSteps {
  readonly afterMs: number;
  readonly untilMs: number;
  /** Omitted = all of that period. */
  isReplaced?(step: KillStep): boolean;
}

/** Replaces the steps after one time until another. */
export function recordKills(
  ledger: Ledger,
  { afterMs, untilMs, isReplaced = () => true }: ReplacedSteps,
  found: readonly KillStep[],
): void {
  const kept = ledger.killSteps.filter(
    (step) => step.atMs <= afterMs || step.atMs > untilMs || !isReplaced(step),
  );
  if (kept.length === ledger.killSteps.length && found.length === 0) return;
  ledger.killSteps = kept.concat(found);
  ledger.kills = killsIn(ledger.killSteps);
}

/** Undefined until the pod's spec has been read. */
function lifeOfKill({ pods }: Ledger, kill: KillStep): Life | undefined {
  const named = pods.get(keyOfKilled(kill));
  const hour = hourAt(kill.atMs - 1);
  // cAdvisor's counter has no uid.
  const atThatTime = named?.lives.filter(
    ({ specs, lastHour, createdAtMs = 0 }) =>
      (specs[0]?.fromHour ?? Infinity) <= hour && hour <= lastHour && createdAtMs <= kill.atMs,
  );
  const newest = atThatTime?.sort((a, b) => (a.createdAtMs ?? 0) - (b.createdAtMs ?? 0)).at(-1);
  return (kill.uid === undefined ? newest : undefined) ?? findLife(named, kill.uid);
}

function templateOfKill(ledger: Ledger, kill: KillStep): Template | undefined {
  const life = lifeOfKill(ledger, kill);
  return life && templateAt(life, hourAt(kill.atMs - 1));
}

export function nodeOfKill(ledger: Ledger, kill: KillStep): string | undefined {
  return lifeOfKill(ledger, kill)?.node || undefined;
}

/** The kills after a time, oldest first, by the template of their pod. */
export function killsByTemplate(
  ledger: Ledger,
  afterMs: number,
): ReadonlyMap<Template | undefined, KillStep[]> {
  const kills = new Map<Template | undefined, KillStep[]>();
  for (const kill of ledger.kills) {
    if (kill.atMs > afterMs) valueAt(kills, templateOfKill(ledger, kill), () => []).push(kill);
  }
  return kills;
}

/** The last kill of each container. Its evidence speaks for the others of that template. */
export function lastKills(kills: readonly KillStep[]): KillStep[] {
  return [...new Map(kills.map((kill) => [kill.container, kill])).values()];
}
