/** What a pool can give up or needs, in words. */

import { count, enumerate, sentences, size } from '../../../base/foundation/words.ts';
import type {
  ClusterCapacity,
  FailureRemedy,
  PoolCapacity,
  SpareLimit,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { deletionText, removalAdvice } from './pool-removal.ts';
import { dayAndTime, listedAsDrained } from './pool-wording.ts';
import { maxNamedNodes } from './removal-steps.ts';

/**
 * Returns undefined if the pool's row in the table says everything. The advice doesn't repeat the evictions or the start of the
 * cluster's history, which are in the cluster's summary.
 */
export function poolAdvice(
  pool: PoolCapacity,
  windowSeconds: number,
  cluster: ClusterCapacity,
): string | undefined {
  if (pool.verdict === 'reserved') return undefined;
  const { sinceMs } = pool;
  const parts = sentences(
    !pool.removal?.nodes.length && failureText(pool, windowSeconds),
    isTooLarge(pool) && 'A smaller node would do, as far as memory goes.',
    ...cordonText(pool),
    ...removalAdvice(pool),
    requestsText(pool),
    pool.fillsFirst === 'devices' && 'Devices fill its nodes before memory does.',
    sinceMs !== undefined &&
      sinceMs !== cluster.sinceMs &&
      `Its history only begins on ${dayAndTime(sinceMs, windowSeconds)}.`,
  );
  return parts.join(' ') || undefined;
}

/**
 * Only a dedicated node or the last node is called too large. Any other single node may be the room that the pods of other pools
 * need after a failure.
 */
function isTooLarge(pool: PoolCapacity): boolean {
  const { isOversized, spareLimit, busiest, peakAccuracy, unknownRequests } = pool;
  const isAlone = spareLimit?.kind === 'dedicated_node' || spareLimit?.kind === 'last_node';
  const isKnown = busiest !== undefined && peakAccuracy !== 'at_least' && unknownRequests === 0;
  return isOversized === true && isAlone && isKnown;
}

function cordonText(pool: PoolCapacity): readonly string[] {
  const { cordonedNodes = 0, spareNodes, removal } = pool;
  const drained = listedAsDrained(pool);
  const [verb, them] = drained.length > 1 ? (['are', 'them'] as const) : (['is', 'it'] as const);
  const others = cordonedNodes - drained.length;
  const areUnneeded = drained.length > 0 && !!spareNodes;
  return sentences(
    drained.length > 0 && `${enumerate(drained, maxNamedNodes)} ${verb} cordoned and drained.`,
    areUnneeded && `Uncordon ${them} if a pod waits.`,
    areUnneeded && removal && deletionText(removal, them),
    others > 0 &&
      `Its ${count(others, drained.length > 0 ? 'other cordoned node' : 'cordoned node')} cannot take pods.`,
  );
}

const fillingResources = {
  cpu: 'CPU fills',
  pods: 'The number of pods fills',
} as const;

/** Says nothing about a pool that survives a failure, before and after the plan. */
function failureText(pool: PoolCapacity, windowSeconds: number): string | undefined {
  const { spareNodes, plannedSpareNodes, spareLimit, nodes, failureRemedy } = pool;
  if (spareNodes === undefined) return uncountedText(pool);
  if (spareNodes === 0 && nodes === 1 && spareLimit?.kind === 'last_node')
    return 'Is a single node, so its pods stop if it fails.';
  // If the plan ends an overload, the text doesn't explain the overload's cause.
  const isSolved = failureRemedy?.kind === 'plan' && spareLimit?.node !== undefined;
  // Another node is advised for what the pool still lacks after the plan, so that is the reason to name.
  const planned = failureRemedy && 'limit' in failureRemedy ? failureRemedy.limit : undefined;
  const limit = planned && planned.kind !== spareLimit?.kind ? planned : spareLimit;
  const effect = isSolved ? `overload ${spareLimit.node}` : limit && effectOf(limit, windowSeconds);
  const even = limit === spareLimit ? '' : ', even after the plan';
  const parts = sentences(
    spareNodes === 0 && `Cannot lose a node${even}${effect ? `: that would ${effect}` : ''}.`,
    spareNodes > 0 && plannedSpareNodes === 0 && 'After the plan, it cannot lose a node.',
    // If only an undecided request keeps the pool from giving up nodes, that decision comes before any remedy.
    failureRemedy && !pool.removal?.undecided && remedyText(failureRemedy),
  );
  return parts.join(' ') || undefined;
}

function uncountedText({
  isAutoscaled,
  spareLimit,
  nodes,
  busiest,
  fillsFirst,
  idleMinimum,
}: PoolCapacity): string | undefined {
  if (spareLimit?.kind === 'dedicated_node') return 'Is one dedicated node, so its pods stop if it fails.';
  if (!isAutoscaled) return undefined;
  if (idleMinimum)
    return `Scales by itself, but never had fewer than ${idleMinimum} nodes, although pods mostly requested less than half of them.`;
  const range =
    busiest && busiest.nodes !== nodes ? `, and had ${count(busiest.nodes, 'node')} at its busiest time` : '';
  return sentences(
    `Scales by itself${range}.`,
    (fillsFirst === 'cpu' || fillsFirst === 'pods') &&
      `${fillingResources[fillsFirst]} its nodes before memory does.`,
  ).join(' ');
}

/** Completes "Losing a node would". */
function effectOf(
  { kind, resource, node, systemBytes, atMs }: SpareLimit,
  windowSeconds: number,
): string | undefined {
  const when = atMs === undefined ? '' : ` on ${dayAndTime(atMs, windowSeconds)}`;
  switch (kind) {
    case 'memory':
      return `leave too little memory for the pods' requests${when}`;
    case 'cpu':
      return `leave too little CPU for the pods' requests${when}`;
    case 'device':
      return `leave too few devices${resource ? ` (${resource})` : ''} for the pods${when}`;
    case 'pods':
      return `exceed the number of pods that the other nodes allow${when}`;
    case 'usage':
      return `leave less memory than the pods used${when}`;
    case 'no_host':
      return 'leave no node that accepts its pods';
    case 'overload':
      return systemBytes === undefined
        ? `overload ${node ?? 'another node'}, which would run out of memory`
        : `overload ${node}, where system services use ${size(systemBytes)}`;
    default:
      return undefined;
  }
}

/**
 * A pool is said to request too much only if the plan frees this share of its requests. Pods that peak at different times leave a
 * pool far below its requests, even if each request is right.
 */
const minFreedShare = 0.1;

function requestsText(pool: PoolCapacity): string | undefined {
  const {
    verdict,
    mostOverRequests: over,
    largestDecrease: lower,
    largestIncrease: raise,
    plannedBytes,
  } = pool;
  const proviso = pool.needsOwnManifests ? ', if its manifest is only for this cluster' : '';
  const lowering =
    lower && `Lowering ${lower.namespace}/${lower.workload} frees ${size(lower.changeBytes)}${proviso}.`;
  if (verdict === 'under_requested') {
    const gapBytes = over ? over.usageBytes - over.requestedBytes : 0;
    const addedBytes = (plannedBytes ?? Number.NaN) - pool.requestedBytes;
    // If the plan closes little of the gap, its raises would only seem to be the remedy.
    const step =
      addedBytes < gapBytes / 2
        ? `The changes to running pods don't close that gap${pool.hasStaticControlPlane ? ', because static pods get no patch' : ''}.`
        : raise && 'The plan raises their requests.';
    return sentences(
      `Pods used ${over ? `up to ${size(gapBytes)} ` : ''}more than they requested.`,
      step,
    ).join(' ');
  }
  if (pool.fillsFirst === 'devices') return undefined;
  const freesMuch = plannedBytes !== undefined && plannedBytes <= (1 - minFreedShare) * pool.requestedBytes;
  if (verdict === 'over_requested' && freesMuch)
    return sentences('Pods request much more than they use.', lowering).join(' ');
  const isBoundByRequests = pool.isAutoscaled
    ? pool.fillsFirst === 'memory'
    : verdict === 'full' && pool.spareLimit?.kind === 'memory';
  return isBoundByRequests ? lowering : undefined;
}

function remedyText(remedy: FailureRemedy): string {
  switch (remedy.kind) {
    case 'plan':
      return 'The recommended changes make that room.';
    case 'repair':
      return 'To survive a failure, reduce what those system services use.';
    case 'lower_requests':
      if (remedy.jobNames)
        return `Before you add a node, lower ${enumerate(remedy.jobNames, 2)}, whose runs may fill the pool at that time.`;
      return remedy.flags.length > 0
        ? `To survive a failure, lower its requests with review ${remedy.flags.join(' and with ')}.`
        : 'To survive a failure, lower the requests that are set elsewhere.';
    case 'decide':
      return `To survive a failure, first decide how much ${enumerate(remedy.names, 2)} should request, because lower requests wait for that.`;
    case 'other_pools':
      return 'Its pods would move to a pool that scales, unless a node selector keeps them here.';
    case 'uncordon':
      return 'To survive a failure, uncordon or add nodes.';
    case 'add_node':
      return 'To survive a failure, add a node.';
    case 'add_nodes':
      return 'To survive a failure, add nodes.';
  }
}
