/** What the OOM kills of a workload say about its need. */

import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import { type KillEvidence, type KillProof, killCause, killProof } from '../../base/kubelet/kill-cause.ts';
import type { KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import { listHours } from '../../rank/ledger/hour-rows.ts';
import { lastKills } from '../../rank/ledger/kills.ts';
import type { Template } from '../../rank/ledger/ledger.ts';
import type { CountedTemplate } from '../../rank/ledger/todays-containers.ts';
import { NEAR_LIMIT_RATIO } from './gate.ts';
import type { KilledContainer, KillFacts, KillHours } from './history.ts';
import { roundUp } from './memory-amount.ts';
import { isInEpisode } from './rare-peak.ts';

/** A template with its kills since the last fix, oldest first. */
export interface KilledTemplate extends CountedTemplate {
  readonly kills: readonly KillStep[];
}

/** The workload's current state, with which past kills are compared. */
interface Today {
  readonly current: readonly Template[];
  /** The highest usage of a container, by today's name. */
  peakOf(container: string): number;
}

/** What was read about one kill. */
interface Examined {
  readonly evidence: KillEvidence | undefined;
  readonly node: string | undefined;
}

/** The order in which proofs represent a workload whose containers have different ones. Proofs that blame the node come last. */
const proofOrder: readonly KillProof[] = [
  'near_limit',
  'limit_reached',
  'like_earlier',
  'node_had_room',
  'both',
  'steady',
  'nothing',
  'node_report',
  'limit_not_reached',
  'limit_above_node',
  'no_limit',
];

const byProof = (a: KilledContainer, b: KilledContainer): number =>
  proofOrder.indexOf(a.proof) - proofOrder.indexOf(b.proof);

/** Derives the facts for sizing from the kills of a workload that was OOM-killed in the window. */
export function judgeKills(
  killed: readonly KilledTemplate[],
  today: Today,
  examine: (kill: KillStep) => Examined,
): KillFacts {
  const judged = killed.flatMap((template) =>
    lastKills(template.kills).flatMap((kill) => judgeKill(kill, template, examine(kill), today) ?? []),
  );
  const containers = [...Map.groupBy(judged, ({ name }) => name).values()]
    .map(highestKill)
    // Drop limits that a user had to raise by hand and has raised: no amount is derived from them, so nothing is left to report.
    .filter(({ byHand, isLimitRaised }) => byHand === undefined || !isLimitRaised)
    .sort((a, b) => Number(a.isLimitRaised) - Number(b.isLimitRaised) || byProof(a, b));
  const sized = containers.filter(({ limitBytes, byHand }) => limitBytes !== undefined && !byHand);
  const isLimitRaised = sized.length > 0 ? sized.every((container) => container.isLimitRaised) : undefined;
  return {
    killedContainers: containers,
    killedAtLimitBytes: sized.reduce((sum, { limitBytes = 0 }) => sum + limitBytes, 0) || undefined,
    isLimitRaised,
    areKillsFixed: containers.length === 0 || undefined,
    killedByHand: containers.every(({ byHand }) => byHand) ? containers[0]?.byHand : undefined,
    sparedBytes: isLimitRaised === false ? sparedBytes(sized, today) : undefined,
    killProof: containers.toSorted(byProof)[0]?.proof,
  };
}

/** Places the kills in the hours of the window, so that those of a rare peak can be left out. */
export function killsByHour(
  killed: readonly KilledTemplate[],
  window: HourRange,
  judge: (some: readonly KilledTemplate[], episodes: readonly number[]) => KillFacts,
): KillHours {
  const placeOf = ({ atMs }: KillStep): number => hourAt(atMs) - window.first;
  const limitHours = listHours(undefined, window);
  for (const template of killed) {
    const { killedContainers = [] } = judge([template], []);
    for (const kill of template.kills) {
      const name = template.changes.todaysName(kill.container);
      const { limitBytes, byHand } = killedContainers.find((container) => container.name === name) ?? {};
      const place = placeOf(kill);
      if (limitBytes && byHand !== 'init' && place in limitHours)
        limitHours[place] = Math.max(limitBytes, limitHours[place] || 0);
    }
  }
  return {
    limitHours,
    outside(episodes) {
      const isOrdinary = (kill: KillStep): boolean => !isInEpisode(placeOf(kill), episodes);
      return judge(
        killed.map((template) => ({ ...template, kills: template.kills.filter(isOrdinary) })),
        episodes,
      );
    },
  };
}

/** Merges the kills of one container: the kill at the highest limit, with the proof that comes first in `proofOrder`. */
function highestKill(kills: readonly KilledContainer[]): KilledContainer {
  const highest = kills.reduce((a, b) => ((b.limitBytes ?? 0) >= (a.limitBytes ?? 0) ? b : a));
  const fullNodes = kills.flatMap((kill) => kill.fullNodes ?? []);
  return { ...highest, proof: (kills.toSorted(byProof)[0] ?? highest).proof, fullNodes };
}

/**
 * What the containers that were not killed need, plus the overhead. A limit only cuts off the peak of its own container, so the
 * others keep their requests, or get their peaks if those are higher.
 */
function sparedBytes(killed: readonly KilledContainer[], { current, peakOf }: Today): number | undefined {
  const sums = current.map(({ spec }) => {
    const spared = spec.containers.filter(
      ({ name, kind }) => kind !== 'init' && !killed.some((container) => container.name === name),
    );
    const needs = spared.map(({ name, requestBytes = 0 }) => Math.max(requestBytes, roundUp(peakOf(name))));
    return spared.length === 0 ? 0 : needs.reduce((a, b) => a + b, spec.overheadBytes ?? 0);
  });
  return Math.max(0, ...sums) || undefined;
}

/** Judges the last kill of a container. Returns undefined if the container has been removed since. */
function judgeKill(
  last: KillStep,
  { template, changes, kills }: KilledTemplate,
  { evidence = {}, node }: Examined,
  { current }: Today,
): KilledContainer | undefined {
  const spec = template.spec.containers.find((container) => container.name === last.container);
  const name = changes.todaysName(last.container);
  const todaysContainers = current
    .flatMap((currentTemplate) => currentTemplate.spec.containers)
    .filter((container) => container.name === name);
  const isInit = spec?.kind === 'init';
  if (name === undefined || (isInit && todaysContainers.length === 0)) return undefined;
  // A node's OOM report explains only the last kill, so it is ignored if the container was also killed earlier.
  const isOnlyKill = kills.every((kill) => kill.container !== last.container || kill.atMs === last.atMs);
  const known = { ...evidence, isNodeOomReported: isOnlyKill && evidence.isNodeOomReported };
  // Prefer the limit in the evidence, which is from the minute of the kill. The template only has the highest of that hour.
  const knownBytes = known.limitBytes ?? spec?.limitBytes;
  const cause = killCause(known);
  const { isPodLimit, wantedLimitBytes } = known;
  // The node is the likely cause only of a single kill, because repeated kills suggest spikes of the container itself.
  const isLikelyNode = isOnlyKill && wasExposedBelowLimit(known, spec?.requestBytes, knownBytes);
  const isNeed = cause === 'limit' || (cause === 'unknown' && !isLikelyNode);
  const limitBytes = isNeed && knownBytes !== Infinity ? knownBytes : undefined;
  // Templates don't have pod-level limits, so nothing shows that one was raised.
  const isLimitRaised =
    !isPodLimit &&
    todaysContainers.length > 0 &&
    todaysContainers.every((container) => (container.limitBytes ?? Infinity) > (limitBytes ?? Infinity));
  const atPodLimit = isPodLimit && isNeed ? 'pod_limit' : undefined;
  const byHand = atPodLimit ?? (isInit ? 'init' : undefined);
  const fullNodes = node !== undefined && killCause(evidence) === 'node' ? [node] : undefined;
  return { name, proof: killProof(known), limitBytes, isLimitRaised, wantedLimitBytes, byHand, fullNodes };
}

/** A full node kills containers over their request first, however far they are from their limit. */
function wasExposedBelowLimit(
  { usedBytes = Infinity }: KillEvidence,
  requestBytes = 0,
  limitBytes = 0,
): boolean {
  return usedBytes > requestBytes && usedBytes < NEAR_LIMIT_RATIO * limitBytes;
}
