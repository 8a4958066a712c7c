/** The workloads whose requests the plan raises or lowers. */
import { workloadKey } from '../../src/alerts/promql.ts';
import { maxBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { advisedBetweenRuns, planStatus } from './fit-queries.ts';
import { links } from './links.ts';
import { noRequest, statuses } from './look.ts';
import { pickedTable } from './pickers.ts';
import { labeled, ofChosenWorkloads, workloadValue } from './queries.ts';
import { type Columns, inMebibytes } from './table.ts';

const change = workloadValue(metrics.workloadPlanChange);
const peak = workloadValue(metrics.workloadMemoryPeak);
const request = workloadValue(metrics.workloadMemoryRequest);
const advised = workloadValue(metrics.workloadAdvisedRequest);

const betweenRuns = maxBy(workloadKey, advisedBetweenRuns(ofChosenWorkloads));

/** A workload that is over its request needs more even if its change is held back. */
const raised = `(${change} > 0 or ${peak} > ${request} and ${workloadValue(metrics.workloadPlanStatus)} or ${betweenRuns})`;
/** A cut that needs a decision has no patch, but its alert names this amount. */
const freed = `((-${change} or (${request} - ${advised}) * ${workloadValue(metrics.workloadReplicas)}) > 0)`;

const among = (rows: string, vector: string): string => `${vector} and on (${workloadKey}) ${rows}`;

function requestColumns(rows: string): Columns {
  return {
    Workload: { label: 'workload', links: links.workloadInRange },
    Namespace: { label: 'namespace' },
    'Pod request': { ...inMebibytes(among(rows, request)), shown: noRequest, pixels: 100 },
    'New pod total': {
      ...inMebibytes(among(rows, advised)),
      pixels: 115,
    },
  };
}

const shared = { width: 24, height: 8, descending: true, noValue: 'None found' } as const;
const source =
  "Requests are the pod's total, including sidecars. The advice is that of `evictrank review`, and is missing in the minutes after evictrank starts.";

export const changeTables = [
  pickedTable({
    ...shared,
    title: 'Workloads that may need more',
    description: `The workload whose peak is furthest above its request comes first. Click its name for the step to take. ${source}`,
    sortBy: { expr: among(raised, `${peak} - ${request}`) },
    labels: [
      among(
        raised,
        `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, status`, select(metrics.workloadPlanStatus.name, ofChosenWorkloads))} or on (${workloadKey}) ${labeled(betweenRuns, 'status', 'ready')})`,
      ),
    ],
    columns: {
      ...requestColumns(raised),
      Status: { label: 'status', shown: { ...statuses, ready: statuses.raise }, pixels: 135 },
    },
  }),
  pickedTable({
    ...shared,
    title: 'Workloads that can free the most',
    description: `Can be freed is the sum over all pods of the workload. The tile at the top counts only the changes that have a patch. ${source}`,
    sortBy: 'Can be freed',
    labels: [among(freed, planStatus(ofChosenWorkloads))],
    columns: {
      ...requestColumns(freed),
      'Can be freed': {
        expr: freed,
        unit: 'bytes',
        level: 'anyIsWithin',
        pixels: 130,
      },
      Status: { label: 'status', shown: statuses, pixels: 135 },
    },
  }),
];
