import type { EarlierRequests } from '../cluster/hourly-specs.ts';
import type { OwnedPod, Pod, WorkloadKey } from '../cluster/pod.ts';
import type { InputProblem } from '../cluster/problem.ts';

export interface PodPeak {
  /** Highest working set in the window. */
  readonly peakBytes: number;
  /** Share of hours with a peak above their request, among hours with data; undefined if the request is unknown. */
  readonly timeOverRequestRatio: number | undefined;
  /** The highest ratio of an hour's peak to its request. Only if the pod was resized. */
  readonly requestRatio?: number | undefined;
  /** Hours with data. */
  readonly observedHours: number;
}

type PodName = Pick<Pod, 'cluster' | 'namespace' | 'name'>;

/** Read access to the window, valid until the next `update`. Sends no queries. */
export interface PeakWindow {
  /** Share of the window's hours that have been read, 0 to 1. */
  readonly coverageRatio: number;
  readonly problems: readonly InputProblem[];
  /** Of the pod that had this name in the last update, within its lifetime. */
  podPeak(pod: PodName & Pick<Pod, 'requestBytes'>, earlier?: EarlierRequests): PodPeak | undefined;
  /**
   * The highest peak of any of the workload's pods in each hour, including deleted pods. Oldest hour first, the current one
   * last; NaN = no data. Undefined if nothing is known. Returns a copy.
   */
  workloadHours(workload: WorkloadKey): readonly number[] | undefined;
  /** The same for all pods that had this name. A leak may show only over several of them. */
  hoursOfName(pod: PodName): readonly number[] | undefined;
}

export type WindowPod = OwnedPod & Pick<Pod, 'createdAtMs'>;

export interface WindowRefresh {
  readonly evaluatedAtMs: number;
  readonly pods: readonly WindowPod[];
  /** The usage source of this refresh; undefined = none. */
  readonly usageMetric: string | undefined;
}

export interface PeakWindowKeeper {
  /** True if it has only the pods of the refresh, and not the deleted ones of their workloads. */
  readonly isPartial?: boolean;
  /**
   * Updates the window to the evaluation time, and reads more history for a limited time. If a query fails, it is reported
   * as a problem and the refresh continues.
   */
  update(refresh: WindowRefresh): Promise<PeakWindow>;
}

export interface HourlyWindowKeeper extends PeakWindowKeeper {
  /** The current hours of one pod within its lifetime, even during an update. */
  podHours(pod: PodName): readonly PodHour[] | undefined;
}

/** One hour of a pod. The newest one is still incomplete. */
interface PodHour {
  readonly endsAtMs: number;
  /** Highest working set; undefined = no data, or not read yet. */
  readonly peakBytes: number | undefined;
}

/** An empty window, for sources without a history and commands that don't need one. */
export const noWindow: PeakWindow = {
  coverageRatio: 0,
  problems: [],
  podPeak: () => undefined,
  workloadHours: () => undefined,
  hoursOfName: () => undefined,
};

export const noWindowKeeper: PeakWindowKeeper = { update: () => Promise.resolve(noWindow) };
