import { z } from 'zod';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { hourAt, hourMs } from '../../../base/foundation/time.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { summaryOfPod } from '../../../explain/advice/remedies/covering-request.ts';
import { nearLimitAdvice } from '../../../explain/sizing/limit-peak.ts';
import { cacheNote } from '../../../explain/sizing/page-cache.ts';
import { advisedChange, busierSentence } from '../../../explain/sizing/plan-entry.ts';
import { fileNameIn } from '../../../rank/cluster/names/names.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { clusterParameter, name, podPath, type Unwritten } from '../../answers/schema.ts';
import { type RequestAdvice, requestAdviceOf } from '../../answers/workloads/request-advice.ts';
import { subsets, workloadFilter } from '../../answers/workloads/workload-filter.ts';
import { waitingText } from '../../answers/workloads/workload-lead.ts';
import { workloadRatios, workloadRatiosOf } from '../../answers/workloads/workload-ratios.ts';
import type { WorkloadList } from '../../answers/workloads/workloads.ts';
import {
  type WorkloadPeaks,
  type WorkloadRow,
  workloadList,
  workloadListOf,
  workloadPeaks,
  workloadsCsv,
} from '../../answers/workloads/workloads.ts';
import { patchFile } from '../../report/patch-file.ts';
import { yamlText } from '../../report/yaml-text.ts';
import { conditionLookup } from '../metrics/met-conditions.ts';
import { type ApiDeps, findPod, operation, snapshotOf } from './operation.ts';
import { reviewDownload } from './review-download.ts';

export const listWorkloadRatios = operation({
  id: 'listWorkloadRatios',
  method: 'get',
  path: '/api/v1/workload-ratios',
  summary: 'The workloads with the highest ratios, with QoS class, group and rank',
  query: z.strictObject({
    cluster: name.optional(),
    limit: z.coerce.number().int().min(1).max(1000).default(10),
    exclude: z.literal('protected').optional().describe('Leave out the workloads that are never evicted.'),
    list: z
      .literal('overview')
      .optional()
      .describe(
        'Choose the rows as the overview does: up to limit workloads with a request, and the five largest without one. Workloads that are never evicted are left out, unless no node of their cluster evicts for memory.',
      ),
  }),
  answer: workloadRatios,
  isOfSnapshotAlone: true,
  answerTo: (query, deps) => workloadRatiosOf(snapshotOf(deps), query),
});

export const listWorkloads = operation({
  id: 'listWorkloads',
  method: 'get',
  path: '/api/v1/workloads',
  summary: 'Peak, request, recommended request and findings of each workload',
  query: z.strictObject({
    cluster: name.optional(),
    namespace: name.optional(),
    kind: name.optional().describe('Kind of the owner, such as Deployment; case-insensitive.'),
    team: name.optional().describe('With --team-label.'),
    search: name.optional().describe('Part of namespace/name, or a workload such as deploy/api.'),
    workload: name
      .optional()
      .describe('Its name. The answer then has the advice for it. Only for json and csv.'),
    include: z
      .literal('idle')
      .optional()
      .describe('Also list the workloads that have no pod now, and a family in place of its runs.'),
    only: z
      .enum(subsets)
      .optional()
      .describe(
        'Only the workloads with an open decision, or those of one row in the table of unused memory.',
      ),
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
    if (format === 'html' || format === 'patch') {
      if (choice.workload !== undefined)
        throw new UsageError(`format=${format} does not take the parameter workload`, {
          remedy: 'use the parameter search',
        });
      return reviewDownload({ format, ...choice }, deps);
    }
    const snapshot = snapshotOf(deps);
    const list = workloadListOf(snapshot, choice, conditionLookup(snapshot));
    const first = choice.workload === undefined ? undefined : list.workloads[0];
    if (format === 'json') return first ? { ...list, ...leadOf(first, snapshot) } : list;
    return new File([workloadsCsv(list.workloads, snapshot)], fileNameIn('workloads.csv', choice.cluster), {
      type: 'text/csv',
    });
  },
});

function leadOf(
  row: Unwritten<WorkloadRow>,
  snapshot: Snapshot,
): Unwritten<Pick<WorkloadList, 'advice' | 'nearLimit' | 'waiting'>> {
  const key = workloadKeyText({
    cluster: row.cluster,
    namespace: row.namespace,
    kind: row.workloadKind,
    name: row.workload,
  });
  const summary = snapshot.workloads.find(({ workload }) => workloadKeyText(workload) === key);
  const nearLimit = summary && nearLimitAdvice(summary, snapshot.plan?.get(key));
  const waiting = summary && waitingText(summary.workload, snapshot.waitingPods);
  return {
    advice: summary && adviceFor(summary, snapshot),
    ...(nearLimit && { nearLimit }),
    ...(waiting && { waiting }),
  };
}

function adviceFor(summary: WorkloadSummary, snapshot: Snapshot): Unwritten<RequestAdvice> | undefined {
  const advice = requestAdviceOf(summary, snapshot);
  const entry = snapshot.plan?.get(workloadKeyText(summary.workload));
  const patchJson = entry && advisedChange(entry).patchJson;
  if (advice === undefined) return undefined;
  const withCache = (text: string | null | undefined): string | undefined =>
    sentences(text ?? undefined, cacheNote(summary)).join(' ') || undefined;
  const { cluster } = summary.workload;
  const isFleet = clustersIn(snapshot.nodes).length > 1;
  const comments = sentences(isFleet && `Measured only in the cluster ${cluster}.`, busierSentence(entry));
  const head = comments.length > 0 ? patchFile(comments, []) : '';
  return {
    ...advice,
    // The note of a question has only its answers, and the cache is one of its facts.
    ...(advice.isQuestion ? { why: withCache(advice.why) } : { note: withCache(advice.note) }),
    yaml: patchJson && `${head}${yamlText(JSON.parse(patchJson))}`,
  };
}

export const getWorkloadPeaks = operation({
  id: 'getWorkloadPeaks',
  method: 'get',
  path: '/api/v1/pods/{namespace}/{pod}/workload-peaks',
  summary: "Hourly memory peaks of a pod's workload, replaced pods included",
  pathParameters: podPath,
  query: clusterParameter,
  answer: workloadPeaks,
  problems: [404],
  answerTo(given, deps) {
    const snapshot = snapshotOf(deps);
    return peaksOf(summaryOfPod(findPod(snapshot, given).ranked, snapshot), deps);
  },
});

export const getPeaksOfWorkload = operation({
  id: 'getPeaksOfWorkload',
  method: 'get',
  path: '/api/v1/workloads/{namespace}/{kind}/{workload}/peaks',
  summary: 'Hourly memory peaks of a workload, also if it has no pod now',
  pathParameters: z.strictObject({ namespace: name, kind: name, workload: name }),
  query: clusterParameter,
  answer: workloadPeaks,
  problems: [404],
  answerTo({ workload: wanted, ...filter }, deps) {
    const isChosen = workloadFilter(filter);
    const summary = snapshotOf(deps).workloads.find(
      ({ workload }) => workload.name === wanted && isChosen(workload, undefined),
    );
    if (summary === undefined)
      throw new NotFoundError(`there is no ${filter.kind} ${filter.namespace}/${wanted} in the data`);
    return peaksOf(summary, deps);
  },
});

async function peaksOf(
  summary: WorkloadSummary | undefined,
  deps: ApiDeps,
): Promise<Unwritten<WorkloadPeaks>> {
  const snapshot = snapshotOf(deps);
  // The summary of static pods is about several programs, so its peak and its request may be of two different pods.
  if (summary?.isStatic) return { requestBytes: undefined, limitBytes: undefined, hours: [] };
  const hours = (summary && (await deps.workloadHours?.(snapshot, summary.workload))) ?? [];
  const firstHour = hourAt(snapshot.evaluatedAtMs) - hours.length + 1;
  return {
    requestBytes: summary?.requestBytes,
    limitBytes: summary?.limitBytes,
    hours: hours.map((bytes, i) => ({
      endsAt: new Date((firstHour + i) * hourMs).toISOString(),
      peakBytes: Number.isNaN(bytes) ? undefined : bytes,
    })),
  };
}
