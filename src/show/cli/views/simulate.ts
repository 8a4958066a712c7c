import { formatMebibytes, readableBytes } from '../../../base/foundation/byte-text.ts';
import { seal } from '../../../base/foundation/sealed.ts';
import { count, enumerate } from '../../../base/foundation/words.ts';
import {
  describeFirstKill,
  kernelOutcome,
  type PodName,
  podNameText,
} from '../../../explain/advice/simulation/kernel-outcome.ts';
import { type Scenario, ScenarioError } from '../../../explain/advice/simulation/scenario.ts';
import type { LimitedSimulation } from '../../../explain/advice/simulation/scenario-limits.ts';
import {
  availableAt,
  missingMemory,
  type Simulation,
  simulateEvictions,
} from '../../../explain/advice/simulation/simulate.ts';
import { groupNames, limitNames } from '../../../explain/advice/words/wording.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { orderedPodFields } from '../../answers/signals/memory-order.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import { type Layout, printable } from '../terminal/terminal.ts';
import { nodeColumn } from './nodes.ts';
import { type PodRow, podFormats, podRow, selectPods } from './pods.ts';
import type { Selection } from './selection.ts';

export const csvColumns: readonly string[] = [
  'node',
  'limitedBy',
  ...Object.keys(orderedPodFields).filter((field) => field !== 'rankIsLowerBound'),
  'outcome',
  'availableBeforeBytes',
  'availableAfterBytes',
  'rankIsLowerBound',
];

const placeOf = ({ node: { cluster, name } }: RankedNode): string => nodeColumn.text({ cluster, node: name });

interface SimulatedNodes {
  readonly nodes: number;
  readonly notSimulated: readonly string[];
  readonly oomLikely: readonly string[];
  /** The nodes of `oomLikely` that have no hard threshold. */
  readonly kernelKills: readonly { readonly node: string; readonly firstKilled: readonly PodName[] }[];
  readonly evictions: readonly PodRow[];
}

/** Applies the scenario to each node. */
export function simulateNodes(
  nodes: readonly RankedNode[],
  scenario: Scenario,
  selection: Selection,
): SimulatedNodes {
  const notSimulated: string[] = [];
  const oomLikely: string[] = [];
  const kernelKills: SimulatedNodes['kernelKills'][number][] = [];
  const evictions = nodes.flatMap((node) => {
    try {
      const run = simulateEvictions(node, scenario);
      if (missingMemory(run) > 0) oomLikely.push(placeOf(node));
      if (missingMemory(run) > 0 && run.thresholdBytes === 0)
        kernelKills.push({ node: placeOf(node), firstKilled: kernelOutcome(node, scenario).firstKilled });
      return run.evictions.map(({ candidate, headroomBeforeBytes, headroomAfterBytes }, i) => ({
        ...podRow(node, node.pods[candidate.index] as RankedPod),
        priority: candidate.priority ?? null,
        rank: seal(i + 1),
        availableBeforeBytes: availableAt(run, headroomBeforeBytes),
        availableAfterBytes: availableAt(run, headroomAfterBytes),
      }));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      notSimulated.push(placeOf(node));
      return [];
    }
  });
  return {
    nodes: nodes.length,
    notSimulated,
    oomLikely,
    kernelKills,
    evictions: selectPods(evictions, selection),
  };
}

export function evictedText(simulated: SimulatedNodes, layout: Layout): string {
  const { nodes, evictions, notSimulated, kernelKills } = simulated;
  const oomLikely = simulated.oomLikely.filter((name) => !kernelKills.some(({ node }) => node === name));
  const affected = new Set(evictions.map(nodeColumn.text)).size;
  const unknown = notSimulated.length === 0 ? '' : `; unknown for ${enumerate(notSimulated)}`;
  const head = `${count(evictions.length, 'pod')} evicted, on ${affected} of ${count(nodes, 'node')}${unknown}`;
  const oom = `Memory would run out on ${enumerate(oomLikely)}, so the kernel's OOM killer ${evictions.length === 0 ? 'may kill' : 'may also kill other'} pods there.`;
  const kills = kernelKills.map(
    ({ node, firstKilled }) => `${node} runs out of memory. ${describeFirstKill(firstKilled)}`,
  );
  return [
    ...kills.flatMap((text) => wrap(text, layout).map(layout.colors.red)),
    layout.colors.bold(head),
    affected === 0 ? '' : podFormats(evictions).table?.(layout),
    ...(oomLikely.length === 0 ? [] : [...wrap(oom, layout).map(layout.colors.yellow), '']),
  ].join('\n');
}

type Step = Simulation['evictions'][number] & { readonly step: number };

const columns: readonly Column<Step>[] = [
  { title: '#', align: 'right', text: ({ step }) => String(step) },
  { title: 'EVICTED', isName: true, text: podNameText },
  { title: 'GROUP', dropOrder: 1, text: ({ group }) => (group === null ? '?' : groupNames[group]) },
  { title: 'BEFORE', align: 'right', text: (step) => formatMebibytes(step.headroomBeforeBytes) },
  { title: 'AFTER', align: 'right', text: (step) => formatMebibytes(step.headroomAfterBytes) },
];

export function simulationText(node: string, simulation: LimitedSimulation, layout: Layout): string {
  const { evictions, survivors, headroomBytes, limitedBy, thresholdBytes, underPressure, notes } = simulation;
  const { bold, red, green, yellow } = layout.colors;
  const startBytes = evictions[0]?.headroomBeforeBytes ?? headroomBytes;
  const threshold =
    thresholdBytes === 0
      ? 'no hard threshold'
      : `hard threshold ${readableBytes(thresholdBytes)}${startBytes < 0 ? ' met' : ''}`;
  const head = `${node}: headroom ${readableBytes(startBytes)}, ${limitNames[limitedBy]}, ${threshold}`;
  const lines = [...simulation.podOutcomes, head].flatMap((text) => wrap(text, layout).map(bold));
  const isOff = thresholdBytes === 0;
  if (isOff) {
    lines.push(...wrap(kernelText(simulation), layout));
  } else if (evictions.length === 0) {
    lines.push(underPressure ? 'There is nothing to evict.' : 'Nothing is evicted for memory.');
  } else {
    const steps = evictions.map((eviction, i) => ({ ...eviction, step: i + 1 }));
    const outcome = underPressure ? 'still under pressure' : 'the pressure is over';
    const end = `Then the headroom is ${readableBytes(headroomBytes)}: ${outcome}.`;
    lines.push(...table(columns, steps, layout), ...wrap(end, layout).map(underPressure ? red : green));
  }
  const next = survivors.find(({ group }) => group !== null && group !== 'protected');
  const after = next === undefined ? '' : `; ${printable(podNameText(next))} would be next`;
  if (!isOff) lines.push(...wrap(`${count(survivors.length, 'pod')} left${after}.`, layout));
  return `${[...lines, ...notes.flatMap((note) => wrap(note, layout).map(yellow))].join('\n')}\n`;
}

function kernelText({ oomLikely, firstKilled, survivors }: LimitedSimulation): string {
  if (oomLikely) return `The node runs out of memory. ${describeFirstKill(firstKilled)}`;
  const first = survivors.find(({ kernelRank }) => kernelRank === 1);
  return `The node does not run out of memory${first ? `; ${podNameText(first)} would be killed first` : ''}.`;
}
