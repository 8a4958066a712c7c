/** Gives workloads their new amounts in a copy of the repository: find the place, change a candidate, render, compare. */

import type { StatedEnvironment } from '../../base/config/environment-settings.ts';
import type { StatedRelease } from '../../base/config/release-settings.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Reached } from './edits/overridden.ts';
import { type Failure, runTrial } from './edits/trials.ts';
import type { Programs } from './files/programs.ts';
import type { OpenedTree, WorkingTree } from './files/working-tree.ts';
import { findDeployers } from './finding/deployers.ts';
import { findPlaces } from './finding/find.ts';
import { isOfBareSidecar } from './finding/matching-values.ts';
import {
  type Deployers,
  isReached,
  type Match,
  objectIn,
  type Places,
  type Target,
  titleOf,
  type Unplaced,
} from './finding/place.ts';
import { type Pointer, pointerSearch } from './finding/pointers.ts';
import type { AmountChange, RunningWorkload } from './finding/workload.ts';
import type { DownloadedChart } from './rendering/charts.ts';
import { byId } from './rendering/compare.ts';
import { renderRepository, type State } from './rendering/environments.ts';
import { Renderer } from './rendering/render.ts';
import { type Chain, chainsOf } from './rendering/source.ts';
import { adviseEnvironments, type EnvironmentAdvice, noAdvice } from './stated-environments.ts';

export interface Outcome {
  readonly wanted: RunningWorkload;
  /** `present`: the repository already has the amounts. `absent`: it doesn't have the workload. */
  readonly status: 'proven' | 'unproven' | 'present' | 'left' | 'absent';
  readonly files: readonly string[];
  /** Why the status is `unproven` or `left`. */
  readonly reason: string | undefined;
  /** The changes of an edited workload that are left to make by hand. */
  readonly leftChanges?: readonly AmountChange[];
  /** True if it is left because nothing says which files its cluster deploys. */
  readonly isUnplaced?: boolean;
  /** For a workload that is left unedited: the lines that probably hold its amount. */
  readonly pointers: readonly Pointer[];
}

export interface EditedRepository {
  /** The tree with the edits, which are not saved yet. */
  readonly tree: WorkingTree;
  readonly outcomes: readonly Outcome[];
  /** Folders and files that can't be rendered, each with the cause. */
  readonly failures: readonly string[];
  readonly advice: EnvironmentAdvice;
}

export interface Tools {
  readonly programs: Programs;
  readonly charts: readonly DownloadedChart[];
  readonly releases: readonly StatedRelease[];
  readonly environments: readonly StatedEnvironment[];
}

/**
 * Gets the workloads that deploy the same files, and returns all workloads with their final changes. Of each group, only one
 * has changes, which are made for all.
 */
type Settle = (groups: readonly Deployers[]) => readonly RunningWorkload[];

interface Progress {
  readonly state: State;
  readonly files: ReadonlyMap<RunningWorkload, readonly string[]>;
  readonly failed: ReadonlyMap<RunningWorkload, Failure>;
}

/**
 * Edits the repository. A workload gets all its changes or none, except that a sidecar's first amount may be left to the user.
 * @param needs all workloads of the clusters, because an unchanged one can share a file with one that changes.
 * @throws RepositoryError
 */
export async function editRepository(
  opened: OpenedTree,
  needs: readonly RunningWorkload[],
  { programs, charts, releases, environments }: Tools,
  settle: Settle = () => needs,
): Promise<EditedRepository> {
  const { tree, scope } = opened;
  if (needs.every(({ changes, isCompared }) => isCompared || changes.length === 0))
    return { tree, outcomes: [], failures: [], advice: noAdvice };
  const renderer = new Renderer(programs, charts);
  const first = await renderRepository(renderer, opened, releases);
  const deployers = findDeployers(needs, first, scope, environments);
  const byKey = new Map([...deployers].map(([{ workload }, one]) => [workloadKeyText(workload), one]));
  const running = settle(
    [...deployers].flatMap(([one, group]) =>
      group.matches.length > 0 && group.sharers[0] === one ? group : [],
    ),
  );
  const found = findPlaces(running, first, scope, ({ workload }) => byKey.get(workloadKeyText(workload)));
  const places = new Map(
    [...found].flatMap(([wanted, place]) => ('found' in place ? [[wanted, place]] : [])),
  );
  const { state, files, failed } = await reachWholly(places, first, renderer, scope);
  const pointersTo = pointerSearch(first, running, scope);
  const outcomes = [...found].map(([wanted, place]): Outcome => {
    programs.requireTime();
    const failure = failed.get(wanted);
    if (failure === undefined && 'found' in place) return success(wanted, place, files.get(wanted) ?? []);
    const { reason, related, isForeign }: Unplaced =
      'found' in place ? { reason: failure?.reason, related: place.found.map(({ chain }) => chain) } : place;
    const pointers = isForeign ? [] : pointersTo(wanted, { related, literals: failure?.literals ?? [] });
    const cause = reason ?? (pointers.length > 0 ? 'no rendering has a workload of this name' : undefined);
    const isUnplaced = isForeign === true && related.length === 0;
    const status = cause === undefined ? 'absent' : 'left';
    return { wanted, status, files: [], reason: cause, pointers, isUnplaced };
  });
  const failures = chainsOf(first.roots)
    .filter(([{ failure, objects }]) => failure !== undefined && objects.length === 0)
    .map((chain) => `${titleOf(chain)}, because ${chain[0].failure}`);
  const advice = adviseEnvironments(deployers, environments, first);
  return { tree: state.tree, outcomes, failures: [...new Set(failures)], advice };
}

function success(all: RunningWorkload, { found }: Places, files: readonly string[]): Outcome {
  const [goals, doubt] = [found.flatMap((one) => one.goals), found.map((one) => one.doubt).find(Boolean)];
  const leftChanges = all.changes.filter(
    (one) => isOfBareSidecar(one, all) && !goals.some(({ change }) => change === one),
  );
  const wanted = { ...all, changes: all.changes.filter((one) => !leftChanges.includes(one)) };
  const made = { wanted, leftChanges, files, pointers: [] };
  if (files.length === 0) return { ...made, status: 'present', reason: undefined };
  return { ...made, status: doubt === undefined ? 'proven' : 'unproven', reason: doubt };
}

/** Like `reach`, but starts over without the workloads that got only some of their changes. */
async function reachWholly(
  places: ReadonlyMap<RunningWorkload, Places>,
  first: State,
  renderer: Renderer,
  scope: string,
): Promise<Progress> {
  const progress = await reach(places, first, renderer, scope);
  const { files, failed } = progress;
  if (![...failed.keys()].some((wanted) => files.has(wanted))) return progress;
  const rest = await reachWholly(
    new Map([...places].filter(([wanted]) => !failed.has(wanted))),
    first,
    renderer,
    scope,
  );
  return { ...rest, failed: new Map([...failed, ...rest.failed]) };
}

/** Runs trials until every amount is set or has failed. Each trial tries the next amount of every workload. */
async function reach(
  places: ReadonlyMap<RunningWorkload, Places>,
  first: State,
  renderer: Renderer,
  scope: string,
): Promise<Progress> {
  const files = new Map<RunningWorkload, readonly string[]>();
  const failed = new Map<RunningWorkload, Failure>();
  const reached: Reached[] = [];
  const all = [...places].flatMap(([wanted, { found }]) => found.map((one) => [wanted, one] as const));
  for (let state = first; ;) {
    const chains = byId(state.roots);
    const targets = new Map<Target, RunningWorkload>();
    for (const [wanted, found] of all) {
      const place = {
        ...found,
        ...moved(found, chains),
        twins: found.twins.map((one) => moved(one, chains)),
      };
      const goal = place.goals.find((one) => !isReached(place.object, one));
      if (goal !== undefined && !failed.has(wanted)) targets.set({ place, goal }, wanted);
    }
    if (targets.size === 0) return { state, files, failed };
    const trial = await runTrial(renderer, state, [...targets.keys()], { first, reached, scope });
    reached.push(...trial.reached.values());
    for (const [target, wanted] of targets) {
      const [edited, failure] = [trial.reached.get(target)?.files, trial.failed.get(target)];
      if (edited !== undefined) files.set(wanted, [...new Set([...(files.get(wanted) ?? []), ...edited])]);
      if (failure !== undefined) failed.set(wanted, failure);
    }
    state = trial.state;
  }
}

/** Finds the chain and object of a match again in a later rendering. */
function moved(match: Match, chains: ReadonlyMap<string, Chain>): Match {
  return { chain: chains.get(match.chain[0].id) ?? match.chain, object: objectIn(chains, match) };
}
