/** Gives workloads their new amounts in a copy of the repository: find the place, change a candidate, render, compare. */
import { candidatesFor } from './candidates.ts';
import type { DownloadedChart } from './charts.ts';
import { renderRepository, type State } from './environments.ts';
import { findPlace, type Goal, type Place, titleOf, type Unplaced } from './find.ts';
import { repositoryLimits } from './limits.ts';
import type { Programs } from './programs.ts';
import { isReached, tryEdits } from './proof.ts';
import { Renderer } from './render.ts';
import { chainsOf } from './source.ts';
import type { OpenedTree, WorkingTree } from './working-tree.ts';
import type { RunningWorkload } from './workload.ts';

export interface Outcome {
  readonly wanted: RunningWorkload;
  /** `present`: the repository already has the amounts. `absent`: it doesn't have the workload. */
  readonly status: 'proven' | 'unproven' | 'present' | 'left' | 'absent';
  readonly files: readonly string[];
  /** Why it is unproven or left. */
  readonly reason: string | undefined;
}

export interface EditedRepository {
  /** With the edits, which are not saved yet. */
  readonly tree: WorkingTree;
  readonly outcomes: readonly Outcome[];
  /** Folders and files that can't be rendered, each with the cause. */
  readonly failures: readonly string[];
}

interface Progress {
  readonly state: State;
  readonly place: Place;
}

/**
 * A workload gets all its changes or none.
 * @param running all workloads of the cluster, because those that stay can share a file with one that changes.
 * @throws RepositoryError
 */
export async function editRepository(
  { tree, scope }: OpenedTree,
  running: readonly RunningWorkload[],
  tools: { readonly programs: Programs; readonly charts: readonly DownloadedChart[] },
): Promise<EditedRepository> {
  const changing = running.filter(({ changes }) => changes.length > 0);
  if (changing.length === 0) return { tree, outcomes: [], failures: [] };
  const renderer = new Renderer(tools.programs, tools.charts);
  let state = await renderRepository(renderer, tree, scope);
  const outcomes: Outcome[] = [];
  for (const wanted of changing) {
    tools.programs.requireTime();
    const place = findPlace(wanted, running, state, scope);
    let result: Progress | Unplaced = 'reason' in place ? place : { state, place };
    for (const goal of 'reason' in place ? [] : place.goals)
      if (!('reason' in result)) result = await reach(goal, result, renderer, scope);
    outcomes.push(outcomeOf(wanted, state, result));
    if ('state' in result) state = result.state;
  }
  const failures = chainsOf(state.roots)
    .filter(([{ failure, objects }]) => failure !== undefined && objects.length === 0)
    .map((chain) => `${titleOf(chain)}, because ${chain[0].failure}`);
  return { tree: state.tree, outcomes, failures: [...new Set(failures)] };
}

async function reach(
  goal: Goal,
  progress: Progress,
  renderer: Renderer,
  scope: string,
): Promise<Progress | Unplaced> {
  const { state, place } = progress;
  if (isReached(place, goal)) return progress;
  let reason: string | undefined;
  const onGenerated = (file: string): void => {
    reason = `${file} is generated: change its source`;
  };
  let attempts = 0;
  for await (const edits of candidatesFor({ renderer, state, scope, place, goal, onGenerated })) {
    const verdict = await tryEdits(renderer, state, { place, goal, edits });
    if ('state' in verdict) return verdict;
    if (verdict.sideEffect !== undefined)
      reason ??= `an edit of ${[...edits.keys()].at(-1)} would also change ${verdict.sideEffect}`;
    if (++attempts === repositoryLimits.attempts) break;
  }
  const { field, container = 'the pod' } = goal.change;
  return {
    reason:
      reason ?? `no editable value of ${titleOf(place.chain)} sets the ${field.slice(0, -1)} of ${container}`,
  };
}

function outcomeOf(wanted: RunningWorkload, before: State, result: Progress | Unplaced): Outcome {
  if ('reason' in result)
    return {
      wanted,
      status: result.isAbsent ? 'absent' : 'left',
      files: [],
      reason: result.isAbsent ? undefined : result.reason,
    };
  const files = [...result.state.tree.edits].flatMap(([file, text]) =>
    before.tree.edits.get(file) === text ? [] : file,
  );
  if (files.length === 0) return { wanted, status: 'present', files, reason: undefined };
  const reason = result.place.chain.map(({ failure, source }) => failure ?? source.doubt).find(Boolean);
  return { wanted, status: reason === undefined ? 'proven' : 'unproven', files, reason };
}
