/** The choice of teams. */
import { workloadKey } from '../../src/alerts/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { anyOf, everyWorkload, labeled, ofChosenWorkloads, workloadMarks } from './queries.ts';
import { table } from './table.ts';

/** The marks have no team, so only "All" matches them. */
const chosen = (marks: typeof workloadMarks): string =>
  anyOf('evictrank_workload_', [metrics.workloadTeam, ...marks], 'team=~"$team"');

/** For workloads that have pods. @param vector has no `or` outside of parentheses. */
export const ofTeams = (vector: string): string =>
  `${vector} and on (${workloadKey}) ${chosen([metrics.workloadReplicas])}`;

/** A table of workloads. One query marks the rows of other teams, so that not every column needs the join. */
export const tableOfTeams: typeof table = ({ labels = [], ...spec }) => {
  const others = labeled(
    `group by (${workloadKey}) (${everyWorkload(ofChosenWorkloads).join(' or ')}) unless on (${workloadKey}) ${chosen(workloadMarks)}`,
    'hidden',
    'yes',
  );
  const filters = [{ fieldName: 'hidden', config: { id: 'equal', options: { value: 'yes' } } }];
  return table({ ...spec, labels: [...labels, others] })
    .withTransformation({ id: 'filterByValue', options: { type: 'exclude', match: 'any', filters } })
    .withTransformation({ id: 'organize', options: { excludeByName: { hidden: true } } });
};
