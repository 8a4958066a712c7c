/** Compares the gauges of each pod's ratio, class, group and rank with the truth. */
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { isExcused } from './excuses.ts';
import { stateTargetOf, usageTargetOf } from './exporters.ts';
import {
  type Invariants,
  isDueToKnow,
  lately,
  type Observation,
  recentMoments,
  unless,
  type Verdict,
  windowStartMs,
} from './observation.ts';
import { catchUpMsOf, isHealthyAt } from './plan.ts';
import { presentQueries, ratioQueries } from './queries.ts';
import {
  type Contender,
  groupsOf,
  isCritical,
  qosClassOf,
  type Range,
  rangeOf,
  ranksOf,
} from './true-standing.ts';
import { isDuring, type Pod, podsOf, requestAt, runOf, usageAt } from './truth.ts';
import type { GaugeSample } from './views.ts';

/** Ratios have four digits. */
const rounding = 0.001;

type Basis = 'now' | 'peak';

export const coreInvariants: Invariants = {
  'the QoS class is the true one': (seen) =>
    judged(seen, contendersOf(seen, 'now')).flatMap(({ pod }) => {
      const said = gaugeOf(seen, pod, 'info')?.labels.qos_class;
      return said
        ? [unless(said === qosClassOf(pod), `${pod.name} is called ${said}, but is ${qosClassOf(pod)}`)]
        : [];
    }),

  'ratio, group and rank of now are the true ones': (seen) => checkStandings(seen, 'now'),

  'ratio, group and rank at the peak are the true ones': (seen) => checkStandings(seen, 'peak'),

  'a refresh waits for no history and no extra': ({ waitedFor }) => [
    unless(waitedFor.length === 0, `the refresh waited for ${waitedFor.join(', ')}`),
  ],

  'class, group and rank need only the present': (seen) => {
    if (!isHealthyAt(needing(seen, presentQueries).plan, seen.nowMs)) return [];
    return contendersOf(seen, 'now')
      .filter(({ isSettled }) => isSettled)
      .flatMap(({ pod }) => [
        unless(Boolean(gaugeOf(seen, pod, 'info')?.labels.qos_class), `${pod.name} has no class`),
        unless(Boolean(gaugeOf(seen, pod, 'comparator_group', 'now')), `${pod.name} has no group`),
        unless(
          isCritical(pod) || Boolean(gaugeOf(seen, pod, 'eviction_risk_rank', 'now')),
          `${pod.name} has no rank`,
        ),
      ]);
  },

  'the ratio at the peak needs no extra': (seen) => {
    const { plan, nowMs } = needing(seen, [...presentQueries, ...ratioQueries]);
    if (!isHealthyAt(plan, nowMs)) return [];
    return contendersOf(seen, 'now')
      .filter(
        ({ pod, isSettled, request }) =>
          isSettled && request[0] > 0 && pod.fromMs < nowMs - catchUpMsOf(plan.intervalMs),
      )
      .map(({ pod }) =>
        unless(Boolean(gaugeOf(seen, pod, 'memory_usage_request_ratio', 'peak')), `${pod.name} has no ratio`),
      );
  },
};

/** Without the faults of single queries other than these. */
function needing(seen: Observation, ids: readonly string[]): Observation {
  const faults = seen.plan.faults.filter(({ queryId }) => queryId === undefined || ids.includes(queryId));
  return { ...seen, plan: { ...seen.plan, faults } };
}

function gaugeOf({ service }: Observation, pod: Pod, name: string, basis?: Basis): GaugeSample | undefined {
  return service?.gauges.find(
    (one) =>
      one.labels.pod === pod.name && one.labels.basis === basis && one.name === `evictrank_pod_${name}`,
  );
}

const judged = ({ service }: Observation, all: readonly Measured[]): Measured[] =>
  all.filter(({ pod, isSettled }) => isSettled && !isExcused(service, ['pods'], pod.node.name));

function checkStandings(seen: Observation, basis: Basis): Verdict[] {
  const all = contendersOf(seen, basis);
  return judged(seen, all).flatMap((own) => {
    const { pod } = own;
    /** Without a range, the gauge must be absent. */
    function check(name: string, range: Range | undefined): Verdict[] {
      const said = gaugeOf(seen, pod, name, basis)?.value;
      if (said === undefined) return [];
      const isRight =
        range !== undefined && said > range[0] * (1 - rounding) && said < range[1] * (1 + rounding);
      return [
        unless(isRight, `${name} of ${pod.name} is ${said}, but truly ${range?.join(' to ') ?? 'none'}`),
      ];
    }
    const group = gaugeOf(seen, pod, 'comparator_group', basis)?.labels.group;
    return [
      ...check('memory_usage_request_ratio', own.request[0] > 0 ? own.ratio : undefined),
      ...check('eviction_risk_rank', isCritical(pod) ? undefined : ranksOf(own, all)),
      ...(group
        ? [unless(groupsOf(own).includes(group), `${pod.name} is in ${group}, not ${groupsOf(own)[0]}`)]
        : []),
    ];
  });
}

interface Measured extends Contender {
  readonly ratio: Range;
}

/** The pods that ran lately. */
function contendersOf(seen: Observation, basis: Basis): Measured[] {
  const moments = recentMoments(seen).length;
  return podsOf(seen.plan.cluster).flatMap((pod) => {
    const usages = lately(seen, [pod], usageAt);
    if (usages.length === 0) return [];
    const [usage, request] = [rangeOf(usages), rangeOf(lately(seen, [pod], requestAt))];
    const ratio: Range = [usage[0] / request[1], usage[1] / request[0]];
    const now = {
      pod,
      usage,
      request,
      ratio,
      isSettled: usages.length === moments && !hasJustVanished(seen, pod),
    };
    return basis === 'now' ? now : atPeak(needing(seen, [...presentQueries, ...ratioQueries]), now);
  });
}

/** The audit takes up to five minutes to tell a failed shard of kube-state-metrics from a deleted pod. */
function hasJustVanished({ store, nowMs }: Observation, pod: Pod): boolean {
  const recent = store
    .scrapesOf(stateTargetOf(pod))
    .filter(({ atMs, arrivalMs }) => arrivalMs <= nowMs && atMs > nowMs - 6 * minuteMs);
  return recent.at(-1)?.isOk === false && recent.some(({ isOk }) => isOk);
}

/** At least the samples that the service has had time to read, and at most all that were taken. */
function atPeak(seen: Observation, now: Measured): Measured {
  const { nowMs, plan, service } = seen;
  const possible = samplesOf(seen, now.pod).filter(
    ({ atMs }) => atMs <= nowMs && atMs > nowMs - plan.windowMs - 2 * hourMs,
  );
  const isRead = service?.coverageRatio === 1 || isHealthyAt(plan, nowMs);
  const due = possible.filter(
    (one) => isRead && one.atMs >= windowStartMs(seen) && isDueToKnow(seen, one.arrivalMs),
  );
  const highest = (field: 'usage' | 'ratio'): Range => [
    Math.max(...[now, ...due].map((one) => one[field][0])),
    Math.max(...[now, ...possible].map((one) => one[field][1])),
  ];
  return { ...now, usage: highest('usage'), ratio: highest('ratio') };
}

interface Sample extends Pick<Measured, 'usage' | 'ratio'> {
  readonly atMs: number;
  readonly arrivalMs: number;
}

const samples = new WeakMap<Pod, readonly Sample[]>();

/** History is kept by the hour, so a sample may be divided by any request of its hour, as the scrapes show it. */
function samplesOf({ store }: Observation, pod: Pod): readonly Sample[] {
  const known = samples.get(pod);
  if (known !== undefined) return known;
  const listedAtMs =
    store.scrapesOf(stateTargetOf(pod)).find(({ isOk, atMs }) => isOk && atMs >= pod.fromMs)?.atMs ?? 0;
  const own = store
    .scrapesOf(usageTargetOf(pod))
    .filter(({ isOk, atMs }) => isOk && isDuring(runOf(pod), atMs))
    .map(({ atMs, arrivalMs }): Sample => {
      const startMs = Math.floor(atMs / hourMs) * hourMs;
      // If the pod was not listed before the hour ended, its request is known only from the hour of the first listing.
      const hour = {
        fromMs: startMs - 5 * minuteMs,
        untilMs: Math.max(startMs + hourMs, Math.ceil(listedAtMs / hourMs) * hourMs),
      };
      const resizesMs = pod.containers.flatMap(({ resizes }) => resizes.map((one) => one.atMs));
      const timesMs = [hour.fromMs, ...resizesMs.filter((one) => isDuring(hour, one))];
      const [least, most] = rangeOf(timesMs.map((one) => requestAt(pod, one)));
      const bytes = usageAt(pod, atMs);
      return { atMs, arrivalMs, usage: [bytes, bytes], ratio: [bytes / most, bytes / least] };
    });
  samples.set(pod, own);
  return own;
}
