import type { Command } from 'commander';
import { EvictrankError, UsageError } from '../../../base/foundation/errors.ts';
import type { KeptOpen } from '../../../base/foundation/kept-open.ts';
import type { Clock } from '../../../base/foundation/time.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import type { KubectlProxy } from '../../../base/kubernetes/kubectl.ts';
import { closestName } from '../../../explain/advice/names/nearest-name.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { clustersIn, type FoundPod, type RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** A sentence, and the commands that it introduces. Each stays on one line, so that it can be pasted. */
export interface PastedStep {
  readonly text: string;
  readonly commands: readonly string[];
}

export interface CommandContext {
  readonly terminal: Terminal;
  /** Returns the time of --at, or else the current time. */
  readonly clock: Clock;
  /** The current time. Only set with --at. */
  readonly presentMs?: number;
  /** These are the options of this command line. */
  readonly given?: Readonly<Record<string, unknown>>;
  /** It is closed when the command ends. */
  readonly kubectl: KeptOpen<KubectlProxy>;
  /** Adds a line to standard error, printed after the answer. */
  note(text: string): void;
  /** Sets the step that follows all notes and any error. */
  endWith(step: PastedStep): void;
  /** Prints the notes so far, for commands with several answers. */
  tellNotes(): void;
  /** Sets exit code 1 without an error message. */
  markFailed(): void;
}

export class CommandError extends EvictrankError {
  override readonly name = 'CommandError';
}

/** Adds examples to the help of a command. */
export function addExamples(command: Command, examples: readonly string[]): void {
  command.addHelpText('after', `\nExamples:\n${examples.map((one) => `  $ ${one}`).join('\n')}`);
}

/** Removes the kind that kubectl prints before a name, so that `node/node-7` becomes `node-7`. */
export function bareName(name: string): string {
  return name.replace(/^(?:node|pod)s?\//, '');
}

/** Returns the nodes with this name (at most one per cluster), or all nodes if no name is given. @throws CommandError */
export function chooseNodes({ nodes }: Snapshot, name: string | undefined): readonly RankedNode[] {
  if (name === undefined) return nodes;
  const found = nodes.filter(({ node }) => node.name === name || fullName(node) === name);
  if (found.length > 0) return found;
  const names = nodes.map(({ node }) => node.name);
  throw new CommandError(`node ${name} not found`, {
    remedy: names.length === 0 ? 'there are no nodes' : `did you mean ${closestName(name, names)}?`,
  });
}

/** Commands that move or change pods work on only one cluster. @throws UsageError if there are several clusters */
export function requireOneCluster({ nodes }: Snapshot): void {
  const clusters = clustersIn(nodes).map(String);
  if (clusters.length < 2) return;
  const remedy = 'choose one with --cluster';
  throw new UsageError(`the data has several clusters: ${enumerate(clusters)}`, { remedy });
}

/**
 * @param wanted `namespace/name`, or a name that is unique.
 * @throws CommandError if there is none, UsageError if there are several.
 */
export function choosePod({ nodes }: Snapshot, wanted: string): FoundPod {
  const all = nodes.flatMap((node) =>
    node.pods.map((ranked) => ({ ranked, node, name: `${ranked.pod.namespace}/${ranked.pod.name}` })),
  );
  const found = all.filter(({ ranked, name }) => wanted === name || wanted === ranked.pod.name);
  const [first, second] = found;
  if (first === undefined) {
    const names = all.map(({ name }) => name);
    const isNamespace = names.some((name) => name.startsWith(`${wanted}/`));
    const near = isNamespace ? `-n ${wanted}` : names.find((name) => `/${name}`.includes(`/${wanted}`));
    throw new CommandError(`pod ${wanted} not found on any node`, {
      remedy:
        names.length === 0
          ? 'there are no pods'
          : `did you mean ${near ?? closestName(wanted, names)}? To see past evictions, run evictrank evictions`,
    });
  }
  if (second === undefined) return first;
  const places = found.map(({ name, node }) => `${name} on ${fullName(node.node)}`);
  throw new UsageError(`several pods are named ${wanted}: ${enumerate(places)}`, {
    remedy: first.name === second.name ? 'choose a cluster with --cluster' : 'add -n NAMESPACE',
  });
}
