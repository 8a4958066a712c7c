/** The options with which `pods` chooses pods by their node, QoS class and team. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { type Pod, podFilter } from '../../../rank/cluster/pods/pod.ts';
import { teamOf } from '../../../rank/cluster/workloads/teams.ts';
import type { Backend } from '../../../rank/inputs/queries/ask-in-parts.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { PrometheusSource, Source } from '../../../sources/source.ts';
import { readTeams } from '../../../sources/workloads/owner-labels.ts';
import { bareName, chooseNodes } from '../options/command-context.ts';
import type { Selection } from '../views/selection.ts';

export interface PodChoice extends Selection {
  readonly workload?: string | undefined;
  readonly node?: string;
  readonly qos?: string;
  readonly team?: string;
}

type PodTest = (pod: Pod) => boolean;

const qosClasses = ['Guaranteed', 'Burstable', 'BestEffort'];

export function addPodChoice(command: Command): Command {
  return command
    .option('--node <NAME>', 'only pods on this node', bareName)
    .addOption(
      new Option('--qos <CLASS>', 'only pods of this QoS class').choices(qosClasses).argParser(readQosClass),
    )
    .option('--team <NAME>', 'only pods of this team; needs a Prometheus')
    .option('--team-label <LABEL>', 'label of pods or namespaces that names their team');
}

function readQosClass(text: string): string {
  const found = qosClasses.find((name) => name.toLowerCase() === text.toLowerCase());
  if (found === undefined) throw new InvalidArgumentError(`Allowed choices are ${qosClasses.join(', ')}.`);
  return found;
}

/** Returns a filter for all options except `--team`, which needs a query. @throws CommandError if the node is unknown. */
export function choiceFilter(choice: PodChoice, snapshot: Snapshot): PodTest {
  const { node, qos } = choice;
  chooseNodes(snapshot, node);
  const isNamed = podFilter(choice);
  return (pod) => isNamed(pod) && pod.node === (node ?? pod.node) && pod.qosClass === (qos ?? pod.qosClass);
}

export interface ChosenTeam {
  readonly source: PrometheusSource;
  readonly label: string;
  readonly name: string;
}

/** Undefined without `--team`. @throws UsageError */
export function chosenTeam({ team: name }: PodChoice, source: Source): ChosenTeam | undefined {
  if (name === undefined) return undefined;
  if (source.kind !== 'prometheus')
    throw new UsageError('--team needs a Prometheus', { remedy: 'use --namespace or --selector with files' });
  const { teamLabel: label } = source.config;
  if (label === undefined)
    throw new UsageError('--team needs the name of its label', {
      remedy: 'add --team-label, such as --team-label team',
    });
  return { source, label, name };
}

/** A pod has the team of its workload, as in alerts and reviews. @throws NotFoundError, PrometheusError */
export async function teamFilter(
  { label, name }: ChosenTeam,
  snapshot: Snapshot,
  backend: Backend,
): Promise<PodTest> {
  const teams = await readTeams(label, snapshot, backend);
  const teamOfPod = ({ cluster, namespace, workload }: Pod): string | undefined =>
    teamOf({ teams }, { cluster, namespace, ...workload });
  const known = new Set(
    snapshot.nodes.flatMap(({ pods }) => pods.flatMap(({ pod }) => teamOfPod(pod) ?? [])),
  );
  if (known.has(name)) return (pod) => teamOfPod(pod) === name;
  throw new NotFoundError(`no pod has the team ${label}=${name}`, {
    remedy: `the teams are ${enumerate([...known].sort(compareText), 20) || 'only on namespaces without pods'}`,
  });
}
