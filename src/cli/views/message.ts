import type { EndingAdvice } from '../../advice/ending.ts';
import {
  type EvictionMeaning,
  explainEvictionMessage,
  explainRankedPods,
} from '../../advice/eviction-message.ts';
import { compareLoggedOrder } from '../../advice/logged-order.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { type CommandContext, CommandError } from '../command-context.ts';
import { dataFormats, print } from '../terminal/output.ts';
import { bullets, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

interface MeaningOptions {
  readonly context: CommandContext;
  readonly output: string;
  /** Nodes to compare a logged order with. */
  readonly nodes?: readonly RankedNode[] | undefined;
}

/** @throws CommandError */
export function printMeaning(message: string, { context, output, nodes }: MeaningOptions): void {
  const meaning = (nodes && explainRankedPods(message)) ?? explainEvictionMessage(message);
  if (meaning === undefined)
    throw new CommandError('not an eviction message ("The node was low on resource: …")');
  const isOrder = meaning.kind === 'ranked_pods';
  const { comparison, notes = [] } = isOrder && nodes ? compareLoggedOrder(meaning.pods, nodes) : {};
  print(context.terminal, output, {
    table: (layout) =>
      [
        meaningText(meaning, layout),
        ...(notes.length === 0 ? [] : [...notes.flatMap((note) => wrap(note, layout)), '']),
      ].join('\n'),
    ...dataFormats(isOrder ? { ...meaning, comparison, notes } : meaning),
  });
}

function meaningText(meaning: EvictionMeaning, layout: Layout): string {
  if (meaning.kind === 'ranked_pods') {
    const order = meaning.pods.map((pod, i) => `${i + 1}. ${pod}`);
    return `${[meaning.summary, ...order, 'It skips static and critical pods.'].join('\n')}\n`;
  }
  return adviceText(meaning, layout);
}

interface Section {
  readonly head: string;
  readonly notes: readonly string[];
}

export function adviceSections({ reasons, remedies, caveats }: EndingAdvice): Section[] {
  return [
    { head: 'Why this pod', notes: reasons },
    { head: 'What would have helped', notes: remedies },
    { head: 'Caveats', notes: caveats },
  ].filter(({ notes }) => notes.length > 0);
}

export function adviceText(
  advice: EndingAdvice,
  layout: Layout,
  lead: readonly string[] = [advice.summary],
): string {
  const lines = adviceSections(advice).flatMap(({ head, notes }) => [
    '',
    layout.colors.bold(head),
    ...bullets(notes, layout),
  ]);
  return `${[...lead.flatMap((text) => wrap(text, layout)), ...lines].join('\n')}\n`;
}
