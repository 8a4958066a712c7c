/** Checks the setting `review.environment` against the repository, and proposes entries for the clusters that aren't placed. */
import type { StatedEnvironment } from '../../base/config/environment-settings.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { compareText } from '../../base/foundation/text.ts';
import { hasPart, resemblance } from './files/words.ts';
import { destinationNames, isNameOf, pathNames } from './finding/cluster-names.ts';
import type { Deployers } from './finding/place.ts';
import type { RunningWorkload } from './finding/workload.ts';
import type { State } from './rendering/environments.ts';
import { type Chain, chainsOf, isDefaults } from './rendering/source.ts';

export interface EnvironmentAdvice {
  /** The clusters that need an entry. */
  readonly unplaced: readonly string[];
  /** The user's entries, with the best guess for each of those clusters. */
  readonly proposed: readonly StatedEnvironment[];
  /** The names in the user's entries that no rendering has. */
  readonly unknownNames: readonly string[];
}

export const noAdvice: EnvironmentAdvice = { unplaced: [], proposed: [], unknownNames: [] };

export function adviseEnvironments(
  deployers: ReadonlyMap<RunningWorkload, Deployers>,
  stated: readonly StatedEnvironment[],
  { roots }: State,
): EnvironmentAdvice {
  const names = chainsOf(roots).flatMap((chain) => [...pathNames(chain).flat(), ...destinationNames(chain)]);
  const open = [...deployers].filter(([, { choices }]) => choices.length > 0);
  const byCluster = Map.groupBy(open, ([{ workload }]) => workload.cluster ?? '');
  const unplaced = [...byCluster.keys()].sort(compareText);
  const offersOf = (cluster: string): string[][] =>
    (byCluster.get(cluster) ?? []).map(([running, { choices }]) =>
      tellingNames(
        choices.map(({ chain }) => chain),
        running,
      ),
    );
  const pairs = [
    ...stated.flatMap(({ name, clusters }) => clusters.map((cluster) => ({ name, cluster }))),
    ...unplaced.flatMap((cluster) =>
      likeliest(offersOf(cluster), cluster).map((name) => ({ name, cluster })),
    ),
  ];
  // A cluster whose name resembles nothing gets a name that no other has, if there is one.
  for (const cluster of unplaced.filter((one) => !pairs.some((pair) => pair.cluster === one))) {
    const isTaken = (name: string): boolean =>
      pairs.some((pair) => pair.name === name) ||
      [...deployers.keys()].some(({ workload }) => resemblance(name, workload.cluster ?? '') > 0);
    const [name] = sortBy(offersOf(cluster).flat(), (one) => Number(isTaken(one)));
    if (name !== undefined) pairs.push({ name, cluster });
  }
  return {
    unplaced,
    proposed: [...Map.groupBy(pairs, ({ name }) => name)].map(([name, all]) => ({
      name,
      clusters: [...new Set(all.map(({ cluster }) => cluster))],
    })),
    unknownNames: [...new Set(stated.map(({ name }) => name))].filter((name) => !isNameOf(name, names)),
  };
}

/** The names that tell these renderings apart, innermost first. Of a single rendering, that is its last name. */
function tellingNames(chains: readonly Chain[], { workload }: RunningWorkload): string[] {
  const all = chains
    .filter(([{ source }]) => !isDefaults(source))
    .map((chain) => pathNames(chain).flatMap((names) => names.toReversed()))
    .map((names) => names.filter((name) => !hasPart(workload.name, name) && !/^(ya?ml|json)$/.test(name)));
  const telling = all.flat().filter((name) => !all.every((names) => names.includes(name)));
  return [...new Set(telling.length > 0 ? telling : all.flat())];
}

/** @param offers the names that each of the cluster's workloads could have. Applications may spell one environment differently. */
function likeliest(offers: readonly (readonly string[])[], cluster: string): string[] {
  const best = offers.flat().reduce((most, name) => Math.max(most, resemblance(name, cluster)), 1);
  return [
    ...new Set(offers.flatMap((names) => names.find((one) => resemblance(one, cluster) === best) ?? [])),
  ];
}
