/** In a fleet, the search for a workload's source sees only the renderings of its own cluster. */
import { type Deployers, filesKeyOf, type Match, titleOf, type Unplaced } from './place.ts';
import type { RunningWorkload } from './workload.ts';

function isSameMatch(a: Match, b: Match): boolean {
  return a.chain[0] === b.chain[0] && a.object === b.object;
}

/** The same files as they are declared for the other clusters that share them. There are none if an unknown cluster does too. */
export function copiesOf(match: Match, deployers: Deployers | undefined): readonly Match[] {
  if (deployers === undefined) return [];
  const all = deployers.matches.filter((one) => filesKeyOf(one) === filesKeyOf(match));
  return all.length > deployers.sharers.length ? [] : all.filter((one) => !isSameMatch(one, match));
}

/** Leaves out the renderings of other clusters, and all but the first copy of a shared one. */
export function ownMatches(matches: readonly Match[], deployers: Deployers | undefined): readonly Match[] {
  if (deployers === undefined) return matches;
  const own = matches.filter((match) => deployers.matches.some((one) => isSameMatch(one, match)));
  return own.filter(
    (match, index) =>
      !copiesOf(match, deployers).some((copy) => own.slice(0, index).some((one) => isSameMatch(one, copy))),
  );
}

/** Explains why a workload is not edited although the chosen folder has it. */
export function foreignPlace(
  [foreign]: readonly Match[],
  { workload }: RunningWorkload,
  deployers: Deployers | undefined,
): Unplaced | undefined {
  if (foreign === undefined || deployers === undefined) return undefined;
  const related = deployers.matches.map(({ chain }) => chain);
  const reason = related[0]
    ? `${titleOf(foreign.chain)} is for another cluster, and ${workload.cluster} deploys ${titleOf(related[0])}: pass that to --write`
    : `nothing says which files ${workload.cluster} deploys: set review.environment`;
  return { reason, related, isForeign: true };
}
