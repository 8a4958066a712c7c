/** Collects the inputs of one refresh after another, and reads again only what can have changed. */

import type { PrometheusClient, Sample, SharedNames } from '../../prometheus/client.ts';
import { together } from '../../prometheus/together.ts';
import {
  allExtraInputIds,
  extraInputIds,
  type InputId,
  inputCatalogue,
  inputIds,
} from '../catalogue/catalogue.ts';
import { mostByName, type Question } from '../queries/ask-in-parts.ts';
import type { Reread } from '../queries/source.ts';
import { forgetMissing, type Stored } from '../queries/substitutes.ts';
import {
  type CollectedInput,
  type CollectedInputs,
  type Collection,
  collectInputs,
  type PodRef,
  selectionOf,
} from './collect.ts';
import { awaitedExtras, type Extras } from './extras.ts';
import { createOwnerKeeper } from './last-owners.ts';
import { createPodListReader, podListIds } from './pod-list.ts';
import { createRecentChanges } from './recent-changes.ts';
import { createTimer } from './schedule.ts';

type Rows = CollectedInputs['rows'];

const extraNames = Object.keys(extraInputIds) as (keyof typeof extraInputIds)[];
const otherIds: readonly InputId[] = [...podListIds, ...allExtraInputIds];
const coreIds = inputIds.filter((id) => !otherIds.includes(id));

const having = (ids: readonly InputId[], ...kinds: readonly Reread[]): InputId[] =>
  ids.filter((id) => kinds.includes(inputCatalogue[id].reread));

/** What has changed since the last refresh. */
interface Changes {
  readonly pods: readonly PodRef[];
  readonly isDue: Partial<Record<Reread, boolean>>;
  /** True if all must be read again. */
  readonly isWhole: boolean;
}

interface Update extends Collection {
  /** The id of the query for the pods that have changed. */
  readonly changedId?: string;
}

/** Brings the inputs that are kept between refreshes up to date. */
async function updateKept(
  ids: readonly InputId[],
  earlier: Partial<Rows>,
  { pods, isDue, isWhole }: Changes,
  collection: Update,
): Promise<Partial<Rows>> {
  const isOutdated = (id: InputId): boolean =>
    isWhole || !isTrusted(earlier[id]) || isDue[inputCatalogue[id].reread] === true;
  const updatable = having(ids, 'pod').flatMap((id) => (isOutdated(id) ? [] : (earlier[id] ?? [])));
  const [whole, updated] = await Promise.all([
    collectInputs(having(ids, 'estimate', 'pod', 'node').filter(isOutdated), collection),
    updatePods(updatable, pods, collection),
  ]);
  return { ...earlier, ...whole.rows, ...updated };
}

type ExtraInputReader = (extras: Extras, changes: Changes, collection: Collection) => Promise<Partial<Rows>>;

function createExtraInputReader(name: keyof typeof extraInputIds): ExtraInputReader {
  const ids: readonly InputId[] = extraInputIds[name];
  const keepOwners = createOwnerKeeper();
  let refreshes = 0;
  let kept: { readonly rows: Partial<Rows>; readonly refresh: number } | undefined;
  return async (extras, changes, collection) => {
    const refresh = ++refreshes;
    const result = await extras.run(name, collection, async (own, reportGap) => {
      // After a refresh that it missed, it can't know what has changed.
      const earlier = kept?.refresh === refresh - 1 ? kept.rows : {};
      const [current, updated] = await Promise.all([
        collectInputs(having(ids, 'refresh', 'stored'), own),
        updateKept(ids, earlier, changes, { ...own, changedId: `changed_${name}` }),
      ]);
      kept = { rows: updated, refresh };
      const all = { ...current.rows, ...updated };
      for (const { error } of Object.values(all)) if (error !== undefined) reportGap(error);
      return { rows: all, atMs: own.timeMs };
    });
    if (result !== undefined) return keepOwners(result.rows, result.atMs, collection.timeMs);
    return Object.fromEntries(ids.map((id) => [id, unreadInput(id, collection)]));
  };
}

function unreadInput(id: InputId, { scope }: Question): CollectedInput {
  const keys = scope.labels[inputCatalogue[id].sources[0].exporter];
  return {
    id,
    outcome: 'empty',
    isUnread: true,
    source: undefined,
    samples: [],
    keys,
    notices: [],
    error: undefined,
  };
}

/** @param extrasOf returns the extras of the refresh that is under way. */
export function createInputCollector(
  extrasOf: () => Extras = awaitedExtras,
): (question: Question) => Promise<CollectedInputs> {
  const names: SharedNames = new Map();
  const stored: Stored = new Map();
  const readPodList = createPodListReader(names, extrasOf);
  const extraReaders = extraNames.map(createExtraInputReader);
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
      pod: pods.length > mostByName,
      node: changes.hasNodesAt(timeMs),
    };
    if (isDue.estimate) estimates.succeeded(timeMs);
    const changed = { pods, isDue, isWhole: isWhole || isFresh };
    kept = await updateKept(coreIds, earlier, changed, collection);
    const ofExtras = await Promise.all(extraReaders.map((read) => read(extrasOf(), changed, collection)));
    // While the store is being set up or repaired, any source may appear.
    if (!Object.values(current).every(isTrusted)) forgetMissing(stored);
    const rows: Rows = Object.assign({ ...current, ...list, ...kept }, ...ofExtras);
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

/** Whether a result may be cached. One that is reported as a problem is queried again, so the problem clears once it is fixed. */
function isTrusted(row: CollectedInput | undefined): boolean {
  if (row === undefined || row.outcome === 'failed' || row.notices.length > 0) return false;
  return row.outcome === 'ok' || inputCatalogue[row.id].whenEmpty !== 'problem';
}

/** Queries some pods again, and replaces their samples. The responses are small, so the queries share a request. */
async function updatePods(
  earlier: readonly CollectedInput[],
  onlyPods: readonly PodRef[],
  collection: Update,
): Promise<Partial<Rows>> {
  if (onlyPods.length === 0) return {};
  const joined = together(collection.client);
  const client: PrometheusClient = {
    ...joined,
    instant: (query) => joined.instant({ ...query, id: collection.changedId ?? 'changed_pods' }),
  };
  const { rows } = await collectInputs(
    earlier.map(({ id }) => id),
    { ...collection, client, onlyPods },
  );
  const updated = earlier.map((before): CollectedInput => {
    const read = rows[before.id];
    if (read.outcome === 'failed') return read;
    const { label, values } = selectionOf(onlyPods, inputCatalogue[before.id].identity, before.keys);
    const isOther = ({ labels }: Sample): boolean => !values.has(labels[label] ?? '');
    const samples = before.samples.filter(isOther).concat(read.samples);
    return samples.length === read.samples.length ? read : { ...before, samples, notices: read.notices };
  });
  return Object.fromEntries(updated.map((row) => [row.id, row]));
}
