import type { Command } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { readSelector } from '../../../base/kubernetes/label-selector.ts';
import { namesWorkload } from '../../../explain/advice/names/named-workload.ts';
import { podFilter } from '../../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { Loaded, Needs, Source } from '../../../sources/source.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { diskOrPidName, signalOption } from '../options/signal-option.ts';
import { addSourceOptions } from '../options/source-options.ts';
import { chosenWorkload, workloadHelp } from '../options/workload-choice.ts';
import { choosePods } from '../pods/chosen-pods.ts';
import { loadOwnPrometheus, oldPods, podsWithPeaks } from '../pods/load-pods.ts';
import { addPodChoice, chosenTeam } from '../pods/pod-choice.ts';
import { sortOption } from '../pods/pod-order.ts';
import type { PeakDemand, PodsOptions, PodsQuestion } from '../pods/pods-question.ts';
import { printBySignal, printEachPod } from '../pods/print-pods.ts';
import { type EarlyPeaks, hasEarlyPeaks, printRatios, readEarlyPeaks } from '../pods/print-ratios.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { type LoadedSource, noteProblems } from '../reading/load-source.ts';
import { addSelection } from '../reading/selection.ts';
import { loadRounds, watchHelp } from '../reading/watch.ts';
import { explainPod } from '../subject/explain-pod.ts';
import { orIdleWorkload } from '../subject/or-idle-workload.ts';
import { addTableOptions } from '../terminal/output.ts';
import { distanceHelp } from '../views/pods.ts';

/** `evictrank pods`, and `evictrank -n NAMESPACE`: the ratio, class, group and rank of the pods on all nodes. */
export function define(command: Command, context: CommandContext): void {
  addPodChoice(addSelection(command, 'pods'))
    .argument('[KIND/NAME]', 'the same as --workload')
    .option('--workload <NAME>', workloadHelp)
    .option('-l, --selector <LABELS>', 'only pods with these labels, such as app=payments,tier!=web')
    .addOption(sortOption())
    .option('--peaks', 'add the peaks of the window to any format, as -o wide does')
    .addOption(signalOption('the nearest danger of each pod'))
    .option('-w, --watch', watchHelp);
  addTableOptions(command);
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
PEAK/REQUEST is the highest working set in the window, 7 days by default, divided by the memory request. \
Each workload has a row, whose peak includes replaced pods; --sort-by lists each pod with its own. \
A terminal shows the workloads that fit on a screen, and a pipe gets all. \
GROUP says whether the pod is over or within its request now. RANK is its place in the order in which its node evicts \
for memory; = marks a tie.
${distanceHelp}
HOURS OVER is the share of its hours with a peak above the request. PEAK-RANK is the rank if \
every pod is at its peak. Peaks need a Prometheus.

-o wide lists each pod with all columns. If a pod is closer to another signal or to its own limit, LIMITED BY names that, and # and EVICTED AFTER refer to it.`,
  );
  addExamples(command, [
    'evictrank pods -n prod',
    'evictrank pods --node node-7 --qos Burstable',
    'evictrank pods | grep ingress',
    'evictrank pods -n prod deploy/api',
    'evictrank pods -l app=api --sort-by ratio --prometheus.url=http://localhost:9090',
  ]);
  command.action((named: string | undefined, given: PodsOptions) =>
    orIdleWorkload(listPods(named, given, context), { name: named ?? given.workload, given }, context),
  );
}

async function listPods(
  named: string | undefined,
  given: PodsOptions,
  context: CommandContext,
): Promise<void> {
  const question = questionOf(named, given, context);
  let early: EarlyPeaks | undefined;
  async function duringWindow(present: Snapshot, source: Source): Promise<void> {
    early = await readEarlyPeaks(present, { ...question, source }, context);
  }
  const needs = { ...needsOf(question), ...(hasEarlyPeaks(question) && { duringWindow }) };
  for await (const { loaded, source } of readings(question.source, needs, given, context)) {
    if (named !== undefined && given.namespace === undefined && !namesWorkload(loaded.snapshot, named))
      return explainPod(named, given, context);
    await printPods(loaded, { ...question, source }, early, context);
  }
}

async function printPods(
  loaded: Loaded,
  question: PodsQuestion,
  early: EarlyPeaks | undefined,
  context: CommandContext,
): Promise<void> {
  const { signal, given, source } = question;
  const pods = await choosePods(loaded, question, context);
  if (signal !== undefined) printBySignal(pods, signal, given, context);
  else if (question.isRatioTable) await printRatios(pods, question, early, context);
  else printEachPod(pods, question, context);
  noteProblems({ snapshot: loaded.snapshot, source, nodes: pods.nodes }, context);
}

/** @throws UsageError */
function questionOf(named: string | undefined, given: PodsOptions, context: CommandContext): PodsQuestion {
  const workload = chosenWorkload(named, given.workload);
  const labels = readSelector(given.selector);
  const signal = diskOrPidName(given);
  const isRatioTable = given.output === 'table' && signal === undefined;
  const peaks = peakDemand(given, isRatioTable);
  const source = chooseSource(given, context, {
    needsHistory: peaks === 'required' || given.team !== undefined,
  });
  const listsWorkloads =
    isRatioTable && (workload ?? given.node ?? given.sortBy ?? given.peaks) === undefined;
  return { given, source, workload, labels, peaks, signal, isRatioTable, listsWorkloads };
}

/**
 * For the table of ratios, only the peaks of the listed pods are read. A table of workloads instead reads those of a few old
 * pods, to find gaps in the data.
 * @throws UsageError
 */
function needsOf({ given, source, workload, peaks, isRatioTable, listsWorkloads }: PodsQuestion): Needs {
  const { namespace } = given;
  const rows = {
    choice: { ...given, workload },
    team: chosenTeam(given, source),
    hasPeakRanks: given.peaks === true || given.sortBy?.column === 'peakRank',
  };
  const needs: Needs = {
    scope: { pod: namespace && `${namespace}/` },
    needsWindow: peaks !== 'none',
    subject: 'all',
    extras: [],
  };
  if (!isRatioTable) return needs;
  return {
    ...needs,
    isCoreOnly: true,
    isAbout: namespace === undefined ? undefined : podFilter({ namespace }),
    shownPods: listsWorkloads ? oldPods : (present, backend) => podsWithPeaks(rows, present, backend),
  };
}

/**
 * The table of ratios is read from the cluster's Prometheus, if there is one. `--selector` is an exception, because Prometheus
 * rarely has the labels of pods.
 */
async function* readings(
  source: Source,
  needs: Needs,
  given: PodsOptions,
  context: CommandContext,
): AsyncGenerator<LoadedSource> {
  const prefersPrometheus = needs.shownPods !== undefined && !given.watch && given.selector === undefined;
  const found = prefersPrometheus ? await loadOwnPrometheus(source, context, needs) : undefined;
  if (found !== undefined) yield found;
  else for await (const loaded of loadRounds(source, context, needs, given)) yield { source, loaded };
}

/**
 * The formats for programs and `--watch` get peaks only if an option asks for them, because the history costs Prometheus far more to query than
 * the current state.
 * @throws UsageError
 */
function peakDemand(given: PodsOptions, isRatioTable: boolean): PeakDemand {
  const isMemory = diskOrPidName(given) === undefined;
  if (!given.peaks && !given.sortBy?.needsPeaks)
    return (isMemory && given.output === 'wide') || (isRatioTable && !given.watch) ? 'optional' : 'none';
  if (!isMemory) throw new UsageError('only memory has peaks', { remedy: 'omit --signal' });
  return 'required';
}
