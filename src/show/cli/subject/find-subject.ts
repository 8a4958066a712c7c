/** `evictrank NAME` first reads the present, to find out whether the name is a node, a running pod or workload, or gone. */

import { UsageError } from '../../../base/foundation/errors.ts';
import { findNamed } from '../../../explain/advice/names/named-subject.ts';
import { readWorkloadName } from '../../../rank/cluster/names/workload-name.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { sourceAfter, type Topic } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import type { SourceOptions } from '../options/source-options.ts';
import { loadOwnPrometheus } from '../pods/load-pods.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { prefersPrometheus } from '../reading/first-answer.ts';
import { type CommandNeeds, type LoadedSource, load } from '../reading/load-source.ts';
import type { OutputOptions } from '../terminal/output.ts';
import { needsWeek, nodesOf } from './named-pods.ts';

export interface NameOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly verbose?: true;
}

interface NameQuestion {
  readonly name: string;
  readonly given: NameOptions;
  /** If the name resembles a command, this error says so. It replaces any other reason why the name is not found. */
  readonly misspelled: UsageError | undefined;
}

interface Found {
  readonly given: NameOptions;
  /** The current state of the cluster, and a source that reuses it instead of reading it again. */
  readonly reading: LoadedSource;
}

/** Nothing of this name runs on a node. It may be Pending, have no pod now, have ended, or be unknown. */
export interface GoneSubject extends Found {
  readonly type: 'gone';
  readonly name: string;
  /** The error to throw if no record has the name. */
  readonly unknown: UsageError;
  readonly isMisspelled: boolean;
  /** True if the running cluster's Prometheus is tried first, and the cluster alone answers if that fails. */
  readonly triesPrometheus: boolean;
}

export type Subject =
  | (Found & { readonly type: 'node'; readonly name: string })
  /** The path is `namespace/name` of a pod, or `namespace/Kind/name` of a workload. */
  | (Found & { readonly type: 'pod'; readonly path: string })
  | GoneSubject;

/** @throws UsageError if the name is ambiguous. */
export async function findSubject(question: NameQuestion, context: CommandContext): Promise<Subject> {
  const { name, given, misspelled } = question;
  const source = chooseSource(given, context);
  const prefers = source.kind === 'live' && misspelled === undefined && prefersPrometheus(given);
  const needs = { ...needsOf(question), prefersPrometheus: prefers };
  const loaded = await load(source, context, needs).catch((error: unknown) => {
    throw misspelled ?? error;
  });
  const reading = { source: sourceAfter(source, loaded), loaded };
  const named = findNamed(loaded.snapshot, name, given.namespace);
  if (named.type === 'node') return { ...named, given, reading: await withNodeTrends(reading, context) };
  if (named.type === 'pod') {
    const withWeek =
      includesAdvice(given) && !prefers ? await findInOwnPrometheus(named.path, reading, context) : undefined;
    return { ...named, given, reading: withWeek ?? reading };
  }
  const unknown =
    misspelled ??
    new UsageError(`no node, pod or running workload is named ${name}`, { remedy: named.remedy });
  const triesPrometheus = prefers && loaded.fallback === undefined;
  const isMisspelled = misspelled !== undefined;
  return { type: 'gone', name, given, reading, unknown, isMisspelled, triesPrometheus };
}

/**
 * Whether the answer includes advice from the history. Only a table without `--at` does, because the fields of JSON and YAML must
 * not change.
 */
export function includesAdvice({ output, at }: NameOptions): boolean {
  return output === 'table' && at === undefined;
}

/** No pod is of interest yet, so a Prometheus source reads no growth or limits. Each answer reads those of its own nodes. */
function needsOf({ name, given }: NameQuestion): CommandNeeds {
  const { namespace = readWorkloadName(name).namespace } = given;
  function topicOf(present: Snapshot): Topic {
    const subject = findNamed(present, name, given.namespace);
    return subject.type === 'node' ? { node: subject.name } : { isGone: subject.type === 'none' };
  }
  return { scope: { pod: namespace && `${namespace}/` }, isAbout: () => false, topicOf };
}

/** Adds the growth and the limits of all nodes, because a node's screen compares it with the others. */
async function withNodeTrends(reading: LoadedSource, context: CommandContext): Promise<LoadedSource> {
  const { source } = reading;
  return source.kind === 'prometheus' ? { source, loaded: await load(source, context) } : reading;
}

/**
 * A name that resembles a command is first looked up without Prometheus. This reads such a workload again, with its history.
 * Returns undefined for a pod, which keeps the answer of the kubelets.
 */
async function findInOwnPrometheus(
  path: string,
  { source, loaded: { snapshot } }: LoadedSource,
  context: CommandContext,
): Promise<LoadedSource | undefined> {
  if (source.kind !== 'live' || readWorkloadName(path).kind === undefined) return undefined;
  if (!needsWeek(path, snapshot)) return undefined;
  const found = await loadOwnPrometheus(source, context, { isAbout: () => false });
  if (found === undefined || nodesOf(path, found.loaded.snapshot).length === 0) return undefined;
  return { ...found, source: sourceAfter(found.source, found.loaded) };
}
