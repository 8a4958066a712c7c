import { fileURLToPath } from 'node:url';
import { parseQuantity } from '../../../../../src/base/foundation/quantity.ts';
import { parseList } from '../../../../../src/base/kubernetes/documents.ts';
import { parseManifests } from '../../../../../src/base/kubernetes/manifests.ts';
import { kinds } from '../../../../../src/base/kubernetes/objects.ts';
import { parseStatsSummary } from '../../../../../src/base/kubernetes/stats-summary.ts';
import { type Admission, admitWorkloads } from '../../../../../src/plan/placement/admission.ts';
import { wantedWorkloads } from '../../../../../src/plan/placement/wanted-workloads.ts';
import { buildKubernetesCluster } from '../../../../../src/rank/cluster/kubernetes-cluster.ts';
import { objectScheduling } from '../../../../../src/rank/cluster/nodes/scheduling.ts';
import { rankNode } from '../../../../../src/rank/ranking/rank-node.ts';
import type { Workload } from './generated.ts';

export const recordingFile = fileURLToPath(new URL('recorded.json.gz', import.meta.url));

export interface Trial {
  readonly workload: Workload;
  /** Replicas that the scheduler found no node for. */
  readonly pending: number;
}

/** The lists of the API server, and what the scheduler did with each workload. */
export interface Recording {
  readonly nodes: unknown;
  readonly pods: unknown;
  readonly trials: readonly Trial[];
}

/** The answer of `admit` for each trial. The nodes have no kubelets, so they get the summary of an idle node. */
export function predict(recording: Recording): readonly Admission[] {
  const nodes = [...parseList(recording.nodes, kinds.nodes)];
  const summaries = nodes.map(({ name, capacityBytes }) =>
    parseStatsSummary({
      node: { nodeName: name, memory: { availableBytes: capacityBytes, workingSetBytes: 0 } },
      pods: [],
    }),
  );
  const pods = [...parseList(recording.pods, kinds.pods)];
  const kubernetes = buildKubernetesCluster(
    { nodes, pods, summaries, jobs: [], events: [], priorityClasses: [], unusable: [] },
    { priorityClasses: new Map(), evaluatedAtMs: 0 },
  );
  const threshold = { quantity: parseQuantity('100Mi') };
  const ranked = kubernetes.cluster.nodes.map((node) => rankNode(node, undefined, { threshold }));
  return recording.trials.flatMap(({ workload }) => {
    const manifests = parseManifests('generated', JSON.stringify(workload), 'default');
    const { wanted } = wantedWorkloads(
      manifests,
      { priorities: [], workloads: [], nodes: ranked },
      new Map(),
    );
    return admitWorkloads(ranked, wanted, objectScheduling(kubernetes));
  });
}
