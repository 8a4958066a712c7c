import { type Command, Option } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { whyImpossible } from '../../../explain/advice/simulation/impossible.ts';
import { scenarioOf } from '../../../explain/advice/simulation/scenario.ts';
import { describeKill, simulateWithinLimits } from '../../../explain/advice/simulation/scenario-limits.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { limitScenario } from '../../../sources/pods/limited-scenario.ts';
import { clusterField } from '../../answers/schema.ts';
import { signalChoice, signalGaps, signalNamed } from '../../answers/signals/signal-choice.ts';
import { extraUsageOf, simulateSignal } from '../../answers/signals/signal-simulation.ts';
import {
  addExamples,
  bareName,
  type CommandContext,
  chooseNodes,
  choosePod,
} from '../options/command-context.ts';
import { diskOrPidName, type SignalOptions, signalOption } from '../options/signal-option.ts';
import { addSourceOptions, repeatable, type SourceOptions } from '../options/source-options.ts';
import { noteAssumedThreshold } from '../reading/assumed-threshold.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { suggestNamespace, workloadsIn } from '../reading/known-namespace.ts';
import { load, noteProblems } from '../reading/load-source.ts';
import { addSelection, noteNamespace } from '../reading/selection.ts';
import { detailOf } from '../subject/pod-containers.ts';
import { csvText, dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { wrap } from '../terminal/table.ts';
import type { Selection } from '../views/selection.ts';
import { signalSimulationFormats } from '../views/signal-pods.ts';
import { csvColumns, evictedText, simulateNodes, simulationText } from '../views/simulate.ts';

interface SimulateOptions extends SourceOptions, OutputOptions, Selection, SignalOptions {
  readonly node?: string;
  readonly extraPodUsage?: string | undefined;
  readonly extraNodeUsage?: string;
  readonly threshold?: string;
  readonly minimumReclaim?: string;
  readonly pod?: readonly string[];
}

/** `evictrank simulate`: what the kubelet evicts if more memory is used or settings change, on one node or on each. */
export function define(command: Command, context: CommandContext): void {
  addSelection(command, 'evicted pods')
    .argument('[QUANTITY]', 'more memory used by the pods of the node, such as 888Mi; for less: -- -1Gi')
    .option('--node <NAME>', 'only this node, step by step', bareName)
    .addOption(signalOption('memory'))
    .addOption(new Option('--extra-pod-usage <QUANTITY>').hideHelp())
    .option('--extra-node-usage <QUANTITY>', 'additional memory used outside pods')
    .option('--threshold <THRESHOLD>', 'hard threshold of memory.available, such as 100Mi, 5% or off')
    .option('--minimum-reclaim <QUANTITY>', 'evictionMinimumReclaim of memory.available, such as 500Mi')
    .addOption(
      repeatable(
        '--pod <NAMESPACE/NAME,…>',
        'changes to a pod: ns/name,priority=-1000,request=1Gi,usage=2Gi; may be repeated',
      ),
    )
    .addOption(outputOption('csv'));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
Only hard thresholds are simulated. A pod grows at most to its memory limit. All other usage stays the same. Evicted pods free their anonymous memory and restart on no other node.
BEFORE and AFTER show the headroom, which is negative while the kubelet evicts.
With --signal, QUANTITY is disk space, inodes or processes, and the order of the pods stays as it is now.`,
  );
  addExamples(command, [
    'evictrank simulate 2Gi --min-priority 1000',
    'evictrank simulate 888Mi --node node-7',
    'evictrank simulate --pod prod/api-7d9f,request=2Gi,usage=3Gi',
  ]);
  command.action(async (extraPodUsage: string | undefined, options: SimulateOptions) => {
    const given: SimulateOptions = { extraPodUsage, ...options };
    const scenario = scenarioOf(given);
    const signal = diskOrPidName(given);
    const extra = signal === undefined ? 0 : extraUsageOf(scenario);
    const source = chooseSource(given, context);
    const name = given.node;
    const [changed] = scenario.pods ?? [];
    const podName = changed && `${changed.namespace}/${changed.pod}`;
    const loaded = await load(source, context, { scope: { node: name, pod: podName } });
    const { snapshot } = loaded;
    await suggestNamespace(given.namespace, workloadsIn(snapshot), source, context);
    const nodes =
      podName === undefined || name !== undefined
        ? chooseNodes(snapshot, name)
        : [choosePod(snapshot, podName).node];
    if (signal !== undefined) {
      for (const gap of signalGaps(nodes, signalChoice(signal))) context.note(gap);
      const question = { nodes, signal: signalNamed(signal), extra };
      print(
        context.terminal,
        given.output,
        signalSimulationFormats(simulateSignal(nodes, signal, extra), question, given),
      );
      noteNamespace(snapshot, given, context);
      noteProblems({ snapshot, source, nodes }, context);
      return;
    }
    const impossible = whyImpossible(scenario, nodes);
    if (impossible) throw new UsageError(impossible.message);
    const limited = await limitScenario(scenario, nodes, (found) =>
      detailOf(found, { source: loaded.fallback ?? source, loaded, context }),
    );
    const isFiltered = given.namespace !== undefined || given.minPriority !== undefined;
    const only = nodes.length === 1 && !isFiltered ? nodes[0] : undefined;
    const single = only && { ...clusterField(only.node.cluster), ...simulateWithinLimits(only, limited) };
    const simulated = simulateNodes(nodes, limited.scenario, given);
    if (single === undefined)
      for (const note of [...limited.atLimit.map(describeKill), ...limited.notes]) context.note(note);
    const [first] = nodes;
    const place = first && nodes.length === 1 ? fullName(first.node) : 'each node, one node at a time,';
    print(context.terminal, given.output, {
      csv: () =>
        csvText(
          snapshot.hasClusterLabel ? ['cluster', ...csvColumns] : csvColumns,
          simulated.evictions.map((pod) => ({ ...pod, outcome: 'evicted' })),
        ),
      ...dataFormats(single ?? simulated),
      table: (layout) =>
        [
          ...wrap(assumptionOf(given, place), layout),
          only && single ? simulationText(place, single, layout) : evictedText(simulated, layout),
        ].join('\n'),
    });
    if (given.threshold === undefined) noteAssumedThreshold(nodes, context);
    noteNamespace(snapshot, given, context);
    noteProblems({ snapshot, source, nodes }, context);
  });
}

/** The first line, such as `If the pods of node-7 use 2Gi more:` */
function assumptionOf(given: SimulateOptions, place: string): string {
  const { extraPodUsage, extraNodeUsage, threshold, minimumReclaim } = given;
  const more = (amount: string): string =>
    amount.startsWith('-') ? `${amount.slice(1)} less` : `${amount} more`;
  const parts = sentences(
    extraPodUsage !== undefined && `the pods of ${place} use ${more(extraPodUsage)}`,
    extraNodeUsage !== undefined && `${more(extraNodeUsage)} is used outside the pods of ${place}`,
    threshold !== undefined && `the hard threshold is ${threshold}`,
    minimumReclaim !== undefined && `the minimum reclaim is ${minimumReclaim}`,
    ...(given.pod ?? []).map((change) => change.replace(',', ' has ')),
  );
  return `If ${enumerate(parts).replace(/,$/, '') || 'nothing changes'}:`;
}
