import { UsageError } from '../../../base/foundation/errors.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import type { KillSizing } from '../../../explain/advice/remedies/kill-fix.ts';
import { sizingOfKill } from '../../../explain/incidents/kill-sizing.ts';
import { isEviction, type PodEnd } from '../../../explain/incidents/pod-end.ts';
import { lastingKinds } from '../../../rank/cluster/names/role.ts';
import { podOrWorkloadMatcher, readWorkloadName } from '../../../rank/cluster/names/workload-name.ts';
import { namePrefixOf } from '../../../rank/cluster/workloads/run-family.ts';
import { type FoundEvictions, listEvictions } from '../../../sources/incidents/eviction-list.ts';
import { findNamedEnd, type NamedEnd } from '../../../sources/incidents/named-end.ts';
import type { ExplainedEviction } from '../../../sources/incidents/past-eviction.ts';
import type { EndSearch, NarrowedSearch } from '../../../sources/incidents/records.ts';
import { loadSource } from '../../../sources/load.ts';
import type { Source } from '../../../sources/source.ts';
import { UnusableInputsError } from '../../../sources/unusable-inputs.ts';
import {
  type EvictionList,
  evictionListOf,
  type PastEviction,
  pastEvictionOf,
  sinceOf,
} from '../../answers/incidents/past.ts';
import { clusterField, written } from '../../answers/schema.ts';
import type { CommandContext } from '../options/command-context.ts';
import { historyContext, sourceContext } from '../reading/load-source.ts';
import { noteUnusedHistory } from '../reading/unused-history.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { type Answer, csvText, dataFormats, type OutputOptions, print } from '../terminal/output.ts';
import { screenText } from '../terminal/screen.ts';
import { wrap } from '../terminal/table.ts';
import { endingFormats, endingListFormats } from '../views/endings.ts';
import { evictionListFormats, noEvictionsLine } from '../views/eviction-list.ts';
import { evictionFormats } from '../views/evictions.ts';
import { killsNote, lastKillFormats } from '../views/kills.ts';

export interface EndOptions extends OutputOptions, NarrowedSearch {
  readonly namespace?: string;
  readonly since: string;
  readonly verbose?: true;
}

type SourceWithPast = Exclude<Source, { kind: 'snapshot' }>;

/** @throws UsageError */
export function searchOf(
  wanted: string | undefined,
  given: EndOptions,
  nowMs: number,
): EndSearch & AskedName {
  return { sinceMs: sinceOf(given.since, nowMs), nowMs, ...readSubject(wanted, given.namespace) };
}

/** Prints the last eviction of a pod or workload, or else how it ended. @throws NotFoundError */
export async function explainEnd(
  wanted: string,
  given: EndOptions,
  source: SourceWithPast,
  context: CommandContext,
): Promise<NamedEnd> {
  const { name = wanted, ...search } = searchOf(wanted, given, context.clock());
  const readWeek = (end: PodEnd): Promise<KillSizing> => readSizing(end, source, context);
  const named = await findNamedEnd(
    source,
    { ...search, name, only: given.only, readSizing: readWeek },
    historyContext(context),
  );
  const { end, explained, killed } = named;
  if (killed === undefined && isEviction(end) && end.report !== undefined)
    noteUnusedHistory(source, 'see the node before the eviction', context);
  const other = (): Answer => (explained ? explainedAnswer(explained, context) : endingFormats(end));
  const answer = killed
    ? lastKillFormats(end, { ...killed, period: search, sizing: await readWeek(end) })
    : other();
  print(context.terminal, given.output, answer, given);
  return named;
}

/**
 * Reads the history of the pod's workload, which alone shows whether it leaks or needs more memory. If the current state of the
 * cluster can't be read, the result is empty, and the pod's end is explained without it.
 */
async function readSizing(end: PodEnd, source: SourceWithPast, context: CommandContext): Promise<KillSizing> {
  if (source.kind !== 'prometheus') return {};
  const isAbout = podOrWorkloadMatcher(`${end.namespace}/${end.workload?.name ?? end.name}`);
  // A job usually has no pod now that could lead to its history.
  const { namespace, name, workload = { kind: 'Pod', name } } = end;
  const subject = (workload.kind === 'CronJob' || !lastingKinds.has(workload.kind)) && {
    subject: { prefixes: [{ namespace, prefix: namePrefixOf({ name, workload }) }] },
  };
  try {
    const needs = { needsWindow: true, isAbout, ...subject };
    const { snapshot } = await loadSource(source, sourceContext(context), needs);
    return sizingOfKill(end, snapshot);
  } catch (error) {
    if (error instanceof PrometheusError || error instanceof UnusableInputsError) return {};
    throw error;
  }
}

/** Prints the evictions from a node that is gone. False if it had none. */
export async function listEndsOfNode(
  node: string,
  given: EndOptions,
  source: SourceWithPast,
  context: CommandContext,
): Promise<boolean> {
  const found = await listEvictions(
    source,
    searchOf(undefined, given, context.clock()),
    historyContext(context),
  );
  if (![...(found.history?.evictions ?? []), ...found.onlyReported, ...found.kills].some(isOn(node)))
    return false;
  context.note(`node ${node} is gone`);
  print(
    context.terminal,
    given.output,
    listAnswer(
      found,
      { namespace: given.namespace, node, output: given.output, verbose: given.verbose },
      context,
    ),
    given,
  );
  return true;
}

type EndFilter = Readonly<Record<'namespace' | 'node', string | undefined>>;

export function isOn(node: string | undefined): (end: { readonly node?: string | undefined }) => boolean {
  return (end) => node === undefined || end.node === node;
}

export function listAnswer(
  { history, caveats, ...found }: FoundEvictions,
  {
    output,
    verbose,
    ...place
  }: EndFilter & { readonly output: string; readonly verbose: boolean | undefined },
  { note }: CommandContext,
): Answer {
  const onlyReported = found.onlyReported.filter(isOn(place.node));
  const kills = found.kills.filter(isOn(place.node));
  const list = history && written<EvictionList>(evictionListOf(history, place));
  const all = [...(list?.caveats ?? []), ...caveats];
  const formats = list
    ? evictionListFormats({ ...list, caveats: all }, onlyReported)
    : endingListFormats(onlyReported, all);
  const isEmpty = list?.evictions.length === 0 && list.unattributed.length + onlyReported.length === 0;
  if (isEmpty && output === 'table' && !verbose) {
    caveats.forEach(note);
    const line = noEvictionsLine(kills.length, list.caveats.length > 0);
    return { table: (layout) => screenText(wrap(line, layout)) };
  }
  sentences(...all, killsNote(kills)).forEach(note);
  return formats;
}

function explainedAnswer(explained: ExplainedEviction, { note }: CommandContext): Answer {
  const answer = written<PastEviction>(pastEvictionOf(explained));
  answer.caveats.forEach(note);
  const cluster = clusterField(explained.eviction.cluster);
  return withClusterHead(explained.eviction.cluster, {
    ...evictionFormats(answer),
    ...dataFormats(answer),
    csv: () =>
      csvText(
        ['at', 'nodeBytes', 'podsBytes', 'outsideBytes', 'cacheBytes', ...Object.keys(cluster)],
        answer.memory.points.map((point) => ({ ...point, ...cluster })),
      ),
  });
}

interface AskedName {
  readonly namespace: string | undefined;
  /** The name of a pod, or that of a workload with or without its kind. */
  readonly name: string | undefined;
}

/** @throws UsageError if a part of the name is empty. */
function readSubject(wanted: string | undefined, chosenNamespace: string | undefined): AskedName {
  if (wanted === undefined) return { namespace: chosenNamespace, name: undefined };
  const { namespace = chosenNamespace, kind, name } = readWorkloadName(wanted);
  if (kind !== undefined) return { namespace, name: `${kind}/${name}` };
  if (namespace === '' || name === '')
    throw new UsageError(`"${wanted}" must be written NAME or NAMESPACE/NAME`);
  return { namespace, name };
}
