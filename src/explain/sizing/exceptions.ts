/** How the exceptions in the settings change a recommendation. The safety checks in gate.ts still apply. */

import { hoursOfDays } from '../../base/config/day-ranges.ts';
import type { WorkloadException } from '../../base/config/exception-settings.ts';
import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import { ownerMatcher, readWorkloadName } from '../../rank/cluster/names/workload-name.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { capOf, type ExceptedFacts, fitsNodes } from './gate.ts';
import { roundUp } from './memory-amount.ts';
import type { Recommendation } from './recommendation.ts';

export type ExceptionLookup = (workload: WorkloadKey) => WorkloadException | undefined;

/** The first entry that matches counts. */
export function exceptionLookup(all: readonly WorkloadException[] = []): ExceptionLookup {
  if (all.length === 0) return () => undefined;
  const entries = all.map((exception, place) => ({
    exception,
    place,
    matches: ownerMatcher(exception.workload),
  }));
  const byName = Map.groupBy(
    entries,
    ({ exception }) => readWorkloadName(exception.workload.toLowerCase()).name,
  );
  return (workload) => {
    const name = workload.name.toLowerCase();
    return [name, ownerNameOf(name)]
      .flatMap((key) => byName.get(key) ?? [])
      .sort((a, b) => a.place - b.place)
      .find(
        ({ exception: { cluster = workload.cluster }, matches }) =>
          cluster === workload.cluster && matches({ namespace: workload.namespace, workload }),
      )?.exception;
  };
}

export function skippedHours(exception: WorkloadException | undefined): readonly HourRange[] {
  return exception?.skippedDays?.map(hoursOfDays) ?? [];
}

/** Follows a statement about a workload's peak or days, which may not hold for the skipped ones. */
export function exceptSkippedDays({ exception }: Pick<ExceptedFacts, 'exception'>): string {
  return exception?.skippedDays ? ', except on skipped days' : '';
}

/**
 * Applies a workload's exception to its recommendation.
 * @param recommend takes the room on the nodes as an argument, because a request that is too large for them may fit once it is
 * capped.
 */
export function recommendWithException(
  facts: ExceptedFacts,
  recommend: (nodeRoomBytes: number | undefined) => Recommendation,
): Recommendation {
  const { exception, nodeRoomBytes, initNeedBytes = 0 } = facts;
  const none = { requestBytes: undefined, confidence: undefined };
  if (exception?.isIgnored) return { ...none, abstention: 'ignored' };
  const usual = recommend(nodeRoomBytes);
  if (exception === undefined) return usual;
  const wanted = usual.abstention === 'too_large_for_nodes' ? recommend(undefined) : usual;
  if (wanted.abstention !== undefined) return wanted;
  const { floorBytes = 0 } = exception;
  const neededBytes = Math.min(Math.max(wanted.neededBytes, floorBytes), capOf(facts) ?? Infinity);
  const isRaised = floorBytes > wanted.requestBytes;
  // No patch changes init containers.
  const requestBytes = Math.max(
    Math.min(Math.max(wanted.requestBytes, floorBytes), capOf(facts) ?? Infinity),
    roundUp(initNeedBytes),
  );
  if (!fitsNodes(facts, requestBytes)) return { ...none, abstention: 'too_large_for_nodes' };
  if (requestBytes === wanted.requestBytes) return wanted;
  const setBy = isRaised
    ? 'floor'
    : requestBytes > neededBytes && requestBytes === roundUp(initNeedBytes)
      ? 'init_container'
      : 'cap';
  return { ...wanted, requestBytes, neededBytes, setBy };
}

/** Returns a text such as `floor of 2048Mi: needed after a failover`. */
export function exceptionText(facts: ExceptedFacts): string | undefined {
  if (facts.exception === undefined) return undefined;
  const { isIgnored, floorBytes, capBytes, skippedDays, reason, cluster } = facts.exception;
  const suspended = capOf(facts) === undefined ? ' (not applied after an OOM kill)' : '';
  const parts = [
    isIgnored && 'ignored',
    floorBytes && `floor of ${formatMebibytes(floorBytes)}`,
    capBytes && `cap of ${formatMebibytes(capBytes)}${suspended}`,
    skippedDays && `skips ${enumerate(skippedDays)}`,
  ];
  return `${parts.filter(Boolean).join(', ')}${cluster ? ` in the cluster ${cluster}` : ''}: ${reason}`;
}

export function unusedExceptionText(name: string): string {
  return `The exception for ${name} applies to no workload. Correct or remove it in review.exception.`;
}
