/** Collects the inputs of one refresh after another, and reads again only what can have changed. */

import type { SharedNames } from '../../../base/prometheus/client.ts';
import { allExtraInputIds, type InputId, inputCatalogue, inputIds } from '../catalogue/catalogue.ts';
import { maxObjectsByName, type Question } from '../queries/ask-in-parts.ts';
import { forgetMissing, type Stored } from '../queries/substitutes.ts';
import { type CollectedInputs, collectInputs } from './collect.ts';
import { createExtraInputReader } from './extra-inputs.ts';
import { createExtraRunner, type ExtraRunner } from './extra-runner.ts';
import { having, isTrusted, updateKept } from './kept-inputs.ts';
import { createPodListReader, podListIds } from './pod-list.ts';
import { createRecentChanges } from './recent-changes.ts';
import { createTimer } from './schedule.ts';

type Rows = CollectedInputs['rows'];

const otherIds: readonly InputId[] = [...podListIds, ...allExtraInputIds];
const coreIds = inputIds.filter((id) => !otherIds.includes(id));

export function createInputCollector(
  runner: ExtraRunner = createExtraRunner(),
): (question: Question) => Promise<CollectedInputs> {
  const names: SharedNames = new Map();
  const stored: Stored = new Map();
  const readPodList = createPodListReader(names, runner);
  const readExtras = createExtraInputReader(runner);
  const resync = createTimer('resync');
  const estimates = createTimer('estimates');
  const changes = createRecentChanges();
  let kept: Partial<Rows> = {};
  let lasting: Partial<Rows> = {};

  return async (question) => {
    const { timeMs } = question;
    const collection = { ...question, stored, names };
    const isResync = resync.isDue(timeMs);
    if (isResync) resync.succeeded(timeMs);
    const earlier = isResync ? {} : kept;
    // Clear the cache first: if this refresh fails, the next one can't know what has changed, and must read everything.
    kept = {};
    const isFresh = Object.keys(earlier).length === 0;
    if (isFresh) forgetMissing(stored);
    const { rows: current } = await collectInputs(having(coreIds, 'refresh', 'stored'), collection);
    const { rows: list, added, isWhole } = await readPodList(current.pod_phase, question);
    changes.notePods(added, list.pods.keys, timeMs);
    changes.noteRequests(current.pod_request, timeMs);
    changes.noteNodes(current.node_info, timeMs);
    // Keep querying pods with two cgroups, because these rows hold usage, which changes at every refresh.
    const overlap = earlier.pod_usage_overlap;
    if (overlap !== undefined) changes.notePods(overlap.samples, overlap.keys, timeMs);

    const pods = changes.podsAt(timeMs);
    const isDue = {
      estimate: estimates.isDue(timeMs),
      pod: pods.length > maxObjectsByName,
      node: changes.hasNodesAt(timeMs),
    };
    if (isDue.estimate) estimates.succeeded(timeMs);
    const changed = { pods, isDue, isWhole: isWhole || isFresh };
    kept = await updateKept(coreIds, earlier, changed, collection);
    const ofExtras = await readExtras(changed, collection);
    // While the store is being set up or repaired, any source may appear.
    if (!Object.values(current).every(isTrusted)) forgetMissing(stored);
    const rows: Rows = Object.assign({ ...current, ...list, ...kept }, ofExtras);
    const restored = restoreLostRows(lasting, rows);
    for (const id of lastingIds) if (id in restored) delete kept[id];
    lasting = Object.fromEntries(lastingIds.map((id) => [id, restored[id] ?? rows[id]]));
    return { evaluatedAtMs: timeMs, rows: { ...rows, ...restored } };
  };
}

const lastingIds = inputIds.filter((id) => inputCatalogue[id].lastsWithPod);

/**
 * Restores the rows of running pods if an input is suddenly empty, as a store can be for a moment. Otherwise the pods would lose
 * their sidecars, and with them part of their request.
 */
function restoreLostRows(earlier: Partial<Rows>, rows: Rows): Partial<Rows> {
  const emptied = lastingIds.flatMap((id) =>
    rows[id].outcome === 'empty' && earlier[id]?.outcome === 'ok' ? [earlier[id]] : [],
  );
  if (emptied.length === 0) return {};
  const { samples: phases, keys } = rows.pod_phase;
  const living = new Set(phases.flatMap(({ labels }) => labels[keys.uid] ?? []));
  return Object.fromEntries(
    emptied.flatMap((row) => {
      const samples = row.samples.filter(({ labels }) => living.has(labels[keys.uid] ?? ''));
      return samples.length === 0 ? [] : [[row.id, { ...row, samples }]];
    }),
  );
}
