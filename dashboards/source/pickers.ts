/**
 * The pickers for team, QoS class and group need joins, because most series lack these labels. A selector for a metric without
 * the label matches only for "All", which keeps what has no team, class or group. A `vector` has no `or` outside of parentheses.
 */

import { select } from '../../src/base/prometheus/promql.ts';
import { podNameKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { anyOf, inNamespaces, ofChosenWorkloads, workloadMarks } from './queries.ts';
import { table } from './table.ts';

const inClasses = 'qos_class=~"$qos"';
const inGroups = 'group=~"$group"';

/** The workload and class of a pod are on its info, or with --metrics.compact on its group. */
const podsOfClasses = anyOf([metrics.podInfo, metrics.podComparatorGroup], ofChosenWorkloads, inClasses);

/** The picker's option for the workloads without a team. */
export const noTeam = '(no team)';
const option = `absent(none{team="${noTeam}"})`;
const isNoTeamChosen = `on () (label_replace(${option}, "team", "", "team", "$team") unless ${option})`;
const ofTeam = (matcher: string): string => select(metrics.workloadTeam.name, inNamespaces, matcher);

/** The series for the rank exists without the sizes of workloads, and the one for replicas also covers runs and static pods. */
const workloads = anyOf([metrics.workloadReplicas, metrics.workloadEarliestRank], inNamespaces);

/** Keeps the workloads of the chosen teams. @param all has at least the workloads of the vector. */
export function ofTeams(vector: string, all = workloads): string {
  const withoutTeam = `${all} and ${isNoTeamChosen} unless on (${workloadKey}) ${ofTeam('team!~"$team"')}`;
  return `${vector} and on (${workloadKey}) (${ofTeam('team=~"$team"')} or ${withoutTeam})`;
}

/** The pods of the chosen teams, workloads and classes, with their class. */
export const describedPods = `(${ofTeams(podsOfClasses)})`;

/** The groups of the pods that the other three pickers choose. */
export const pickedGroups = (matcher = ''): string =>
  select(metrics.podComparatorGroup.name, 'basis="now"', inNamespaces, inGroups, matcher);

/** Applies all pickers to pods. Those on unranked nodes have no group, and are left out. */
export const ofPickedPods = (vector: string, groupMatcher = ''): string =>
  `${vector} and on (${podNameKey}) ${pickedGroups(groupMatcher)} and on (${podNameKey}) ${describedPods}`;

/** A workload has the class and group of its row. Static pods and the single runs of a family have no row. */
const pickedRows = `(${ofTeams(select(metrics.workloadEarliestRank.name, ofChosenWorkloads, inClasses, inGroups), select(metrics.workloadEarliestRank.name, inNamespaces))})`;

/** Applies all pickers to workloads. */
export const ofPickedWorkloads = (vector: string): string =>
  `${vector} and on (${workloadKey}) ${pickedRows}`;

/** The same for alerts, to which rules can add a label `cluster` that evictrank's series lack. */
export const ofPickedAlerts = (vector: string): string =>
  `${vector} and on (namespace, workload_kind, workload) ${pickedRows}`;

/** A table of workloads. One query marks the rows that the pickers leave out, so that not every column needs the joins. */
export const pickedTable: typeof table = (spec) =>
  table({
    ...spec,
    hiddenRows: `group by (${workloadKey}) ${anyOf([...workloadMarks, metrics.workloadEarliestRank], ofChosenWorkloads)} unless on (${workloadKey}) ${pickedRows}`,
  });
