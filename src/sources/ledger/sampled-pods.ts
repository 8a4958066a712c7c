/**
 * A command's list of pods. Most pods belong to a ReplicaSet or DaemonSet and last for days, so those are looked up only every
 * five minutes. A pod that has usage or an OOM kill in an hour in which that missed it is queried by name.
 *
 * The service reads every sample instead, because it compares its number of pods with the store (check-hours.ts).
 */
import { groupBy, oneOf, overRange, withLabel } from '../../base/prometheus/promql.ts';
import { podKey } from '../../rank/cluster/names/keys.ts';
import { killReasonSeries } from '../../rank/inputs/incidents/kill-queries.ts';
import {
  askEachHour,
  askListedPods,
  listedPodsQuery,
  type PodLister,
} from '../../rank/inputs/ledger/spec-inputs.ts';
import { askByName } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { HourlySeries } from '../../rank/inputs/queries/hours.ts';
import { type LabelKeys, narrow, type QueryScope } from '../../rank/inputs/queries/scope.ts';
import { withWorkloadLabels } from '../../rank/inputs/workloads/role-inputs.ts';

/** Their pods have generated names, so a name stands for one pod. */
const sampledKinds = 'ReplicaSet|DaemonSet';
/** If more pods than this were missed, all are read again from every sample. */
const maxMissed = 200;

function sampledQuery(scope: QueryScope, range: string): string {
  const { cluster, namespace, pod } = scope.labels.ksm;
  // Prometheus 2 would also evaluate a range of 1h at its start, which shows the hour before.
  const sampled = listedPodsQuery(scope, '59m:5m', `created_by_kind=~"${sampledKinds}"`);
  const others = listedPodsQuery(scope, range, `created_by_kind!~"${sampledKinds}"`);
  const kills = killReasonSeries(scope).map((reason) => overRange(reason, range));
  const killed = withLabel('is_killed', 'true', groupBy([cluster, namespace, pod], kills.join(' or ')));
  return `${withWorkloadLabels(scope, `(${sampled} or ${others})`, range)} or ${killed}`;
}

/** @param podPeaks those of the same pods and hours. Their caller reports a failure, and reads the hours again. */
export function sampledPodLister(podPeaks: Promise<readonly HourlySeries[]>): PodLister {
  return async (question) => {
    const { scope, hours } = question;
    const { ksm, cadvisor } = scope.labels;
    const [rows, peaks] = await Promise.all([askEachHour(sampledQuery, question), podPeaks.catch(() => [])]);
    const listed = rows.filter(({ labels }) => !labels.is_killed);
    const byPod = Map.groupBy(listed, (row) => podKey(row, ksm) ?? '');
    const missedIn = (seen: readonly HourlySeries[], keys: LabelKeys): string[] =>
      seen.flatMap((row) => {
        const listedHours = new Set(byPod.get(podKey(row, keys) ?? '')?.flatMap((one) => one.hours));
        const isMissed = row.hours.some((hour) => hour <= hours.last && !listedHours.has(hour));
        return isMissed ? (row.labels[keys.pod] ?? []) : [];
      });
    const killed = rows.filter(({ labels }) => labels.is_killed);
    const missed = new Set([...missedIn(peaks, cadvisor), ...missedIn(killed, ksm)]);
    if (missed.size > maxMissed) return askListedPods(question);
    const found = await askByName([...missed], (names) =>
      askListedPods({ ...question, scope: narrow(scope, [oneOf(ksm.pod, names)]) }),
    );
    return listed.filter(({ labels }) => !missed.has(labels[ksm.pod] ?? '')).concat(found);
  };
}
