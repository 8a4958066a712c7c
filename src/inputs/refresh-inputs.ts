/** Collects the inputs of one refresh after another, each at its own pace. */
import type { PrometheusClient, Sample, SharedNames } from '../prometheus/client.ts';
import { together } from '../prometheus/together.ts';
import { mostByName, type Question } from './ask-in-parts.ts';
import { type InputId, inputCatalogue, inputIds } from './catalogue.ts';
import {
  type CollectedInput,
  type CollectedInputs,
  type Collection,
  collectInputs,
  type PodRef,
  selectionOf,
} from './collect.ts';
import { createPodListReader, podListIds } from './pod-list.ts';
import { createRecentChanges } from './recent-changes.ts';
import type { Pace } from './source.ts';
import { forgetMissing, type Stored } from './substitutes.ts';
import { createSurveySchedule } from './survey.ts';

type Rows = CollectedInputs['rows'];

const slowRefreshes = 5;

function idsWith(...paces: readonly Pace[]): InputId[] {
  const others = inputIds.filter((id) => !podListIds.some((one) => one === id));
  return others.filter((id) => paces.includes(inputCatalogue[id].pace));
}

export function createInputCollector(): (question: Question) => Promise<CollectedInputs> {
  const names: SharedNames = new Map();
  const stored: Stored = new Map();
  const readPodList = createPodListReader(names);
  const isSurveyDue = createSurveySchedule();
  const changes = createRecentChanges();
  let kept: Partial<Rows> = {};
  let refreshes = 0;

  return async (question) => {
    const { timeMs } = question;
    const collection = { ...question, stored, names };
    const earlier = isSurveyDue(timeMs) ? {} : kept;
    // If this refresh fails, the next one can't know what has changed.
    kept = {};
    if (Object.keys(earlier).length === 0) forgetMissing(stored);
    const { rows: current } = await collectInputs(idsWith('refresh', 'stored'), collection);
    const { rows: list, added, isWhole } = await readPodList(current.pod_phase, question);
    changes.notePods(added, list.pods.keys, timeMs);
    changes.noteRequests(current.pod_request, timeMs);
    changes.noteNodes(current.node_info, timeMs);
    // Its rows are usage, which changes for as long as they exist.
    const overlap = earlier.pod_usage_overlap;
    if (overlap !== undefined) changes.notePods(overlap.samples, overlap.keys, timeMs);

    const pods = changes.podsAt(timeMs);
    const isDue: Partial<Record<Pace, boolean>> = {
      slow: refreshes % slowRefreshes === 0,
      pod: pods.length > mostByName,
      node: changes.hasNodesAt(timeMs),
    };
    refreshes += 1;
    const isOutdated = (id: InputId): boolean =>
      isWhole || !isTrusted(earlier[id]) || isDue[inputCatalogue[id].pace] === true;
    const updatable = idsWith('pod').flatMap((id) => (isOutdated(id) ? [] : (earlier[id] ?? [])));
    const [whole, updated] = await Promise.all([
      collectInputs(idsWith('slow', 'pod', 'node').filter(isOutdated), collection),
      updatePods(updatable, pods, collection),
    ]);
    kept = { ...earlier, ...whole.rows, ...updated };
    // While the store is being set up or repaired, any source may appear.
    if (!Object.values(current).every(isTrusted)) forgetMissing(stored);
    return { evaluatedAtMs: timeMs, rows: { ...current, ...list, ...kept } };
  };
}

/** An answer that is reported as a problem is asked for again, so that the problem ends with its cause. */
function isTrusted(row: CollectedInput | undefined): boolean {
  if (row === undefined || row.outcome === 'failed' || row.notices.length > 0) return false;
  return row.outcome === 'ok' || inputCatalogue[row.id].whenEmpty !== 'problem';
}

/** Replaces the samples of some pods. Their answers are small, and share a request. */
async function updatePods(
  earlier: readonly CollectedInput[],
  onlyPods: readonly PodRef[],
  collection: Collection,
): Promise<Partial<Rows>> {
  if (onlyPods.length === 0) return {};
  const joined = together(collection.client);
  const client: PrometheusClient = {
    ...joined,
    instant: (query) => joined.instant({ ...query, id: 'changed_pods' }),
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
