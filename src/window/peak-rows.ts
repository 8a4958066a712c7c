import { joinKey } from '../cluster/keys.ts';
import type { OwnedPod } from '../cluster/pod.ts';
import { ownerText } from '../cluster/workload.ts';
import { valueAt } from '../foundation/maps.ts';
import { mayNameReturn } from '../inputs/lifetimes.ts';

export interface PeakRow {
  /** Oldest hour first, the current one last; NaN = no data. Whole pages fit exactly up to 64 GiB. */
  readonly hours: Float32Array;
  lastHour: number;
  /** Row of the pod's workload, which gets the same peaks and outlives the pod. */
  workload: PeakRow | undefined;
  /** Whether a pod with the same name may return, and the row is kept for it. */
  readonly mayReturn: boolean;
}

export type PeakRows = ReturnType<typeof createPeakRows>;

/** Everything that a window knows. */
export interface WindowState {
  readonly rows: PeakRows;
  /** Completed hours that have been read in full. */
  readonly readHours: Set<number>;
}

/** Rows share larger arrays: with 150,000 separate ones, garbage collection takes half a second. */
const rowsPerBlock = 1024;

/** Rows of pods by `joinKey(cluster, namespace, name)`, and of workloads by `workloadText`. */
export function createPeakRows(hoursKept: number) {
  const pods = new Map<string, PeakRow>();
  const workloads = new Map<string, PeakRow>();
  const free: Float32Array[] = [];
  let runningHour = 0;

  function createRow(mayReturn: boolean): PeakRow {
    if (free.length === 0) {
      const block = new Float32Array(rowsPerBlock * hoursKept).fill(Number.NaN);
      for (let at = 0; at < block.length; at += hoursKept) free.push(block.subarray(at, at + hoursKept));
    }
    return { hours: free.pop() ?? new Float32Array(hoursKept), lastHour: 0, workload: undefined, mayReturn };
  }

  function workloadRow(key: string): PeakRow {
    return valueAt(workloads, key, () => createRow(true));
  }

  /** The place of an hour in a row. */
  const indexOf = (hour: number): number => hoursKept - 1 - (runningHour - hour);

  function raise(row: PeakRow, hour: number, bytes: number): void {
    const at = indexOf(hour);
    const before = row.hours[at];
    // `before` is undefined outside the window. `!(a >= b)` also replaces NaN.
    if (before === undefined) return;
    // Rounded down where 32 bits are not enough, so that a full pod doesn't seem to exceed its request.
    const kept = bytes > 2 ** 36 && Math.fround(bytes) !== bytes ? bytes * (1 - 2 ** -24) : bytes;
    if (!(before >= kept)) row.hours[at] = kept;
    row.lastHour = Math.max(row.lastHour, hour);
    if (row.workload !== undefined) raise(row.workload, hour, bytes);
  }

  /** Deletes rows that are no longer needed, and the oldest ones if there are too many, to limit memory. */
  function retire(rows: Map<string, PeakRow>, used: ReadonlySet<unknown>, readUntil: number): void {
    const most = Math.max(10_000, used.size / 4);
    const gone: [string, PeakRow][] = [];
    for (const entry of rows) if (!used.has(entry[1])) gone.push(entry);
    gone.sort((a, b) => b[1].lastHour - a[1].lastHour);
    for (const [i, [key, { hours, lastHour, mayReturn }]] of gone.entries()) {
      const isOver = lastHour <= (mayReturn ? runningHour - hoursKept : readUntil);
      if (!isOver && i < most) continue;
      rows.delete(key);
      free.push(hours.fill(Number.NaN));
    }
  }

  return {
    pods,
    workloads,
    hoursKept,
    runningHour: (): number => runningHour,
    indexOf,
    raise,
    workloadRow,
    /** An empty row for a pod of a saved window, not yet linked to its workload. */
    savedPodRow(key: string, workloadKey: string | undefined): PeakRow {
      const [, , kind = ''] = workloadKey?.split('\0') ?? [];
      const row = createRow(mayNameReturn(kind));
      pods.set(key, row);
      return row;
    },
    /** Starts a new hour, and drops the oldest ones. */
    moveTo(hour: number): void {
      const distance = hour - runningHour;
      runningHour = hour;
      if (distance === 0) return;
      for (const { hours } of [...pods.values(), ...workloads.values()]) {
        hours.copyWithin(0, distance);
        hours.fill(Number.NaN, Math.max(0, hoursKept - distance));
      }
    },
    livingRow(pod: OwnedPod, workloadKey = ownerText(pod)): PeakRow {
      const key = joinKey(pod.cluster, pod.namespace, pod.name);
      const row = valueAt(pods, key, () => createRow(mayNameReturn(pod.workload.kind)));
      row.workload = workloadRow(workloadKey);
      return row;
    },
    /** The row of a deleted pod. If its name can't return, this is the row of its workload. */
    goneRow(pod: OwnedPod): PeakRow {
      return mayNameReturn(pod.workload.kind) ? this.livingRow(pod) : workloadRow(ownerText(pod));
    },
    /** @param readUntil hours up to here have been read, and won't be read again. */
    retire(living: ReadonlySet<PeakRow>, readUntil: number): void {
      retire(pods, living, readUntil);
      retire(workloads, new Set([...pods.values()].map(({ workload }) => workload)), readUntil);
    },
  };
}
