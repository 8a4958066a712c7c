import type { Command } from 'commander';
import { type Protection, planProtection } from '../../advice/protection.ts';
import {
  type NodesNeeded,
  nodesNeeded,
  type ProtectionPatch,
  protectionPatches,
} from '../../advice/protection-rollout.ts';
import { noFacts, type ReviewFacts } from '../../advice/review/workload-sizing.ts';
import { asUsage, bytesOf } from '../../advice/scenario.ts';
import { enumerate, sentences } from '../../advice/wording.ts';
import { joinKey, podKey } from '../../cluster/keys.ts';
import { type Pod, podFilter } from '../../cluster/pod.ts';
import { UsageError } from '../../foundation/errors.ts';
import { groupBy } from '../../foundation/maps.ts';
import { collectLabeledPods } from '../../inputs/pod-labels.ts';
import { addExamples, type CommandContext, CommandError, requireOneCluster } from '../command-context.ts';
import { load, noteProblems } from '../load-source.ts';
import { withBackend } from '../prometheus-source.ts';
import { loadReview } from '../review/facts.ts';
import { comment, patchYaml } from '../review/patch.ts';
import { nameOf } from '../review/text.ts';
import {
  addSourceOptions,
  chooseSource,
  isOfNow,
  type Source,
  type SourceOptions,
} from '../source-options.ts';
import { dataFormats, findingFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, mebibytes } from '../terminal/table.ts';
import { addSelection, type Selection } from './pods.ts';

interface ProtectOptions extends SourceOptions, OutputOptions, Selection {
  readonly workload?: string;
  readonly selector?: string;
  readonly loss?: string;
}

/** `evictrank protect`: the smallest changes that keep important pods when a node runs short of memory. */
export function define(command: Command, context: CommandContext): void {
  addSelection(command, 'pods')
    .option('--workload <NAME>', 'only pods of this workload, such as api or Deployment/api')
    .option('-l, --selector <LABELS>', 'only pods with these labels, such as app=payments,tier=web')
    .option(
      '--loss <QUANTITY>',
      'memory that any one node loses, such as 4Gi; default: its headroom and 20% of its allocatable memory',
    )
    .addOption(outputOption('markdown', 'patch'));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
First it raises requests to cover the peak. If that is not enough, it chooses a higher priority class that is \
already in use. If neither is enough, it says how much memory other pods must \
free by moving to other nodes. The simulator checks the result.`,
  );
  addExamples(command, [
    'evictrank protect -n payments --prometheus.url=http://localhost:9090',
    'evictrank protect -l app=payments --loss 4Gi',
    'evictrank protect -n payments -o patch > patches.yaml',
  ]);
  command.action(async (given: ProtectOptions) => {
    const { namespace, minPriority, workload, selector, loss } = given;
    if ([namespace, minPriority, workload, selector].every((part) => part === undefined)) {
      throw new UsageError(
        'choose the pods to protect with --namespace, --workload, --selector or --min-priority',
      );
    }
    const labels = readSelector(selector);
    const lossBytes = loss ? asUsage('--loss', () => bytesOf(loss)) : undefined;
    const source = chooseSource(given, context.terminal.environment);
    const { snapshot, facts, labelsOf } = await loadFacts(source, context);
    requireOneCluster(snapshot);
    const hasLabels = await labelFilter(labels, { source, context, labelsOf });
    const isNamed = podFilter({ namespace, workload, minPriority });
    const plan = planProtection(snapshot, (pod) => isNamed(pod) && hasLabels(pod), lossBytes);
    const notes = describe(plan, nodesNeeded(plan, snapshot, facts));
    print(context.terminal, given.output, {
      ...findingFormats({ head: plan.summary, notes, columns, rows: plan.changes }),
      ...dataFormats(plan),
      patch: () => patchesText([plan.summary, ...notes], protectionPatches(plan, snapshot, facts)),
    });
    noteProblems(snapshot, snapshot.nodes, context);
  });
}

/** `app=payments,tier=web`. @throws UsageError */
function readSelector(text = ''): ReadonlyMap<string, string> {
  const parts = text === '' ? [] : text.split(',').map((part) => /^([^=!\s]+)==?([^=\s]*)$/.exec(part));
  if (parts.includes(null)) throw new UsageError(`--selector ${text} must be written KEY=VALUE,KEY=VALUE`);
  return new Map(parts.map((part) => [part?.[1] ?? '', part?.[2] ?? '']));
}

type Labels = Readonly<Record<string, string>>;

/** @throws CommandError if the source has no such labels */
async function labelFilter(
  wanted: ReadonlyMap<string, string>,
  {
    source,
    context,
    labelsOf,
  }: { source: Source; context: CommandContext; labelsOf: ((pod: Pod) => Labels) | undefined },
): Promise<(pod: Pod) => boolean> {
  if (wanted.size === 0) return () => true;
  if (labelsOf) return (pod) => [...wanted].every(([name, value]) => labelsOf(pod)[name] === value);
  const remedy = 'use --namespace, --workload or --min-priority';
  if (source.kind !== 'prometheus') throw new CommandError('a snapshot has no labels of pods', { remedy });
  const { samples, keys } = await withBackend(source.config, context.terminal, async (backend) => ({
    samples: await collectLabeledPods(wanted, { ...backend, timeMs: context.clock() }),
    keys: backend.scope.labels.ksm,
  }));
  if (samples === undefined) {
    const names = [...wanted.keys()].join(',');
    throw new CommandError(`Prometheus has no pods with the labels ${names}`, {
      remedy: `start kube-state-metrics with --metric-labels-allowlist=pods=[${names}], or ${remedy}`,
    });
  }
  const found = new Set(samples.map((sample) => podKey(sample, keys)));
  return ({ cluster, namespace, name }) => found.has(joinKey(cluster, namespace, name));
}

/** A running cluster and files have containers and labels, but not the CPU of nodes. */
async function loadFacts(source: Source, context: CommandContext) {
  if (!isOfNow(source)) return { ...(await loadReview(source, context)), labelsOf: undefined };
  const { snapshot, kubernetes } = await load(source, context);
  const resources = [...(kubernetes?.resources.values() ?? [])].flat();
  const objects = new Map(resources.map(({ pod, object }) => [pod, object]));
  const facts: ReviewFacts = { ...noFacts, specOf: (pod) => objects.get(pod)?.spec };
  return { snapshot, facts, labelsOf: (pod: Pod): Labels => objects.get(pod)?.labels ?? {} };
}

function nodesText({ now, planned }: NodesNeeded): string {
  return now === planned ? `${now}, as before` : `${planned} instead of ${now}`;
}

function describe({ unprotected, notes }: Protection, nodes: NodesNeeded | undefined): readonly string[] {
  return sentences(
    ...[...groupBy(unprotected, ({ reason }) => reason)].map(
      ([reason, pods]) =>
        `Not protected: ${enumerate(pods.map(({ namespace, pod }) => `${namespace}/${pod}`))}. Reason: ${reason}.`,
    ),
    ...notes,
    nodes !== undefined && `Nodes needed: ${nodesText(nodes)}.`,
  );
}

type Change = Protection['changes'][number];

const columns: readonly Column<Change>[] = [
  { title: 'Workload', text: (workload) => nameOf({ workload }) },
  { title: 'Pods', align: 'right', dropOrder: 2, text: ({ replicas }) => String(replicas) },
  { title: 'Request', align: 'right', dropOrder: 3, text: ({ requestBytes }) => mebibytes(requestBytes) },
  {
    title: 'New request',
    align: 'right',
    text: ({ newRequestBytes: bytes }) => (bytes === undefined ? 'same' : mebibytes(bytes)),
  },
  { title: 'New class', text: ({ newPriorityClass }) => newPriorityClass ?? 'same' },
  { title: 'Added', align: 'right', dropOrder: 1, text: ({ addedBytes }) => mebibytes(addedBytes) },
];

/** One document for each workload, with what cannot be patched in comments. */
function patchesText(head: readonly string[], planned: readonly ProtectionPatch[]): string {
  const documents = planned.map(({ change, patch, isByHand }) => {
    const { newRequestBytes } = change;
    const request =
      newRequestBytes === undefined ? '' : `: request ${mebibytes(newRequestBytes)} for each pod`;
    return `${comment([`${nameOf({ workload: change })}${request}${isByHand ? ', to be set by hand' : ''}`])}${patchYaml(patch)}`;
  });
  return `${comment(head)}${documents.join('---\n')}`;
}
