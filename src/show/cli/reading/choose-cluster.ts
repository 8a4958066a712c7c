/**
 * Before a command reads a Prometheus by its URL, it finds the clusters in it. Several clusters are told apart by their label.
 * `--cluster NAME` chooses one, and so does a name that starts with its cluster, as tables and alerts print it. Both also
 * work for a snapshot. With the running cluster, such a name chooses the kubeconfig's context of that name.
 */

import type { Command } from 'commander';
import { describeError, UsageError } from '../../../base/foundation/errors.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { contextNames } from '../../../base/kubernetes/kubectl-classes.ts';
import { isCanceled, PrometheusError } from '../../../base/prometheus/failures.ts';
import { clusterNames } from '../../../rank/cluster/names/names.ts';
import { isKindName } from '../../../rank/cluster/names/workload-name.ts';
import {
  askCurrentClusters,
  askStoreClusters,
  type CurrentClusters,
  noClusters,
  type StoreClusters,
  separatingLabel,
  withNewestNames,
  withoutPast,
} from '../../../rank/inputs/audit/store-clusters.ts';
import type { Question } from '../../../rank/inputs/queries/ask-in-parts.ts';
import type { LabelValues } from '../../../rank/inputs/refresh/audit-answers.ts';
import { loadSnapshot } from '../../../sources/load.ts';
import type { CommandContext } from '../options/command-context.ts';
import { isPipe, kubectlFlags } from '../options/repeated-flags.ts';
import { type FoundClusters, fileFlags, type SourceOptions } from '../options/source-options.ts';
import { urlSource } from './choose-source.ts';
import { sourceContext } from './load-source.ts';
import { withBackend } from './prometheus-source.ts';

/** An argument or option that holds names of nodes, pods or workloads. */
interface NameSlot {
  readonly value: string | readonly string[] | undefined;
  readonly isOfNodes: boolean;
  set(value: string | readonly string[]): void;
}

/**
 * Stores the result in the command's options, where `chooseSource` finds it, and removes the cluster from the command's names.
 * @throws UsageError, ConfigError, PrometheusError
 */
export async function chooseCluster(command: Command, context: CommandContext): Promise<void> {
  const given = command.opts<SourceOptions>();
  if (given.snapshot !== undefined) return chooseInSnapshot(given.snapshot, command, context);
  const source = urlSource(given, context.terminal.environment);
  if (source === undefined) return chooseContext(command, context);
  const askedAtMs = context.clock();
  const { current, store, failure, pastFailure } = await withBackend(source, context, (backend) =>
    findClusters({ ...backend, timeMs: askedAtMs }, source.config.windowMs),
  );
  if (pastFailure !== undefined)
    context.note(`a cluster that was renamed lacks its earlier hours, because ${describeError(pastFailure)}`);
  // Without the past, only the label keeps the hours of a cluster that has ended out of this one.
  const { clusterLabel = pastFailure ? store.label : separatingLabel(store) } = source.config;
  const [, ...others] = current.candidates;
  const values = [...store.names, ...store.renames.keys()].filter(Boolean);
  const candidates = store.label === undefined ? [] : [{ label: store.label, values }, ...others];
  const named = onlyCluster(
    given.cluster,
    takeClusters(
      nameSlots(command),
      candidates.flatMap((one) => one.values),
      clusterLabel !== undefined,
    ),
  );
  if (named !== undefined && failure !== undefined) throw failure;
  const label = named === undefined ? clusterLabel : labelWith(named, candidates);
  const { renames } = label === store.label ? store : noClusters;
  const chosen = named && (renames.get(named) ?? named);
  const times = withNewestNames(current.times, store).filter(
    ({ labels }) => chosen === undefined || labels[label ?? ''] === chosen,
  );
  setClusters(command, { label, chosen, renames, newest: { askedAtMs, times } });
}

interface SearchResult {
  readonly current: CurrentClusters;
  readonly store: StoreClusters;
  readonly failure?: PrometheusError;
  /** It is set if `store` has only the clusters of the present. */
  readonly pastFailure?: PrometheusError;
}

/** If the present can't be read, the command reports that itself, and its audit finds clusters that are mixed. @throws PrometheusError */
async function findClusters(question: Question, windowMs: number): Promise<SearchResult> {
  let current: CurrentClusters;
  try {
    current = await askCurrentClusters(question);
  } catch (error) {
    if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
    return { current: { candidates: [], times: [] }, store: noClusters, failure: error };
  }
  const ofWindow = { ...question, windowMs, current, label: current.candidates[0]?.label };
  try {
    return { current, store: await askStoreClusters(ofWindow) };
  } catch (error) {
    if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
    return { current, store: withoutPast(ofWindow), pastFailure: error };
  }
}

/** @throws UsageError, SnapshotFileError */
async function chooseInSnapshot(file: string, command: Command, context: CommandContext): Promise<void> {
  // The command reads the file again, which a pipe doesn't allow.
  const mayBeNamed = likelyInCluster(command) !== undefined && !isPipe(file);
  const snapshot = mayBeNamed
    ? await loadSnapshot({ kind: 'snapshot', file }, sourceContext(context))
    : undefined;
  const known = clusterNames(snapshot?.nodes.map(({ node }) => node) ?? []);
  const chosen = onlyCluster(
    command.getOptionValue('cluster'),
    takeClusters(nameSlots(command), known, known.length > 1),
  );
  if (chosen !== undefined) setClusters(command, { chosen });
}

function setClusters(command: Command, found: FoundClusters): void {
  command.setOptionValue('clusters', found);
  // The option has done its job, and must not reach kubectl.
  command.setOptionValue('cluster', undefined);
}

/** @throws UsageError */
async function chooseContext(command: Command, { terminal }: CommandContext): Promise<void> {
  const given = command.opts<SourceOptions>();
  if (fileFlags(given).length > 0 || likelyInCluster(command) === undefined) return;
  const kubeconfig = kubectlFlags(given).filter((flag) => flag.startsWith('--kubeconfig='));
  // If kubectl fails, the command reports that itself.
  const contexts = await contextNames(kubeconfig, terminal.environment).catch(() => []);
  const named = takeClusters(nameSlots(command), contexts, false);
  command.setOptionValue('context', onlyCluster(command.getOptionValue('context'), named));
}

/** @throws UsageError */
function onlyCluster(inOption: string | undefined, inNames: readonly string[]): string | undefined {
  const clusters = [...new Set([inOption ?? [], inNames].flat())];
  if (clusters.length < 2) return clusters[0];
  throw new UsageError(`the command names several clusters: ${enumerate(clusters)}`, {
    remedy: 'run it for each of them',
  });
}

/** @throws UsageError */
function labelWith(cluster: string, candidates: readonly LabelValues[]): string {
  const found = candidates.find(({ values }) => values.includes(cluster));
  if (found !== undefined) return found.label;
  const [first] = candidates;
  throw new UsageError(`Prometheus has no cluster named ${cluster}`, {
    remedy: first
      ? `it has ${enumerate(first.values, 10)}`
      : 'set --labels.cluster to the label that names clusters, or use --context for a cluster of the kubeconfig',
  });
}

function nameSlots(command: Command): readonly NameSlot[] {
  const inArguments = command.registeredArguments.flatMap((argument, at): NameSlot[] => {
    if (!/NAME|NODE|WORKLOAD/.test(argument.name())) return [];
    const set: NameSlot['set'] = (value) => {
      command.processedArgs[at] = value;
    };
    return [{ value: command.processedArgs[at], isOfNodes: argument.name() === 'NODE', set }];
  });
  const inOptions = ['node', 'workload'].map(
    (option): NameSlot => ({
      value: command.getOptionValue(option),
      isOfNodes: option === 'node',
      set: (value) => void command.setOptionValue(option, value),
    }),
  );
  return [...inArguments, ...inOptions];
}

/** Removes the cluster from each name that starts with one, and returns those clusters. @throws UsageError */
function takeClusters(
  slots: readonly NameSlot[],
  clusters: readonly string[],
  isFleet: boolean,
): readonly string[] {
  return slots.flatMap(({ value = [], isOfNodes, set }) => {
    const names = [value].flat();
    const found = names.flatMap(
      (name) => clusters.find((cluster) => startsWithCluster(name, cluster, { isOfNodes, isFleet })) ?? [],
    );
    if (found.length === 0) return [];
    if (found.length < names.length)
      throw new UsageError('only some of the names start with a cluster', {
        remedy: 'add it to all of them, or use --cluster',
      });
    const rest = names.map((name, at) => name.slice(`${found[at]}/`.length));
    set(typeof value === 'string' ? rest.join() : rest);
    return found;
  });
}

/**
 * A namespace can have the name of a cluster. So `a/b` is a name in a namespace, and a capital marks `NAMESPACE/Kind/NAME`.
 * Outside a fleet, so does a kind such as `deploy`.
 */
function startsWithCluster(
  name: string,
  cluster: string,
  { isOfNodes, isFleet }: { readonly isOfNodes: boolean; readonly isFleet: boolean },
): boolean {
  if (!name.startsWith(`${cluster}/`)) return false;
  const [, second] = /^([^A-Z/]+)\//.exec(name.slice(cluster.length + 1)) ?? [];
  return isOfNodes || (second !== undefined && (isFleet || !isKindName(second)));
}

/** Returns the first name that seems to start with a cluster, split after it. */
function likelyInCluster(command: Command): readonly [cluster: string, rest: string] | undefined {
  for (const { value = [], isOfNodes } of nameSlots(command)) {
    for (const name of [value].flat()) {
      const [cluster = ''] = name.split('/');
      if (!isNodeKind(cluster) && startsWithCluster(name, cluster, { isOfNodes, isFleet: false }))
        return [cluster, name.slice(cluster.length + 1)];
    }
  }
  return undefined;
}

const isNodeKind = (word: string): boolean => /^nodes?$/.test(word);

/** Explains the failure of a command whose name seems to start with a cluster that its source doesn't know. */
export function clusterHint(command: Command): string | undefined {
  const [cluster, rest] = likelyInCluster(command) ?? [];
  if (cluster === undefined) return undefined;
  const { clusters, snapshot } = command.opts<SourceOptions>();
  if (snapshot !== undefined) return `if ${cluster} is a cluster, use the name ${rest} with --cluster`;
  return clusters === undefined
    ? `if ${cluster} is a cluster, add the --prometheus.url of your fleet, or use the name ${rest} with that cluster's --context`
    : `Prometheus has no cluster named ${cluster}`;
}
