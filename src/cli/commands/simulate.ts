import { type Command, Option } from 'commander';
import { type Scenario, ScenarioError, scenarioOf } from '../../advice/scenario.ts';
import {
  availableAt,
  missingMemory,
  type Simulation,
  simulateEvictions,
  simulateScenario,
} from '../../advice/simulate.ts';
import { count, enumerate, groupNames, limitNames, sentences } from '../../advice/wording.ts';
import { ladderPodFields } from '../../answers/ladder.ts';
import { formatMebibytes, readableBytes } from '../../foundation/byte-text.ts';
import type { RankedNode, RankedPod } from '../../ranking/snapshot.ts';
import { addExamples, bareName, type CommandContext, chooseNodes, choosePod } from '../command-context.ts';
import { load, noteProblems } from '../load-source.ts';
import { addSourceOptions, chooseSource, repeatable, type SourceOptions } from '../source-options.ts';
import { csvText, dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import { type Layout, printable } from '../terminal/terminal.ts';
import { nodeColumn } from './nodes.ts';
import { addSelection, noteNamespace, podFormats, podRow, type Selection, selectPods } from './pods.ts';

interface SimulateOptions extends SourceOptions, OutputOptions, Selection {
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
    .addOption(new Option('--extra-pod-usage <QUANTITY>').hideHelp())
    .option('--extra-node-usage <QUANTITY>', 'additional memory used outside pods')
    .option('--threshold <THRESHOLD>', 'hard threshold of memory.available, such as 100Mi or 5%')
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
Only hard thresholds are simulated. All other usage stays the same. Evicted pods free their anonymous memory and restart on no other node.
BEFORE and AFTER show the headroom, which is negative while the kubelet evicts.`,
  );
  addExamples(command, [
    'evictrank simulate 2Gi --min-priority 1000',
    'evictrank simulate 888Mi --node node-7',
    'evictrank simulate --pod prod/api-7d9f,request=2Gi,usage=3Gi',
  ]);
  command.action(async (extraPodUsage: string | undefined, options: SimulateOptions) => {
    const given: SimulateOptions = { extraPodUsage, ...options };
    const scenario = scenarioOf(given);
    const source = chooseSource(given, context.terminal.environment);
    const name = given.node;
    const [changed] = scenario.pods ?? [];
    const podName = changed && `${changed.namespace}/${changed.pod}`;
    const { snapshot } = await load(source, context, { scope: { node: name, pod: podName } });
    const nodes =
      podName === undefined || name !== undefined
        ? chooseNodes(snapshot, name)
        : [choosePod(snapshot, podName).node];
    const isFiltered = given.namespace !== undefined || given.minPriority !== undefined;
    const only = nodes.length === 1 && !isFiltered ? nodes[0] : undefined;
    const single = only && simulateScenario(only, scenario);
    const simulated = simulateNodes(nodes, scenario, given);
    const place = nodes.length === 1 ? `${nodes[0]?.node.name}` : 'each node, one node at a time,';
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
          only && single ? simulationText(only.node.name, single, layout) : evictedText(simulated, layout),
        ].join('\n'),
    });
    noteNamespace(snapshot, given, context);
    noteProblems(snapshot, nodes, context);
  });
}

const csvColumns: readonly string[] = [
  'node',
  'limitedBy',
  ...Object.keys(ladderPodFields),
  'outcome',
  'availableBeforeBytes',
  'availableAfterBytes',
];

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

const placeOf = ({ node: { cluster, name } }: RankedNode): string => nodeColumn.text({ cluster, node: name });

/** Applies the scenario to each node. */
function simulateNodes(nodes: readonly RankedNode[], scenario: Scenario, selection: Selection) {
  const notSimulated: string[] = [];
  const oomLikely: string[] = [];
  const evictions = nodes.flatMap((node) => {
    try {
      const run = simulateEvictions(node, scenario);
      if (missingMemory(run) > 0) oomLikely.push(placeOf(node));
      return run.evictions.map(({ candidate, headroomBeforeBytes, headroomAfterBytes }, i) => ({
        ...podRow(node, node.pods[candidate.index] as RankedPod),
        priority: candidate.priority,
        rank: i + 1,
        availableBeforeBytes: availableAt(run, headroomBeforeBytes),
        availableAfterBytes: availableAt(run, headroomAfterBytes),
      }));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      notSimulated.push(placeOf(node));
      return [];
    }
  });
  return { nodes: nodes.length, notSimulated, oomLikely, evictions: selectPods(evictions, selection) };
}

function evictedText(simulated: ReturnType<typeof simulateNodes>, layout: Layout): string {
  const { nodes, evictions, notSimulated, oomLikely } = simulated;
  const affected = new Set(evictions.map(nodeColumn.text)).size;
  const unknown = notSimulated.length === 0 ? '' : `; unknown for ${enumerate(notSimulated)}`;
  const head = `${count(evictions.length, 'pod')} evicted, on ${affected} of ${count(nodes, 'node')}${unknown}`;
  const oom = `Memory would run out on ${enumerate(oomLikely)}, so the kernel's OOM killer may also kill other pods there.`;
  return [
    layout.colors.bold(head),
    affected === 0 ? '' : podFormats(evictions).table?.(layout),
    ...(oomLikely.length === 0 ? [] : [...wrap(oom, layout).map(layout.colors.yellow), '']),
  ].join('\n');
}

type SimulatedPod = Simulation['survivors'][number];
type Step = Simulation['evictions'][number] & { readonly step: number };

const columns: readonly Column<Step>[] = [
  { title: '#', align: 'right', text: ({ step }) => String(step) },
  { title: 'EVICTED', text: nameOf },
  { title: 'GROUP', dropOrder: 1, text: ({ group }) => (group === null ? '?' : groupNames[group]) },
  { title: 'BEFORE', align: 'right', text: (step) => formatMebibytes(step.headroomBeforeBytes) },
  { title: 'AFTER', align: 'right', text: (step) => formatMebibytes(step.headroomAfterBytes) },
];

function simulationText(node: string, simulation: Simulation, layout: Layout): string {
  const { evictions, survivors, headroomBytes, limitedBy, thresholdBytes, underPressure, notes } = simulation;
  const { bold, red, green, yellow } = layout.colors;
  const startBytes = evictions[0]?.headroomBeforeBytes ?? headroomBytes;
  const threshold = `hard threshold ${readableBytes(thresholdBytes)}${startBytes < 0 ? ' met' : ''}`;
  const head = `${node}: headroom ${readableBytes(startBytes)}, ${limitNames[limitedBy]}, ${threshold}`;
  const lines = wrap(head, layout).map(bold);
  if (evictions.length === 0) {
    lines.push(underPressure ? 'There is nothing to evict.' : 'Nothing is evicted.');
  } else {
    const steps = evictions.map((eviction, i) => ({ ...eviction, step: i + 1 }));
    const end = `Then the headroom is ${readableBytes(headroomBytes)}:`;
    lines.push(
      ...table(columns, steps, layout),
      underPressure ? red(`${end} still under pressure.`) : green(`${end} the pressure is over.`),
    );
  }
  const next = survivors.find(({ group }) => group !== null && group !== 'protected');
  const after = next === undefined ? '' : `; ${printable(nameOf(next))} would be next`;
  lines.push(`${count(survivors.length, 'pod')} left${after}.`);
  return `${[...lines, ...notes.flatMap((note) => wrap(note, layout).map(yellow))].join('\n')}\n`;
}

function nameOf({ namespace, pod }: SimulatedPod): string {
  return `${namespace}/${pod}`;
}
