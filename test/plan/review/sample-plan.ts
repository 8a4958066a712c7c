import type { QosClass } from '../../../src/base/kubelet/qos.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts, type SizingSettings } from '../../../src/plan/review/workload-sizing.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import type { Report } from '../../../src/show/report/report.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, settings } from './sample-review.ts';

/** A workload with one pod. Amounts are in Mi. */
export interface SampleWorkload {
  readonly request: number;
  readonly peak: number;
  readonly limit?: number;
  /** The default is that of `podOf`. */
  readonly kind?: string;
  readonly qosClass?: QosClass;
  readonly facts?: Partial<WorkloadSummary>;
  readonly hourly?: Partial<NonNullable<WorkloadSummary['hourly']>>;
}

export interface SamplePlan {
  readonly report: Report;
  /** What the service would publish. */
  readonly snapshot: Snapshot;
}

export const killed: SampleWorkload = {
  request: 384,
  peak: 510,
  limit: 512,
  facts: {
    oomKills: 3,
    killedAtLimitBytes: mi(512),
    killedContainers: [{ name: 'app', proof: 'limit_reached', limitBytes: mi(512), isLimitRaised: false }],
  },
};

export const leaking: SampleWorkload = {
  request: 1024,
  peak: 2000,
  limit: 2048,
  facts: { oomKills: 2, leak: { growthBytesPerHour: mi(100), resets: 2 } },
};

/** Reviews the workloads, by name, on one node. By default, it has plenty of room. */
export function samplePlan(
  given: Readonly<Record<string, SampleWorkload>>,
  flags: Partial<SizingSettings> = {},
  allocatable = 128_000,
): SamplePlan {
  const pods = Object.entries(given).map(([name, { request, peak, qosClass = 'Burstable', kind }]) =>
    podOf({
      namespace: 'shop',
      name,
      qosClass,
      ...(kind && { workload: { kind, name } }),
      requestBytes: mi(request),
      usageBytes: mi(peak),
    }),
  );
  const usedBytes = pods.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0);
  const memory = {
    capacityBytes: mi(allocatable + 100),
    allocatableBytes: mi(allocatable),
    workingSetBytes: usedBytes,
  };
  const measured = snapshotOf([nodeOf({ ...memory, podsWorkingSetBytes: usedBytes, pods })], {
    peaks: Object.fromEntries(pods.map(({ name, usageBytes = 0 }) => [name, usageBytes])),
  });
  const workloads = measured.workloads.map((summary) => {
    const { limit, facts, hourly } = given[summary.workload.name] ?? {};
    return {
      ...summary,
      oomKills: 0,
      limitBytes: limit && mi(limit),
      hourly: summary.hourly && { ...summary.hourly, spanHours: 168, ...hourly },
      ...facts,
    };
  });
  const review = reviewCapacity(
    { ...measured, workloads },
    {
      ...noFacts,
      source: 'prometheus',
      unchecked: [],
      nodeCpuCores: () => 4,
      specOf: ({ name }) => app(given[name]?.request ?? 0, given[name]?.limit),
    },
    { ...settings, ...flags },
  );
  return {
    report: { ...chooseWorkloads(review, choiceOf({})), windowSeconds: 7 * 86_400 },
    snapshot: { ...measured, workloads, plan: planEntries(planOf(review)) },
  };
}
