import { z } from 'zod';
import { name } from '../../answers/schema.ts';
import { workloadList, workloadListOf, workloadsCsv } from '../../answers/workloads.ts';
import { operation, snapshotOf } from './operation.ts';
import { reviewDownload } from './review-download.ts';

export const listWorkloads = operation({
  id: 'listWorkloads',
  method: 'get',
  path: '/api/v1/workloads',
  summary: 'Peak, request, recommended request and findings of each workload',
  query: z.strictObject({
    cluster: name.optional(),
    namespace: name.optional(),
    kind: name.optional().describe('Kind of the owner, such as Deployment; case-insensitive.'),
    format: z
      .enum(['json', 'csv', 'html', 'patch'])
      .default('json')
      .describe('html is the report of evictrank review, and patch its patches for kustomize.'),
  }),
  answer: workloadList,
  otherMediaTypes: ['text/csv', 'text/html', 'application/yaml'],
  problems: [404],
  isOfSnapshotAlone: true,
  answerTo({ format, ...choice }, deps) {
    if (format === 'html' || format === 'patch') return reviewDownload({ format, ...choice }, deps);
    const snapshot = snapshotOf(deps);
    const list = workloadListOf(snapshot, choice);
    if (format === 'json') return list;
    return new File([workloadsCsv(list.workloads, snapshot)], 'workloads.csv', { type: 'text/csv' });
  },
});
