/** The choice of teams. */
import { workloadKey } from '../../src/alerts/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { anyOf, everyWorkload, labeled, ofChosenWorkloads, workloadMarks } from './queries.ts';
import { table } from './table.ts';

/** Only the first metric has a team, so only "All" matches the others. */
const chosen = anyOf('evictrank_workload_', [metrics.workloadTeam, ...workloadMarks], 'team=~"$team"');

/** @param vector has no `or` outside of parentheses. */
export const ofTeams = (vector: string): string => `${vector} and on (${workloadKey}) ${chosen}`;

/** A table of workloads. One query marks the rows of other teams, so that not every column needs the join. */
export const tableOfTeams: typeof table = ({ labels = [], ...spec }) => {
  const others = labeled(
    `group by (${workloadKey}) (${everyWorkload(ofChosenWorkloads).join(' or ')}) unless on (${workloadKey}) ${chosen}`,
    'hidden',
    'yes',
  );
  const filters = [{ fieldName: 'hidden', config: { id: 'equal', options: { value: 'yes' } } }];
  return table({ ...spec, labels: [...labels, others] })
    .withTransformation({ id: 'filterByValue', options: { type: 'exclude', match: 'any', filters } })
    .withTransformation({ id: 'organize', options: { excludeByName: { hidden: true } } });
};
