import type { Command } from 'commander';
import { type LimitUse, nearLimits } from '../../advice/own-limits.ts';
import { enumerate } from '../../advice/wording.ts';
import { evictableRows } from '../../answers/pressure.ts';
import { podFilter } from '../../cluster/pod.ts';
import { groupBy } from '../../foundation/maps.ts';
import { isCriticalPod } from '../../kubelet/critical.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { worstSignal } from '../../ranking/worst-signal.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { requireNamespace, workloadsIn } from '../known-namespace.ts';
import { load, noteProblems } from '../load-source.ts';
import { addSelection, noteNamespace, type Selection } from '../selection.ts';
import { checkPressureData, pressureChoice, type SignalOptions, signalOption } from '../signal-option.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import { type Answer, addTableOptions, dataFormats, print, type TableOptions } from '../terminal/output.ts';
import { limitHelp } from '../views/nodes.ts';
import { distanceHelp, podFormats, podRow, selectPods } from '../views/pods.ts';
import { nearLimitLines } from '../views/pressure.ts';
import { pressurePodFormats } from '../views/pressure-pods.ts';

type PodsOptions = SourceOptions & TableOptions & Selection & SignalOptions;

/** `evictrank pods`, and `evictrank -n NAMESPACE`: pods of all nodes, the next to be evicted first. */
export function define(command: Command, context: CommandContext): void {
  addTableOptions(addSelection(command, 'pods').addOption(signalOption('memory')));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
${distanceHelp}
${limitHelp}`,
  );
  addExamples(command, ['evictrank pods -n prod', 'evictrank pods --min-priority 1000 | head']);
  command.action(async (given: PodsOptions) => {
    const { namespace, minPriority } = given;
    const scope = { pod: namespace && `${namespace}/` };
    const source = chooseSource(given, context.terminal.environment);
    const { snapshot } = await load(source, context, { scope });
    await requireNamespace(given.namespace, workloadsIn(snapshot), source, context);
    const nodes = snapshot.nodes.filter(({ pods }) => pods.length > 0);
    const isSelected = podFilter({ namespace, minPriority });
    const limits = nearLimits(nodes, isSelected);
    const signalOn = pressureChoice(given);
    if (signalOn !== undefined) checkPressureData(nodes, signalOn, context);
    const formats =
      signalOn === undefined
        ? memoryFormats(nodes, limits, given)
        : pressurePodFormats(
            nodes.flatMap((node) => evictableRows(node, signalOn(node))).filter(isSelected),
            limits,
          );
    print(context.terminal, given.output, formats, !given.headers);
    if (given.signal === undefined) noteWorseSignals(nodes, context);
    noteNamespace(snapshot, given, context);
    noteProblems(snapshot, nodes, context);
  });
}

function memoryFormats(nodes: readonly RankedNode[], limits: readonly LimitUse[], given: Selection): Answer {
  const evictable = nodes.flatMap((node) =>
    node.pods.filter(({ pod }) => !isCriticalPod(pod)).map((ranked) => podRow(node, ranked)),
  );
  const pods = selectPods(evictable, given);
  const formats = podFormats(pods);
  return {
    ...formats,
    table: (layout) => `${formats.table?.(layout)}${[...nearLimitLines(limits, layout), ''].join('\n')}`,
    ...dataFormats({ pods, nearLimits: limits }),
  };
}

function noteWorseSignals(nodes: readonly RankedNode[], { note }: CommandContext): void {
  for (const [signal, affected] of groupBy(nodes, (node) => worstSignal(node).signal)) {
    if (signal === 'memory.available') continue;
    const names = enumerate(affected.map(({ node }) => node.name));
    note(`this order is for memory, but another signal is worse on ${names}: add --signal ${signal}`);
  }
}
