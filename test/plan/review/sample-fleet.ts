import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import type { Fleet } from '../../../src/plan/review/fleet-plan.ts';
import { type Review, reviewCapacity } from '../../../src/plan/review/review.ts';
import { buildSnapshot } from '../../../src/plan/review/sized-snapshot.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { nodeOf, podOf, settings as snapshotSettings, windowOf } from '../../rank/ranking/sample-snapshot.ts';
import type { SampleWorkload } from './sample-plan.ts';
import { app, mi, settings } from './sample-review.ts';

/** The Deployment `shop/api` in one cluster, which has one node. Amounts are in Mi. */
export interface SampleCluster {
  readonly request: number;
  readonly peak: number;
  readonly limit?: number;
  readonly allocatable?: number;
  readonly facts?: SampleWorkload['facts'];
}

export type SampleClusters = Readonly<Record<string, SampleCluster>>;

function reviewOfClusters(given: SampleClusters, changesLimits: boolean): Review {
  const nodes = Object.entries(given).map(([cluster, { request, peak, allocatable = 128_000 }]) =>
    nodeOf({
      cluster,
      capacityBytes: mi(allocatable + 100),
      allocatableBytes: mi(allocatable),
      workingSetBytes: mi(peak),
      pods: [
        podOf({ cluster, namespace: 'shop', name: 'api', requestBytes: mi(request), usageBytes: mi(peak) }),
      ],
    }),
  );
  const windowIn = (cluster = '') => windowOf({ api: mi(given[cluster]?.peak ?? 0) });
  const snapshot = buildSnapshot(
    {
      cluster: { evaluatedAtMs: 1_700_000_000_000, nodes, initNeedBytes: new Map(), problems: [] },
      history: {
        ...windowIn(),
        ofPod: (pod) => windowIn(pod.cluster).ofPod(pod),
        ofWorkload: (workload, ...rest) => windowIn(workload.cluster).ofWorkload(workload, ...rest),
      },
      inputs: [],
    },
    { ...snapshotSettings, hasClusterLabel: true },
  );
  const workloads = snapshot.workloads.map((summary) => {
    const { limit, facts } = given[summary.workload.cluster ?? ''] ?? {};
    const hourly = summary.hourly && { ...summary.hourly, spanHours: 168 };
    return { ...summary, oomKills: 0, limitBytes: limit && mi(limit), hourly, ...facts };
  });
  return reviewCapacity(
    { ...snapshot, workloads },
    {
      ...noFacts,
      source: 'prometheus',
      unchecked: [],
      nodeCpuCores: () => 4,
      specOf: ({ cluster = '' }) => app(given[cluster]?.request ?? 0, given[cluster]?.limit),
    },
    { ...settings, changesLimits, onlyRaisesLimits: changesLimits },
  );
}

/** What the command has read: all clusters in one review, or the selected one and the others apart. */
export function sampleFleet(given: SampleClusters, selected?: string, raisesLimits = false): Fleet {
  const part = (isSelected: boolean): SampleClusters =>
    Object.fromEntries(
      Object.entries(given).filter(([name]) => (name === (selected ?? name)) === isSelected),
    );
  const chosen = chooseWorkloads(reviewOfClusters(part(true), raisesLimits), choiceOf({}));
  return selected === undefined
    ? { chosen }
    : { chosen, compared: reviewOfClusters(part(false), raisesLimits) };
}
