/** Compares the placement of `admit` with the real scheduler. */

import { writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { compareText } from '../../../../src/base/foundation/text.ts';
import type { Admission } from '../../../../src/plan/placement/admission.ts';
import { startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import { isBound, podsPath } from './scheduler/binding.ts';
import { nodes, residents, type Workload, workloads } from './scheduler/generated.ts';
import { predict, recordingFile, type Trial } from './scheduler/prediction.ts';

export const suite: Suite = {
  async run({ root }) {
    const api = await startControlPlane(root, { hasControllers: false });
    for (const node of nodes) await api.create('/api/v1/nodes', node);
    for (const pod of residents) await api.create(`/api/v1/namespaces/${pod.metadata.namespace}/pods`, pod);
    const lists = { nodes: await api.get('/api/v1/nodes'), pods: await api.get('/api/v1/pods') };
    const trials: Trial[] = [];
    for (const workload of workloads) {
      trials.push({ workload, pending: await countPending(workload, api) });
      if (trials.length % 50 === 0) console.log(`${trials.length} of ${workloads.length} workloads`);
    }
    writeFileSync(recordingFile, gzipSync(JSON.stringify({ ...lists, trials })));

    const predicted = predict({ ...lists, trials });
    const { gitVersion } = await api.get<{ gitVersion: string }>('/version');
    writeProofSection('scheduler', proofText(trials, predicted, gitVersion));
    const wrong = trials.filter(({ pending }, i) => pending !== predicted[i]?.pending);
    if (wrong.length > 0) throw new Error(`admit disagrees with the scheduler: ${JSON.stringify(wrong)}`);
  },
};

/** Creates the pods of a workload, waits for the scheduler's decisions, and deletes them. */
async function countPending(
  { metadata, spec: { replicas, template } }: Workload,
  api: KubernetesApi,
): Promise<number> {
  const names = Array.from({ length: replicas }, (_, i) => `${metadata.name}-${i}`);
  await Promise.all(
    names.map((name) => api.create(podsPath, { ...template, metadata: { ...template.metadata, name } })),
  );
  const pending: string[] = [];
  const bound: string[] = [];
  for (const name of names) ((await isBound(name, api)) ? bound : pending).push(name);
  // Pending pods first, or they would take the room of the others.
  for (const some of [pending, bound])
    await Promise.all(some.map((name) => api.remove(`${podsPath}/${name}`)));
  // The scheduler learns of deletions through a watch.
  await delay(100);
  return pending.length;
}

function outcomeOf({ workload, pending }: Trial): string {
  if (pending === 0) return 'All replicas';
  return pending === workload.spec.replicas ? 'No replica' : 'Some replicas';
}

function proofText(trials: readonly Trial[], predicted: readonly Admission[], version: string): string {
  const judged = trials.map((trial, i) => ({ ...trial, agrees: trial.pending === predicted[i]?.pending }));
  const rows = [...Map.groupBy(judged, outcomeOf)].map(
    ([outcome, some]) => `| ${outcome} | ${some.length} | ${some.filter(({ agrees }) => agrees).length} |`,
  );
  return `## Placement

\`npm run test:cluster -- scheduler\` gives ${trials.length} generated workloads, one at a time, to the scheduler of Kubernetes ${version} and to the
placement of \`admit\`. The cluster has ${nodes.length} Node objects in mixed pools, without kubelets. They differ in memory, CPU, pod count, GPUs, taints,
cordons and labels. The workloads have one to five replicas, and vary in requests, init containers, sidecars, pod-level resources,
tolerations, node selectors, node affinity and anti-affinity.

| Placed by the scheduler | Workloads | Same number of pending pods in \`admit\` |
|---|--:|--:|
${rows.sort(compareText).join('\n')}

The choice among the nodes that fit is not compared. All pods have the same priority, so there is no preemption. \`npm test\` replays the recorded run.`;
}
