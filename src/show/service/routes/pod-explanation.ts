import { workloadOfPod } from '../../../explain/advice/remedies/covering-request.ts';
import { podVerdict } from '../../../explain/dangers/pod-verdict.ts';
import { explainedPod, podExplanation, wasLastKilled } from '../../answers/pods/pod-explanation.ts';
import { podLeadOf } from '../../answers/pods/pod-lead.ts';
import { clusterAndTime, podPath } from '../../answers/schema.ts';
import { findPod, operation, snapshotAt } from './operation.ts';

export const getPod = operation({
  id: 'explainPod',
  method: 'get',
  path: '/api/v1/pods/{namespace}/{pod}',
  summary: 'Why a pod has its rank, and what would change it',
  pathParameters: podPath,
  query: clusterAndTime,
  answer: podExplanation,
  problems: [404],
  async answerTo({ at, ...given }, deps) {
    const snapshot = await snapshotAt(deps, at, given);
    const found = findPod(snapshot, given);
    const explained = explainedPod(snapshot, found, {
      detail: await deps.readPodDetail?.(found.ranked.pod, snapshot.evaluatedAtMs),
    });
    const { summary } = workloadOfPod(found.ranked, snapshot);
    const verdict = podVerdict(found, summary, snapshot, wasLastKilled(explained));
    return { ...explained, verdict: podLeadOf({ explained, found, verdict, snapshot }) };
  },
});
