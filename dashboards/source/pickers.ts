/**
 * The pickers for team, QoS class and group need joins, because most series lack these labels. A selector for a metric without
 * the label matches only for "All", which keeps what has no team, class or group. A `vector` has no `or` outside of parentheses.
 */
import { podNameKey, workloadKey } from '../../src/alerts/promql.ts';
import { select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { anyOf, groupOf, inNamespaces, ofChosenWorkloads, workloadMarks } from './queries.ts';
import { table } from './table.ts';

const inTeams = 'team=~"$team"';
const inClasses = 'qos_class=~"$qos"';
const inGroups = 'group=~"$group"';

/** The workload and class of a pod are on its info, or with --metrics.compact on its group. */
const podsOfClasses = anyOf([metrics.podInfo, metrics.podComparatorGroup], ofChosenWorkloads, inClasses);

/** Keeps the running workloads of the chosen teams. */
export const ofTeams = (vector: string): string =>
  `${vector} and on (${workloadKey}) ${anyOf([metrics.workloadTeam, metrics.workloadReplicas], inNamespaces, inTeams)}`;

/** The pods of the chosen teams, workloads and classes, with their class. */
export const describedPods = `(${ofTeams(podsOfClasses)})`;

/** The groups of the pods that the other three pickers choose. */
export const pickedGroups = (matcher = ''): string =>
  select(metrics.podComparatorGroup.name, 'basis="now"', inNamespaces, inGroups, matcher);

/** Applies all pickers to pods. Those on unranked nodes have no group, and are left out. */
export const ofPickedPods = (vector: string, groupMatcher = ''): string =>
  `${vector} and on (${podNameKey}) ${pickedGroups(groupMatcher)} and on (${podNameKey}) ${describedPods}`;

/** A workload is in a class and group if one of its pods is, or may be because its group is unknown. */
const members = `${podsOfClasses} unless on (${podNameKey}) ${groupOf(`${inNamespaces},group!~"$group"`)}`;
const membersOrResting = `(${members} or ${select(metrics.workloadMemoryPeak.name, inNamespaces, inClasses, inGroups)})`;

/** Applies team, class and group to running workloads. */
export const ofPickedWorkloads = (vector: string): string =>
  `${ofTeams(vector)} and on (${workloadKey}) (${members})`;

/** The same for alerts. Their workloads may have no pods, and rules can add a label `cluster` that evictrank's series lack. */
export function ofPickedAlerts(vector: string): string {
  const join = 'and on (namespace, workload_kind, workload)';
  return `${vector} ${join} ${anyOf([metrics.workloadTeam, metrics.workloadMemoryPeak], inNamespaces, inTeams)} ${join} ${membersOrResting}`;
}

/** A table of workloads. Two queries mark the rows that the pickers leave out, so that not every column needs the joins. */
export const pickedTable: typeof table = (spec) =>
  table({
    ...spec,
    hiddenRows: [
      anyOf([metrics.workloadTeam, ...workloadMarks], inNamespaces, inTeams),
      membersOrResting,
    ].map(
      (picked) =>
        `group by (${workloadKey}) ${anyOf(workloadMarks, ofChosenWorkloads)} unless on (${workloadKey}) ${picked}`,
    ),
  });
