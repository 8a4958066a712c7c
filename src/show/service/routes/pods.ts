import { podList, podListOf, podListParameters, podPeaks } from '../../answers/pods/pods.ts';
import { clusterParameter, podPath } from '../../answers/schema.ts';
import { findPod, operation, snapshotOf } from './operation.ts';

export const listPods = operation({
  id: 'listPods',
  method: 'get',
  path: '/api/v1/pods',
  summary: 'Pods matching the filters, paginated',
  query: podListParameters,
  answer: podList,
  isOfSnapshotAlone: true,
  answerTo: (query, deps) => podListOf(snapshotOf(deps), query),
});

export const getPodPeaks = operation({
  id: 'getPodPeaks',
  method: 'get',
  path: '/api/v1/pods/{namespace}/{pod}/peaks',
  summary: 'Hourly memory peaks of a pod in the window',
  pathParameters: podPath,
  query: clusterParameter,
  answer: podPeaks,
  problems: [404],
  answerTo(given, deps) {
    const { pod } = findPod(snapshotOf(deps), given).ranked;
    return {
      namespace: pod.namespace,
      pod: pod.name,
      requestBytes: pod.requestBytes,
      hours: (deps.podHours(pod) ?? []).map(({ endsAtMs, peakBytes }) => ({
        endsAt: new Date(endsAtMs).toISOString(),
        peakBytes,
      })),
    };
  },
});
