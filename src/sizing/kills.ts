/** What the OOM kills of a workload say about its need. */

import type { KillStep } from '../inputs/history/kill-series.ts';
import { type KillEvidence, type KillProof, killCause, killProof } from '../kubelet/kill-cause.ts';
import { lastKills } from '../ledger/kills.ts';
import type { Template } from '../ledger/ledger.ts';
import { NEAR_LIMIT_RATIO } from './gate.ts';
import type { KilledContainer, PastFacts } from './history.ts';
import type { CountedTemplate } from './todays-containers.ts';

/** A template with its kills since the last fix, oldest first. */
export interface KilledTemplate extends CountedTemplate {
  readonly kills: readonly KillStep[];
}

export interface KillFacts {
  readonly facts: Pick<PastFacts, 'killedAtLimitBytes' | 'isLimitRaised' | 'areKillsFixed' | 'killProof'>;
  readonly containers: readonly KilledContainer[];
}

interface JudgedKill {
  /** Today's name. */
  readonly name: string;
  /** Undefined if it had none, or the node caused the kill. */
  readonly limitBytes: number | undefined;
  readonly proof: KillProof;
}

/** The proof of a workload is the first of these that one of its containers has. Those of the node come last. */
const proofOrder: readonly KillProof[] = [
  'near_limit',
  'limit_reached',
  'both',
  'steady',
  'nothing',
  'node_report',
  'limit_not_reached',
  'limit_above_node',
  'no_limit',
];

/** For a workload that was killed in the window. */
export function judgeKills(
  killed: readonly KilledTemplate[],
  current: readonly Template[],
  evidenceOf: (kill: KillStep) => KillEvidence | undefined,
): KillFacts {
  const judged = killed.flatMap((one) =>
    lastKills(one.kills).flatMap((kill) => judgeKill(kill, one, evidenceOf(kill) ?? {}) ?? []),
  );
  const limits = new Map<string, number>();
  for (const { name, limitBytes } of judged)
    if (limitBytes !== undefined) limits.set(name, Math.max(limitBytes, limits.get(name) ?? 0));
  const today = current.flatMap(({ spec }) => spec.containers);
  const containers = [...limits].map(([name, limitBytes]): KilledContainer => {
    const own = today.filter((one) => one.name === name);
    const isLimitRaised = own.length > 0 && own.every((one) => (one.limitBytes ?? Infinity) > limitBytes);
    return { name, limitBytes, isLimitRaised };
  });
  const hasLimits = containers.length > 0;
  return {
    containers,
    facts: {
      killedAtLimitBytes: hasLimits ? containers.reduce((sum, one) => sum + one.limitBytes, 0) : undefined,
      isLimitRaised: hasLimits ? containers.every((one) => one.isLimitRaised) : undefined,
      areKillsFixed: judged.length === 0 || undefined,
      killProof: proofOrder.find((proof) => judged.some((one) => one.proof === proof)),
    },
  };
}

/** Undefined for a container that no patch changes: a plain init container, or one that was removed. */
function judgeKill(
  last: KillStep,
  { template, changes, kills }: KilledTemplate,
  evidence: KillEvidence,
): JudgedKill | undefined {
  const spec = template.spec.containers.find((one) => one.name === last.container);
  const name = changes.todaysName(last.container);
  if (name === undefined || spec?.kind === 'init') return undefined;
  // A report of the node explains one kill, and not the ones before.
  const isOnlyKill = kills.every((one) => one.container !== last.container || one.atMs === last.atMs);
  const known = { ...evidence, isNodeOomReported: isOnlyKill && evidence.isNodeOomReported };
  // The evidence has the limit of that minute, and the template the highest of that hour.
  const limitBytes = known.limitBytes ?? spec?.limitBytes;
  const cause = killCause(known);
  const { usedBytes = Infinity } = known;
  // A full node hits containers over their request first. Repeated kills point to spikes of its own.
  const isLikelyNode =
    isOnlyKill && usedBytes > (spec?.requestBytes ?? 0) && usedBytes < NEAR_LIMIT_RATIO * (limitBytes ?? 0);
  const isNeed = cause === 'limit' || (cause === 'unknown' && !isLikelyNode);
  return { name, limitBytes: isNeed ? limitBytes : undefined, proof: killProof(known) };
}
