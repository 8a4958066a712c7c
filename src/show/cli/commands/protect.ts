import type { Command } from 'commander';
import { readSize } from '../../../base/foundation/amount.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { readSelector } from '../../../base/kubernetes/label-selector.ts';
import { chosenPods, requireWorkload } from '../../../explain/advice/names/named-workload.ts';
import { planProtection } from '../../../explain/advice/planner/protection.ts';
import { asUsage } from '../../../explain/advice/simulation/scenario.ts';
import {
  boundsExceededByProtection,
  nodesNeeded,
  protectionPatches,
} from '../../../plan/review/protection-rollout.ts';
import { type BoundsLookup, noBounds } from '../../../rank/cluster/pods/namespace-bounds.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import { readObjectBounds } from '../../../sources/namespaces/namespace-bounds.ts';
import { objectLabels } from '../../../sources/pods/object-labels.ts';
import { factsFromObjects } from '../../../sources/review/review.ts';
import { isWithoutHistory, type Source } from '../../../sources/source.ts';
import { addExamples, type CommandContext, requireOneCluster } from '../options/command-context.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chosenWorkload, workloadHelp } from '../options/workload-choice.ts';
import { labelFilter } from '../pods/pod-labels.ts';
import { noteAssumedThreshold } from '../reading/assumed-threshold.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { requireNamespace, workloadsIn } from '../reading/known-namespace.ts';
import { loadReview } from '../reading/load-review.ts';
import { load, noteProblems, sourceContext } from '../reading/load-source.ts';
import { addSelection } from '../reading/selection.ts';
import { noteUnusedHistory } from '../reading/unused-history.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { dataFormats, findingFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { changeColumns, patchesText, protectionNotes } from '../views/protect.ts';
import type { Selection } from '../views/selection.ts';

interface ProtectOptions extends SourceOptions, OutputOptions, Selection {
  readonly workload?: string;
  readonly selector?: string;
  readonly loss?: string;
}

/** `evictrank protect`: the smallest changes that keep important pods when a node runs short of memory. */
export function define(command: Command, context: CommandContext): void {
  addSelection(command, 'pods')
    .argument('[WORKLOAD]', 'the same as --workload')
    .option('--workload <NAME>', workloadHelp)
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
free by moving to other nodes. The simulator checks the result. Nothing protects a pod without memory stats, because the kubelet evicts it first.`,
  );
  addExamples(command, [
    'evictrank protect -n payments --prometheus.url=http://localhost:9090',
    'evictrank protect -l app=payments --loss 4Gi',
    'evictrank protect -n payments -o patch > patches.yaml',
  ]);
  command.action(async (named: string | undefined, given: ProtectOptions) => {
    const { namespace, minPriority, selector, loss } = given;
    const workload = chosenWorkload(named, given.workload);
    if ([namespace, minPriority, workload, selector].every((part) => part === undefined)) {
      throw new UsageError(
        'choose the pods to protect with --namespace, --workload, --selector or --min-priority',
      );
    }
    const labels = readSelector(selector);
    const lossBytes = loss ? asUsage('--loss', () => readSize(loss)) : undefined;
    const source = chooseSource(given, context);
    const { snapshot, facts, labelsOf, boundsIn } = await loadFacts(source, context);
    requireOneCluster(snapshot);
    await requireNamespace(given.namespace, workloadsIn(snapshot), source, context);
    if (workload !== undefined) requireWorkload(snapshot, workload, namespace);
    const hasLabels = await labelFilter(labels, { source, context, labelsOf });
    const isNamed = chosenPods(snapshot, { namespace, workload, minPriority });
    const planned = planProtection(snapshot, (pod) => isNamed(pod) && hasLabels(pod), lossBytes);
    const raisedIn = planned.changes.flatMap((one) =>
      one.newRequestBytes === undefined ? [] : one.namespace,
    );
    const exceeded = boundsExceededByProtection(planned, snapshot, facts, await boundsIn(raisedIn));
    const plan = { ...planned, notes: [...planned.notes, ...exceeded] };
    const notes = protectionNotes(plan, nodesNeeded(plan, snapshot, facts));
    const [cluster] = clustersIn(snapshot.nodes);
    print(
      context.terminal,
      given.output,
      withClusterHead(cluster, {
        ...findingFormats({ head: plan.summary, notes, columns: changeColumns, rows: plan.changes }),
        ...dataFormats(plan),
        patch: () => patchesText([plan.summary, ...notes], protectionPatches(plan, snapshot, facts)),
      }),
    );
    noteAssumedThreshold(snapshot.nodes, context);
    noteProblems({ snapshot, source }, context);
  });
}

async function loadFacts(source: Source, context: CommandContext) {
  if (!isWithoutHistory(source)) {
    const reading = await readHistory(source, context);
    const { snapshot } = reading;
    return { ...reading, labelsOf: objectLabels({ snapshot, kubernetes: undefined }) };
  }
  const { snapshot, kubernetes, fallback, namespaceObjects } = await load(source, context);
  if (fallback !== undefined) return { ...(await readHistory(fallback, context)), labelsOf: undefined };
  noteUnusedHistory(source, 'plan with peaks', context);
  const facts = factsFromObjects({ kubernetes });
  const boundsIn = (namespaces: readonly string[]): Promise<BoundsLookup> =>
    readObjectBounds(namespaces, { source, namespaceObjects }, sourceContext(context));
  return { snapshot, facts, boundsIn, labelsOf: objectLabels({ snapshot, kubernetes }) };
}

async function readHistory(source: Parameters<typeof loadReview>[0], context: CommandContext) {
  const { snapshot, facts } = await loadReview(source, context, { needsPools: false });
  const { boundsOf = () => noBounds } = facts;
  return { snapshot, facts, boundsIn: (_namespaces: readonly string[]) => Promise.resolve(boundsOf) };
}
