/** The list of what was read and what is unchecked, as `check`, the status and a review's JSON show it. */

import { compareText } from '../../../base/foundation/text.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { type FactId, factCatalogue, factIds, type Unchecked } from './catalogue.ts';

/** Only an unchecked fact has the optional fields. */
export interface FactRow {
  readonly id: FactId;
  readonly name: string;
  readonly state: 'read' | 'unchecked';
  /** It is absent if the fact is unchecked everywhere. */
  readonly clusters?: string[] | undefined;
  readonly reason?: string | undefined;
  readonly effect?: string | undefined;
  readonly step?: string | undefined;
  /** True if a command can also take the fact from the Kubernetes API. */
  readonly isInApi?: boolean | undefined;
}

export function factRows(unchecked: readonly Unchecked[]): FactRow[] {
  return factIds.flatMap((id): FactRow | [] => {
    const { name, cost, step, isInApi = false, isOfReview } = factCatalogue[id];
    const own = unchecked.filter(({ fact }) => fact === id);
    const [first] = own;
    if (first === undefined) return isOfReview ? [] : { id, name, state: 'read' };
    const clusters = own.flatMap(({ cluster }) => cluster ?? []).sort(compareText);
    return {
      id,
      name,
      state: 'unchecked',
      ...(clusters.length === own.length && { clusters }),
      reason: first.reason,
      effect: first.effect ?? cost,
      step: first.step ?? step ?? keepStep(first, unchecked),
      isInApi: isInApi && first.step === undefined && !first.needsSeries,
    };
  });
}

/** A cluster without such objects has no series to keep, so the step adds their sign, and all else that the sign stands for. */
function keepStep(own: Unchecked, all: readonly Unchecked[]): string {
  const signsOf = ({ fact, metrics }: Unchecked): string[] =>
    factCatalogue[fact].needs.flatMap(({ metric, shownBy = [] }) =>
      metrics?.includes(metric) ? shownBy : [],
    );
  const signs = signsOf(own);
  const alike = all.filter((other) => other === own || signsOf(other).some((sign) => signs.includes(sign)));
  const kept = new Set([...alike.flatMap(({ metrics = [] }) => metrics), ...signs]);
  return `keep ${enumerate([...kept], Infinity)}`;
}

export const placeOf = ({ clusters }: FactRow): string => (clusters ? ` in ${enumerate(clusters, 3)}` : '');

/** Follows the list, in place of a second step for each of these facts. */
export function apiHint(rows: readonly FactRow[]): string | undefined {
  const listed = rows.filter(({ isInApi }) => isInApi);
  if (listed.length === 0) return undefined;
  // The API has one cluster, so a command about several doesn't read it.
  const flags = `${listed.some(({ clusters }) => clusters) ? '--cluster and ' : ''}--kubernetes.pod-specs`;
  const names = listed.map(({ name }) => name);
  return `With ${flags}, a command reads ${enumerate(names, 3)} from the cluster instead.`;
}

/** One text for each reason, with its effect and its step. */
export function uncheckedTexts(unchecked: readonly Unchecked[]): string[] {
  return [...Map.groupBy(unchecked, ({ reason }) => reason).values()]
    .flatMap(factRows)
    .flatMap((row) =>
      row.state === 'read' ? [] : `${row.reason}${placeOf(row)}. ${row.effect} To fix this, ${row.step}.`,
    );
}

/** For a list of kills, whose reader needs to know what it may lack. */
export function periodCaveats(unchecked: readonly Unchecked[]): string[] {
  return factRows(unchecked).flatMap((row) => {
    if (row.state === 'read') return [];
    if (row.id === 'history') return `${row.reason}.`;
    return `${row.reason}${placeOf(row)}, so OOM kills can be missed. To see them, ${row.step}.`;
  });
}
