/** Follows which workloads had other containers or requests in the window. All others cost neither memory nor queries by the hour. */
import type { EarlierRequests } from '../cluster/hourly-specs.ts';
import { podKey } from '../cluster/keys.ts';
import type { OwnedPod, Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { groupBy } from '../foundation/maps.ts';
import { formatDuration } from '../foundation/time.ts';
import type { Backend, Question } from '../inputs/ask-in-parts.ts';
import { hourMs } from '../inputs/hours.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import { askFingerprints, askSpecChanges } from '../inputs/spec-history.ts';
import { podUsageSources } from '../inputs/usage-sources.ts';
import { askPodsInRange } from '../window/past-hours.ts';
import type { PeakWindow } from '../window/peak-window.ts';
import { keyOfPod, type RevisedHours, readRevisedHours } from './revised-hours.ts';

export interface RevisionRefresh {
  readonly evaluatedAtMs: number;
  readonly pods: readonly Pod[];
  readonly window: PeakWindow;
  /** The usage source of this refresh. */
  readonly usageMetric?: string | undefined;
  /** True if the window has only these pods, and not the deleted ones of their workloads. */
  readonly isPartial?: boolean | undefined;
  /** How long revised workloads may be read; omitted = until all are read. */
  readonly historyMs?: number | undefined;
}

export interface RevisionKeeper {
  /** Finds the changes since the last call, or in the whole window. @throws PrometheusError */
  follow(refresh: RevisionRefresh): Promise<void>;
  /** Reads the hours of the workloads that changed, for a limited time. @throws PrometheusError */
  read(refresh: RevisionRefresh): Promise<void>;
  /** Undefined if it always had today's containers and request, or is unread. */
  hoursOf(workload: WorkloadKey): RevisedHours | undefined;
  /** True if it had others, but its hours have not been read yet. */
  isUnread(workload: WorkloadKey): boolean;
  earlierRequests(pod: Pod): EarlierRequests | undefined;
}

const dayMs = 24 * hourMs;
/** A deleted pod may look alive for another five minutes, so each period begins before the last one ended. */
const overlapMs = 10 * 60_000;
const workloadsAtOnce = 20;

/** The fingerprint of a workload's latest pods. Only kept if one of its pods was deleted. */
interface Latest {
  readonly fingerprint: number;
  readonly hadPods: boolean;
}

/** All maps are by `workloadText`. */
export function createRevisionKeeper(source: Backend & { readonly windowMs: number }): RevisionKeeper {
  const windowHours = Math.max(1, Math.ceil(source.windowMs / hourMs));
  const latest = new Map<string, Latest>();
  const revised = new Map<string, RevisedHours>();
  /** The hour of the last change, until that hour is complete and has been read. */
  const changed = new Map<string, number>();
  const due = new Set<string>();
  let hasResizedPods = false;
  let followedUntilMs = 0;

  function note(key: string, fingerprint: number, atMs: number, hadPods = false): void {
    if ((latest.get(key)?.fingerprint ?? fingerprint) !== fingerprint) changed.set(key, runningHour(atMs));
    latest.set(key, { fingerprint, hadPods });
  }

  async function followPeriod(
    question: Question,
    fromMs: number,
    { pods, isPartial }: RevisionRefresh,
  ): Promise<void> {
    const keys = question.scope.labels.ksm;
    const range = formatDuration(question.timeMs - fromMs + overlapMs);
    const { deleted, resized } = await askSpecChanges(
      question,
      range,
      isPartial ? pods.map(({ name }) => name) : undefined,
    );
    const names = valuesOf([...deleted, ...resized], keys.pod);
    if (names.length === 0) return;
    const owners = await askPodsInRange(question, range, names);
    const named = new Set(names);
    const living = new Map(pods.filter(({ name }) => named.has(name)).map((pod) => [keyOfPod(pod), pod]));
    const ownerOf = (key = ''): OwnedPod | undefined => living.get(key) ?? owners.get(key);
    for (const sample of deleted) {
      const pod = ownerOf(podKey(sample, keys));
      if (pod !== undefined) note(ownerText(pod), sample.value, question.timeMs);
    }
    for (const sample of resized) {
      const pod = ownerOf(podKey(sample, keys));
      if (pod !== undefined) changed.set(ownerText(pod), runningHour(question.timeMs));
    }
  }

  /** Compares deleted pods with their successors, and current pods with each other. */
  async function followCurrent(question: Question, pods: readonly Pod[], isNewHour: boolean): Promise<void> {
    const successors = new Map<string, string>();
    const names: string[] = [];
    for (const [key, [first, ...others]] of groupBy(pods, ownerText)) {
      if (first === undefined) continue;
      const isMixed = others.some(({ requestBytes }) => requestBytes !== first.requestBytes);
      if (isMixed && (isNewHour || !revised.has(key))) due.add(key);
      if (latest.get(key)?.hadPods !== false) continue;
      successors.set(keyOfPod(first), key);
      names.push(first.name);
    }
    for (const sample of await askFingerprints(question, names)) {
      const key = successors.get(podKey(sample, question.scope.labels.ksm) ?? '');
      if (key !== undefined) note(key, sample.value, question.timeMs, true);
    }
  }

  /** The window limits the number of deleted workloads, and so the memory here. */
  function forget({ window, evaluatedAtMs }: RevisionRefresh): void {
    for (const map of [latest, changed, revised]) {
      for (const key of map.keys())
        if (window.workloadHours(keyFromText(key, source)) === undefined) map.delete(key);
    }
    for (const [key, { firstHour, ratios }] of revised) {
      if (firstHour + ratios.length <= runningHour(evaluatedAtMs) - windowHours) revised.delete(key);
    }
  }

  return {
    async follow(refresh) {
      const { evaluatedAtMs: nowMs, pods } = refresh;
      if (pods.length === 0) return;
      if (nowMs < followedUntilMs) {
        // The clock was ahead, so hours were read before they were complete.
        revised.clear();
        followedUntilMs = 0;
      }
      const isNewHour = runningHour(nowMs) !== runningHour(followedUntilMs);
      followedUntilMs = Math.max(followedUntilMs, (runningHour(nowMs) - windowHours - 1) * hourMs);
      while (followedUntilMs < nowMs) {
        const timeMs = Math.min(nowMs, followedUntilMs + dayMs);
        await followPeriod({ ...source, timeMs }, followedUntilMs, refresh);
        followedUntilMs = timeMs;
      }
      await followCurrent({ ...source, timeMs: nowMs }, pods, isNewHour);
      if (isNewHour) forget(refresh);
      for (const key of changed.keys()) due.add(key);
      // The peak of an added container counts for earlier hours, and may still grow.
      if (isNewHour) for (const [key, { added }] of revised) if (added !== undefined) due.add(key);
    },
    async read({ evaluatedAtMs: timeMs, pods, usageMetric, isPartial, historyMs = Infinity }) {
      if (due.size === 0) return;
      const untilMs = performance.now() + historyMs;
      const podsOf = groupBy(pods, ownerText);
      const question = {
        ...source,
        timeMs,
        oldestHour: runningHour(timeMs) - windowHours,
        usage: podUsageSources.find(({ metric }) => metric === usageMetric) ?? podUsageSources[0],
        hasDeletedPods: !isPartial,
      };
      // Unread ones first. The others come together, because they need only the last hours.
      const keys = [...due].sort((a, b) => Number(revised.has(a)) - Number(revised.has(b)));
      for (
        let from = 0;
        from < keys.length && (from === 0 || performance.now() < untilMs);
        from += workloadsAtOnce
      ) {
        const workloads = keys.slice(from, from + workloadsAtOnce).map((key) => {
          return { workload: keyFromText(key, source), pods: podsOf.get(key) ?? [], known: revised.get(key) };
        });
        for (const [key, hours] of await readRevisedHours(question, workloads)) {
          revised.set(key, hours);
          hasResizedPods ||= hours.requests !== undefined;
          due.delete(key);
          if ((changed.get(key) ?? 0) < runningHour(timeMs)) changed.delete(key);
        }
      }
    },
    hoursOf: (workload) => (revised.size === 0 ? undefined : revised.get(workloadText(workload))),
    isUnread: (workload) => due.size > 0 && due.has(workloadText(workload)),
    earlierRequests: (pod) =>
      hasResizedPods ? revised.get(ownerText(pod))?.requests?.get(keyOfPod(pod)) : undefined,
  };
}

const runningHour = (timeMs: number): number => Math.floor(timeMs / hourMs) + 1;

/** The reverse of `workloadText`. */
function keyFromText(text: string, { scope }: Backend): WorkloadKey {
  const [cluster, namespace = '', kind = '', name = ''] = text.split('\0');
  return { cluster: scope.labels.ksm.cluster === undefined ? undefined : cluster, namespace, kind, name };
}
