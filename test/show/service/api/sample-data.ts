import { NotFoundError } from '../../../../src/base/foundation/errors.ts';
import { explainNodeHour } from '../../../../src/explain/advice/causes/node-memory.ts';
import { explainEviction } from '../../../../src/explain/incidents/past-eviction.ts';
import type { ScrapedEviction } from '../../../../src/explain/incidents/pod-end.ts';
import type { PodDetail } from '../../../../src/rank/cluster/pods/pod-detail.ts';
import { problem } from '../../../../src/rank/cluster/problems/problem.ts';
import type { Snapshot } from '../../../../src/rank/ranking/snapshot.ts';
import { pastEvictionOf } from '../../../../src/show/answers/incidents/past.ts';
import type { PastReader } from '../../../../src/sources/past.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../../support/plain-scope.ts';
import { parseResourceList } from '../../../support/resource-list.ts';

/** Two nodes: one with a pod of every group and a tie, one without usage data. */
export function sampleSnapshot(): Snapshot {
  const pods = [
    podOf({ name: 'api', usageBytes: 300, requestBytes: 200, priority: 5, priorityClass: 'mid' }),
    podOf({ name: 'batch', usageBytes: 400, requestBytes: 0, priority: -10, qosClass: 'BestEffort' }),
    podOf({ name: 'quiet', usageBytes: undefined }),
    podOf({ name: 'web-1', qosClass: 'Guaranteed' }),
    podOf({ name: 'web-2', qosClass: undefined, uid: undefined }),
    podOf({ name: 'agent', namespace: 'kube-system', isStatic: true }),
  ];
  const blind = podOf({ name: 'blind', node: 'n2', usageBytes: undefined });
  const snapshot = snapshotOf(
    [
      nodeOf({ pods, allocatableBytes: 1000 }),
      nodeOf({ name: 'n2', pods: [blind], capacityBytes: undefined }),
    ],
    { peaks: { api: 700, batch: 500 } },
  );
  return {
    ...snapshot,
    inputs: [
      { id: 'pods', outcome: 'ok', source: 'kube_pod_info', series: 7, error: undefined },
      { id: 'job_owner', outcome: 'failed', source: undefined, series: 0, error: 'it broke' },
    ],
    problems: [problem('node_without_usage', { subject: 'n2', message: 'no usage', remedy: 'look' })],
  };
}

export const sampleDetail: PodDetail = {
  isQosClassReported: true,
  spec: {
    containers: [
      {
        name: 'api',
        requests: parseResourceList({ cpu: '500m', memory: '150' }),
        limits: parseResourceList({ cpu: '1' }),
      },
      { name: 'log', requests: {}, limits: {} },
    ],
    initContainers: [
      { name: 'proxy', isSidecar: true, requests: parseResourceList({ memory: '50' }), limits: {} },
      { name: 'setup', isSidecar: false },
    ],
  },
  restartPolicy: 'Always',
  lastTerminations: [{ container: 'api', reason: 'OOMKilled' }],
  gaps: ['Something is not visible.'],
};

const sampleEviction: ScrapedEviction = {
  cluster: undefined,
  namespace: 'default',
  name: 'batch',
  workload: { kind: 'Pod', name: 'batch' },
  node: 'n1',
  uid: undefined,
  cause: 'evicted',
  isScraped: true,
  afterMs: 1_000,
  beforeMs: 61_000,
  signal: 'memory.available',
  evidence: 'status',
  replacement: undefined,
};

/** One eviction, and a node without known history. */
export const samplePast: PastReader = {
  nodeAt: () => Promise.resolve(sampleSnapshot()),
  async ask<Answer>(key: string) {
    const snapshot = sampleSnapshot();
    const [node] = snapshot.nodes;
    const incident = { startMs: 1_000, endMs: 61_000, isOver: true, evictions: [sampleEviction], hours: [] };
    if (node === undefined) throw new Error('the sample has no node');
    const keys = plainScope.labels.cadvisor;
    const hour = {
      keys,
      endMs: 1_000,
      node: [],
      allPods: [],
      cache: [],
      pods: [],
      podsCreatedMs: [],
      usualOutsideBytes: undefined,
    };
    const answers: Readonly<Record<string, unknown>> = {
      evictions: { evictions: [sampleEviction], unattributed: [], unchecked: [] },
      eviction: pastEvictionOf({
        ...explainEviction(sampleEviction, [sampleEviction], { snapshot, node, hour, incident }),
        pressure: undefined,
        caveats: [],
      }),
      memory: explainNodeHour(hour, node),
      disk: { signal: 'imagefs.available', points: [{ at: '2023-11-14T22:13:00.000Z', available: 5 }] },
      kills: {
        kills: [{ ...sampleEviction, cause: 'oom_killed', container: 'main', kill: {} }],
        caveats: [],
      },
    };
    const answer = answers[key.split(' ')[0] ?? ''];
    if (answer === undefined) throw new NotFoundError(`the sample has no ${key}`);
    return answer as Answer;
  },
};
