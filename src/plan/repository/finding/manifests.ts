/** Compares one rendered object with a running workload, by name and by amounts. */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { at, textAt } from '../files/data.ts';
import { type Source, unknownRelease, valuesKind } from '../rendering/source.ts';
import { type Match, titleOf, type WantedAmount } from './place.ts';
import { amountPath, effectiveBytes, ownerPath, type RunningWorkload } from './workload.ts';

/** True if the object is not the workload's manifest, but input to an operator or to a chart that is not available. */
export function isIndirect(match: Match, wanted: RunningWorkload): boolean {
  return !isManifestOf(match, wanted);
}

export function isValues({ object }: Match): boolean {
  return at(object, 'kind') === valuesKind;
}

export function isInNamespace({ chain, object }: Match, { workload }: RunningWorkload): boolean {
  const namespace = textAt(object, 'metadata', 'namespace') ?? chain[0].source.namespace;
  return (
    [undefined, unknownRelease.namespace, workload.namespace].includes(namespace) ||
    namespace?.includes('${') === true
  );
}

export function isManifestOf(match: Match, wanted: RunningWorkload): boolean {
  const { object, chain } = match;
  const { workload, containers } = wanted;
  if (at(object, 'kind') !== workload.kind || !isInNamespace(match, wanted)) return false;
  const written = textAt(object, 'metadata', 'name') ?? '';
  const { source } = chain[0];
  if (!isNamedIn(source)(written, workload.name)) return false;
  const owners = containers.map(({ name }) => ownerPath(object, name, isNamedIn(source)));
  // Require an image, because a patch file that no kustomization uses looks like a manifest without one.
  const present = owners.filter(
    (path) => path && (source.type !== 'manifests' || at(object, ...path, 'image')),
  );
  if (written === workload.name) return present.length > 0 || containers.length === 0;
  // The name of the release is a guess, so something else must point to this chart.
  if (source.type !== 'release' || owners.length === 0 || present.length < owners.length) return false;
  const hasRequest = present.some((path) => path && effectiveBytes(object, amountPath(path, 'requests')));
  const hasOwnWords =
    written !== unknownRelease.name || containers.some(({ name }) => name === source.chart.name);
  return workload.name.includes(source.chart.name) || (hasRequest && hasOwnWords);
}

/**
 * Compares a rendered name with a running one. If the release's name is unknown, it matches anything. Charts omit their own name
 * from an object's name if the release's name contains it.
 */
function isNamedIn(source: Source): (written: string, name: string) => boolean {
  return (written, name) => {
    if (source.type !== 'release' || source.name !== undefined) return written === name;
    const [before = '', after] = written.split(unknownRelease.name);
    if (after === undefined || !name.startsWith(before)) return written === name;
    const chartSuffix = `-${source.chart.name}`;
    const isShortened = after.startsWith(chartSuffix) && name.includes(source.chart.name);
    return name.endsWith(isShortened ? after.slice(chartSuffix.length) : after);
  };
}

export function goalsOf({ object, chain }: Match, { changes }: RunningWorkload): WantedAmount[] {
  return changes.flatMap((change) => {
    const owner = ownerPath(object, change.container, isNamedIn(chain[0].source));
    return owner === undefined ? [] : { change, path: amountPath(owner, change.field) };
  });
}

/**
 * True if the manifest has the running amounts, or already the new ones.
 * @param mayBeDefaulted a missing amount fits any, because a LimitRange can set it.
 */
export function hasAmounts(match: Match, wanted: RunningWorkload, mayBeDefaulted: boolean): boolean {
  return goalsOf(match, wanted).length === wanted.changes.length && !driftOf(match, wanted, mayBeDefaulted);
}

function driftOf(match: Match, wanted: RunningWorkload, mayBeDefaulted: boolean): string | undefined {
  const { object, chain } = match;
  const amounts = wanted.containers.flatMap(({ name, requestBytes, limitBytes }) => [
    { container: name, field: 'requests' as const, fromBytes: requestBytes },
    { container: name, field: 'limits' as const, fromBytes: limitBytes },
  ]);
  for (const { container, field, fromBytes } of [...wanted.changes, ...amounts]) {
    const change = wanted.changes.find((one) => one.container === container && one.field === field);
    const owner = ownerPath(object, container, isNamedIn(chain[0].source));
    if (owner === undefined && change !== undefined) return `no container ${container}`;
    if (owner === undefined) continue;
    const path = amountPath(owner, field);
    const bytes = effectiveBytes(object, path);
    const isWritten = bytes !== undefined || (at(object, ...path) ?? undefined) !== undefined;
    if (
      isWritten
        ? bytes !== undefined && [fromBytes ?? 0, change?.toBytes].includes(bytes)
        : mayBeDefaulted || !fromBytes
    )
      continue;
    const written = bytes === undefined ? (isWritten ? 'a variable' : 'none') : formatMebibytes(bytes);
    const now = fromBytes === undefined ? 'none' : formatMebibytes(fromBytes);
    return `${written} as the ${field.slice(0, -1)} of ${container ?? 'the pod'}, but the cluster has ${now}`;
  }
  return undefined;
}

export function driftText(candidates: readonly Match[], wanted: RunningWorkload): string {
  const texts = candidates.map((one) => `${titleOf(one.chain)} has ${driftOf(one, wanted, false)}`);
  return texts.slice(0, 3).join('; ');
}
