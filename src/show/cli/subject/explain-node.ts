import { describeError, EvictrankError } from '../../../base/foundation/errors.ts';
import type { FilesystemLayout } from '../../../base/kubelet/disk-usage.ts';
import { wholeNodeName } from '../../../explain/advice/names/named-subject.ts';
import { dangersByNode } from '../../../explain/dangers/list.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { Basis, RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { withRecentEnds } from '../../../sources/incidents/recent-ends.ts';
import { type NodeHistory, readNodeHistory } from '../../../sources/node-history.ts';
import { isWithoutHistory, type Source, sourceAfter } from '../../../sources/source.ts';
import { type OutlookFacts, outlookFacts } from '../../answers/nodes/node-outlook.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { nodesInOrder, signalChoice } from '../../answers/signals/signal-choice.ts';
import { nodeOrders, requireLayout } from '../../answers/signals/signal-order.ts';
import { type CommandContext, chooseNodes } from '../options/command-context.ts';
import type { SignalOptions } from '../options/signal-option.ts';
import { type LoadedSource, noteProblems, sourceContext } from '../reading/load-source.ts';
import { dataFormats, print, type TableOptions } from '../terminal/output.ts';
import type { Layout } from '../terminal/terminal.ts';
import { nodeText, rankTable } from '../views/node.ts';
import { podFormats } from '../views/pods.ts';

export interface OrderOptions extends TableOptions, SignalOptions {
  readonly basis: Basis;
  readonly imageFilesystem: 'auto' | FilesystemLayout;
  readonly verbose?: true;
}

/** Prints the state and the eviction order of a node, or of all. */
export async function explainNodes(
  node: string | undefined,
  given: OrderOptions,
  { source, loaded }: LoadedSource,
  context: CommandContext,
): Promise<void> {
  const { basis, imageFilesystem: layout } = given;
  const { fallback } = loaded;
  const isForPeople = given.headers && ['table', 'wide'].includes(given.output);
  const snapshot = isForPeople
    ? await withRecentEnds(loaded, source, sourceContext(context))
    : loaded.snapshot;
  const chosenNodes = chooseNodes(snapshot, node && wholeNodeName(snapshot.nodes, node));
  const nodes = nodesInOrder(chosenNodes, given.signal && signalChoice(given.signal));
  const choice = { signal: given.signal, basis, layout };
  if (isWithoutHistory(source)) for (const one of nodes) requireLayout(one, choice);
  const histories = await Promise.all(
    nodes.map((ranked) =>
      node === undefined
        ? { ranked }
        : (loaded.added?.nodeHistory ?? historyOf(ranked, snapshot, sourceAfter(source, loaded), context)),
    ),
  );
  const answers = nodes.map((ranked, i) => ({
    ranked,
    history: histories[i] as NodeHistory,
    ...nodeOrders(ranked, choice, snapshot),
  }));
  const orders = answers.map(({ chosen, others, actions, history }) => ({
    ...chosen,
    actions,
    ...written<OutlookFacts>(outlookFacts(history.ranked)),
    cause: history.cause ?? null,
    ...(others.length > 0 && { otherSignals: others }),
  }));
  const pods = orders.flatMap(({ cluster, node, complete, limitedBy, pods }) =>
    // The order of the fields is that of the CSV columns.
    pods.map(({ kernelRank, ...pod }) => ({
      ...clusterField(cluster),
      node,
      complete,
      ...pod,
      limitedBy,
      ...(kernelRank !== undefined && { kernelRank }),
    })),
  );
  const isBare = !given.headers;
  const asksForOrder =
    node === undefined || given.signal !== undefined || basis !== 'now' || layout !== 'auto';
  const formats = {
    ...podFormats(pods),
    table(text: Layout) {
      if (isBare) return answers.map(({ chosen }) => rankTable(chosen, text, basis)).join('');
      const byNode = dangersByNode(snapshot);
      return answers
        .map(({ ranked, chosen, others, history }) => {
          const facts = { ranked, history, snapshot, dangers: byNode.get(fullName(ranked.node)) ?? [] };
          return nodeText(facts, { orders: [...others, chosen], basis, asksForOrder }, text);
        })
        .join('\n');
    },
    ...dataFormats({ nodes: orders }),
  };
  print(context.terminal, given.output, formats, given);
  noteProblems({ snapshot, source: fallback ?? source, nodes }, context);
}

/** The order is shown even if the history cannot be read. */
async function historyOf(
  ranked: RankedNode,
  snapshot: Snapshot,
  source: Source,
  context: CommandContext,
): Promise<NodeHistory> {
  if (source.kind !== 'prometheus' || source.scraped === undefined || ranked.pods.length === 0)
    return { ranked };
  try {
    return await readNodeHistory(
      ranked,
      snapshot,
      { ...source, scraped: source.scraped },
      sourceContext(context),
    );
  } catch (error) {
    if (!(error instanceof EvictrankError)) throw error;
    context.note(`the history of ${ranked.node.name} is unknown: ${describeError(error)}`);
    return { ranked };
  }
}
