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
  /** A line above the explanation. */
  readonly title?: string;
  /** Nodes to compare a logged order with. */
  readonly nodes?: readonly RankedNode[] | undefined;
}

/** @throws CommandError */
export function printMeaning(message: string, { context, output, title, nodes }: MeaningOptions): void {
  const meaning = (nodes && explainRankedPods(message)) ?? explainEvictionMessage(message);
  if (meaning === undefined)
    throw new CommandError('not an eviction message ("The node was low on resource: …")');
  const isOrder = meaning.kind === 'ranked_pods';
  const { comparison, notes = [] } = isOrder && nodes ? compareLoggedOrder(meaning.pods, nodes) : {};
  print(context.terminal, output, {
    table: (layout) =>
      [
        ...(title === undefined ? [] : [layout.colors.bold(title)]),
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
  const { summary, reasons, remedies, caveats } = meaning;
  const sections = { 'Why this pod': reasons, 'What would have helped': remedies, Caveats: caveats };
  const lines = Object.entries(sections).flatMap(([title, texts]) =>
    texts.length === 0 ? [] : ['', layout.colors.bold(title), ...bullets(texts, layout)],
  );
  return `${[...wrap(summary, layout), ...lines].join('\n')}\n`;
}
