import type { Command } from 'commander';
import { sentences } from '../../advice/wording.ts';
import { type KillList, killListOf } from '../../answers/kills.ts';
import {
  type EvictionList,
  evictionListOf,
  type PastEviction,
  pastEvictionOf,
  sinceOf,
} from '../../answers/past.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { readWorkloadName } from '../../cluster/workload-name.ts';
import { UsageError } from '../../foundation/errors.ts';
import { isEviction } from '../../history/pod-end.ts';
import { type FoundEvictions, listEvictions } from '../../sources/history/eviction-list.ts';
import { listKills } from '../../sources/history/kill-list.ts';
import { findNamedEnd } from '../../sources/history/named-end.ts';
import type { ExplainedEviction } from '../../sources/history/past-eviction.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { suggestNamespace } from '../known-namespace.ts';
import { historyContext } from '../load-source.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import {
  type Answer,
  csvText,
  dataFormats,
  type OutputOptions,
  outputOption,
  print,
} from '../terminal/output.ts';
import { noteUnusedHistory } from '../unused-history.ts';
import { endingFormats, endingListFormats } from '../views/endings.ts';
import { evictionListFormats } from '../views/eviction-list.ts';
import { evictionFormats } from '../views/evictions.ts';
import { killListFormats, killsNote, lastKillFormats } from '../views/kills.ts';

interface EvictionsOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly node?: string;
  readonly since: string;
  readonly kills?: true;
}

/** `evictrank evictions`: which pods were evicted, and why one of them was. */
export function define(command: Command, context: CommandContext): void {
  const { terminal } = context;
  command
    .argument(
      '[NAME]',
      'explain the eviction of this pod, as NAME or NAMESPACE/NAME, or the last one of a workload such as deploy/api',
    )
    .option('-n, --namespace <NAME>', 'only pods in this namespace')
    .option('--node <NAME>', 'list only what happened on this node')
    .option('--since <DURATION>', 'how far back, at most 31d; default: 7d', '7d')
    .option('--kills', 'list OOM kills and their causes instead of evictions')
    .addOption(outputOption('csv', 'markdown'));
  addSourceOptions(command);
  addExamples(command, [
    'evictrank evictions -n shop',
    'evictrank evictions --kills -n shop',
    'evictrank evictions --since 12h --prometheus.url=http://localhost:9090',
    'evictrank evictions shop/api-7d9f --output markdown --prometheus.url=http://localhost:9090 > postmortem.md',
  ]);
  command.action(async (wanted: string | undefined, given: EvictionsOptions) => {
    const source = chooseSource(given, context, { needsUsage: false });
    if (source.kind === 'snapshot') {
      throw new UsageError('a snapshot has no evictions', {
        remedy: 'use the running cluster, --pods with --events, or --prometheus.url',
      });
    }
    const nowMs = context.clock();
    const sinceMs = sinceOf(given.since, nowMs);
    const { namespace, name } = readSubject(wanted, given.namespace);
    const search = { namespace, sinceMs, nowMs };
    const { node } = given;
    if (node !== undefined && name !== undefined && !given.kills) {
      throw new UsageError('--node filters the list, and does not work with a name', {
        remedy: 'leave out one of them',
      });
    }
    if (given.kills) {
      const { kills, caveats } = await listKills(source, { ...search, name }, historyContext(context));
      const list = written<KillList>(killListOf(kills.filter(isOn(node)), caveats));
      list.caveats.forEach(context.note);
      await suggestNamespace(namespace, kills, source, context);
      print(terminal, given.output, killListFormats(list));
      return;
    }
    if (name === undefined) {
      const found = await listEvictions(source, search, historyContext(context));
      await suggestNamespace(namespace, found.seen, source, context);
      print(terminal, given.output, listAnswer(found, { namespace, node }, context));
      return;
    }
    const named = await findNamedEnd(source, { ...search, name }, historyContext(context));
    const { end, explained, killed } = named;
    if (killed !== undefined) {
      print(terminal, given.output, lastKillFormats(end, killed));
      if (named.isOnlyKilled) context.markFailed();
      return;
    }
    if (isEviction(end) && end.report !== undefined)
      noteUnusedHistory(source, 'see the node before the eviction', context);
    print(terminal, given.output, explained ? explainedAnswer(explained, context) : endingFormats(end));
  });
}

type Place = Readonly<Record<'namespace' | 'node', string | undefined>>;

function isOn(node: string | undefined): (end: { readonly node?: string | undefined }) => boolean {
  return (end) => node === undefined || end.node === node;
}

function listAnswer(
  { history, caveats, ...found }: FoundEvictions,
  place: Place,
  { note }: CommandContext,
): Answer {
  const onlyReported = found.onlyReported.filter(isOn(place.node));
  const kills = found.kills.filter(isOn(place.node));
  const list = history && written<EvictionList>(evictionListOf(history, place));
  const all = [...(list?.caveats ?? []), ...caveats];
  sentences(...all, killsNote(kills)).forEach(note);
  return list
    ? evictionListFormats({ ...list, caveats: all }, onlyReported)
    : endingListFormats(onlyReported, all);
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

interface Subject {
  readonly namespace: string | undefined;
  /** Of a pod, or of a workload with or without its kind. */
  readonly name: string | undefined;
}

/** @throws UsageError if a part of the name is empty. */
function readSubject(wanted: string | undefined, chosenNamespace: string | undefined): Subject {
  if (wanted === undefined) return { namespace: chosenNamespace, name: undefined };
  const { namespace = chosenNamespace, kind, name } = readWorkloadName(wanted);
  if (kind !== undefined) return { namespace, name: `${kind}/${name}` };
  if (namespace === '' || name === '')
    throw new UsageError(`"${wanted}" must be written NAME or NAMESPACE/NAME`);
  return { namespace, name };
}
