/** Updates the inputs that are kept between refreshes. */

import type { PrometheusClient, Sample } from '../../../base/prometheus/client.ts';
import { joiningSameQueries } from '../../../base/prometheus/together.ts';
import { type InputId, inputCatalogue } from '../catalogue/catalogue.ts';
import type { Reread } from '../queries/source.ts';
import {
  type CollectedInput,
  type CollectedInputs,
  type Collection,
  collectInputs,
  type PodRef,
  selectionOf,
} from './collect.ts';

type Rows = CollectedInputs['rows'];

export const having = (ids: readonly InputId[], ...kinds: readonly Reread[]): InputId[] =>
  ids.filter((id) => kinds.includes(inputCatalogue[id].reread));

/** What has changed since the last refresh. */
export interface Changes {
  readonly pods: readonly PodRef[];
  readonly isDue: Partial<Record<Reread, boolean>>;
  /** True if all inputs must be read again. */
  readonly isWhole: boolean;
}

interface Update extends Collection {
  /** The id of the query for the pods that have changed. */
  readonly changedId?: string;
}

/** Reads outdated inputs again in full. The other inputs about pods are read only for the pods that have changed. */
export async function updateKept(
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

/** Whether a result may be cached. One that is reported as a problem is queried again, so the problem clears once it is fixed. */
export function isTrusted(row: CollectedInput | undefined): boolean {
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
  const joined = joiningSameQueries(collection.client);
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
