/** Lists the rendered objects whose names fit a running workload. */

import { at, textAt } from '../files/data.ts';
import { type Chain, valuesKind } from '../rendering/source.ts';
import { isInNamespace, isManifestOf, isValues } from './manifests.ts';
import {
  hasAnAmountOf,
  hasComponent,
  isOperated,
  releaseNameLength,
  resourceNameLength,
} from './matching-values.ts';
import type { Match } from './place.ts';
import type { RunningWorkload } from './workload.ts';

/** The renderings that a search covers, with a lookup of the objects that may be a workload's source. */
export interface Area {
  readonly chains: readonly Chain[];
  readonly matchesOf: (wanted: RunningWorkload) => readonly Match[];
}

export function areaOf(chains: readonly Chain[]): Area {
  const all = chains.flatMap((chain) => chain[0].objects.map((object) => ({ chain, object })));
  const byKind = Map.groupBy(all, ({ object }) => textAt(object, 'kind') ?? '');
  const operated = all.filter(({ object }) => isOperated(object));
  const known = new Map<RunningWorkload, readonly Match[]>();

  /** Returns the workload's manifests, and the custom resources or releases without a chart whose names fit the workload best. */
  const search = (wanted: RunningWorkload): readonly Match[] => {
    const { kind, name } = wanted.workload;
    const manifests = (byKind.get(kind) ?? []).filter((one) => isManifestOf(one, wanted));
    if (manifests.some(({ chain: [{ source }] }) => source.type !== 'release' && !source.isGuess))
      return manifests;
    const lengthOf = ({ chain: [{ source }], object }: Match): number => {
      if (at(object, 'kind') !== valuesKind && textAt(object, 'apiVersion')?.includes('.'))
        return resourceNameLength(object, name);
      return source.type === 'release' ? releaseNameLength(source, object, name) : 0;
    };
    const resources =
      manifests.length > 0 ? [] : operated.filter(({ object }) => hasAnAmountOf(object, wanted));
    const others = [...(byKind.get(valuesKind) ?? []), ...resources].filter(
      (one) =>
        isInNamespace(one, wanted) &&
        lengthOf(one) > 0 &&
        !manifests.some(({ chain }) => chain === one.chain),
    );
    const longest = Math.max(...[...others, ...manifests].map(lengthOf));
    const best = others.filter((one) => lengthOf(one) === longest);
    // If one rendering has both, the resource with the running amount is the source, and the values are those of a dependency.
    const isOutdone = (one: Match): boolean =>
      isValues(one) &&
      best.some(
        (other) =>
          other.chain === one.chain &&
          !isValues(other) &&
          (textAt(other.object, 'kind') === kind || !hasAnAmountOf(one.object, wanted)),
      );
    const named = [...manifests, ...best.filter((one) => !isOutdone(one))];
    if (named.some((one) => !isValues(one) || longest === name.length || hasComponent(one, wanted)))
      return named;
    // Umbrella charts name workloads after their components, and operators put a word in front.
    const keyed = (byKind.get(valuesKind) ?? []).filter((one) => hasComponent(one, wanted));
    const withAmount = keyed.filter(({ object }) => hasAnAmountOf(object, wanted));
    return [withAmount, named, keyed].find(({ length }) => length > 0) ?? [];
  };
  return { chains, matchesOf: (wanted) => known.getOrInsertComputed(wanted, () => search(wanted)) };
}
