import type { History } from '../../../src/explain/sizing/history.ts';
import type { OwnedPod, Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { createLedgerReader, type ReaderSettings } from '../../../src/sources/ledger/reader.ts';
import type { LedgerRefresh } from '../../../src/sources/ledger/reading.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { podOf as samplePod } from '../ranking/sample-snapshot.ts';
import type { StoredSeries } from './stand-in-prometheus.ts';

export const hourMs = 3_600_000;
export const minuteMs = 60_000;
export const noonMs = 483_000 * hourMs;
export const cgroupMetric = 'container_memory_working_set_bytes (pod cgroup)';
export const containersMetric = 'container_memory_working_set_bytes (sum of containers)';

export function podOf(
  name: string,
  workload: OwnedPod['workload'] = { kind: 'StatefulSet', name: 'db' },
): Pod {
  return samplePod({ namespace: 'shop', name, uid: undefined, workload, requestBytes: undefined });
}

export function refreshAt(
  evaluatedAtMs: number,
  pods: readonly Pod[],
  usageMetric = cgroupMetric,
): LedgerRefresh {
  return { evaluatedAtMs, pods, usageMetric };
}

/** A ledger of a week. `update` advances it, and has its history until the next call. */
export function windowOver(url: string, changes: Partial<ReaderSettings> = {}) {
  const reader = createLedgerReader({ client: clientFor(url), scope, windowMs: 168 * hourMs, ...changes });
  async function update(refresh: LedgerRefresh): Promise<History> {
    await reader.advance(refresh);
    return reader.read(refresh.evaluatedAtMs, (history) => history);
  }
  return { ...reader, update };
}

/** The peaks of the workload of a running pod. */
export const workloadHours = (history: History, pod: Pod) =>
  history.ofWorkload({ cluster: undefined, namespace: 'shop', ...pod.workload }, [pod]).measuredHours ?? [];

/** The cgroup series of a pod. */
export function cgroupOf(
  pod: string,
  samples: readonly (readonly [number, number])[],
  namespace = 'shop',
): StoredSeries {
  return {
    labels: { __name__: 'container_memory_working_set_bytes', namespace, pod, id: `/kubepods/${pod}` },
    timesMs: samples.map(([timeMs]) => timeMs),
    values: samples.map(([, bytes]) => bytes),
  };
}

/** The series with the creator of a pod. */
export function podInfo(
  pod: string,
  createdBy: OwnedPod['workload'],
  timesMs: readonly number[],
): StoredSeries {
  return {
    labels: {
      __name__: 'kube_pod_info',
      namespace: 'shop',
      pod,
      uid: `uid-${pod}`,
      node: 'node-1',
      created_by_kind: createdBy.kind,
      created_by_name: createdBy.name,
    },
    timesMs,
    values: timesMs.map(() => 1),
  };
}

export function replicaSetOwner(
  replicaset: string,
  deployment: string,
  timesMs: readonly number[],
): StoredSeries {
  return {
    labels: {
      __name__: 'kube_replicaset_owner',
      namespace: 'shop',
      replicaset,
      owner_kind: 'Deployment',
      owner_name: deployment,
      owner_is_controller: 'true',
    },
    timesMs,
    values: timesMs.map(() => 1),
  };
}

/** One sample per minute. */
export function minutely(pod: string, fromMs: number, toMs: number, bytes = 5) {
  const count = Math.floor((toMs - fromMs) / minuteMs) + 1;
  return cgroupOf(
    pod,
    Array.from({ length: count }, (_, i) => [fromMs + i * minuteMs, bytes]),
  );
}

/** One sample in each of the last hours, with rising values. */
export function hourly(pod: string, hours: number) {
  const samples = Array.from({ length: hours }, (_, i): [number, number] => [
    noonMs - (hours - 1 - i) * hourMs - 30 * minuteMs,
    1_001 + i,
  ]);
  return cgroupOf(pod, samples);
}

export const peakOf = (history: History, pod: Pod): number | undefined => history.ofPod(pod)?.peakBytes;
