/** What must hold after every refresh. To add an invariant, add a row. */
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { coreInvariants } from './core-invariants.ts';
import { inMi } from './events.ts';
import { isExcused } from './excuses.ts';
import { stateTargetOf, usageTargetOf } from './exporters.ts';
import {
  type Invariants,
  isDueToKnow,
  lately,
  lookBackMs,
  type Observation,
  type Refresh,
  readableMs,
  recentMoments,
  unless,
  type Verdict,
  windowStartMs,
} from './observation.ts';
import { catchUpMsOf, isHealthyAt, type Plan, timeText } from './plan.ts';
import type { Answers, ReportedEnd, ServiceAnswers, WorkloadAnswer } from './product.ts';
import {
  type Container,
  capacityAt,
  containerUsageAt,
  type End,
  evictionsOf,
  isDuring,
  killsOf,
  lastingContainers,
  limitAt,
  nodeUsageAt,
  podsOf,
  requestAt,
  runningAt,
  runOf,
  sizeAt,
  sum,
  thresholdBytes,
  usageAt,
  type Workload,
} from './truth.ts';
import { alertsOf } from './views.ts';

export const invariants: Invariants = {
  ...coreInvariants,

  'no alert advises a cut that a LimitRange refuses or an operator undoes': (seen) =>
    advice({ ...seen, commands: undefined }).flatMap(({ workload: { name, hasOperator }, row }) => {
      const { leastRequestBytes } = seen.plan.cluster;
      if (leastRequestBytes === undefined || !isLower(row)) return [];
      const bytes =
        seen.service?.gauges.find(
          (one) => one.name === 'evictrank_workload_advised_request_bytes' && one.labels.workload === name,
        )?.value ?? Infinity;
      const isAllowed = bytes >= (row.requestBytes ?? 0) || (!hasOperator && bytes >= leastRequestBytes);
      const obstacle = hasOperator ? 'its operator' : `a minimum of ${inMi(leastRequestBytes)}`;
      return [unless(isAllowed, `${name} is advised ${inMi(bytes)}, despite ${obstacle}`)];
    }),

  'a node that only a kill keeps from filling is not steady': ({ plan, nowMs, service }) => {
    const pods = podsOf(plan.cluster);
    return runningAt(pods, nowMs).flatMap(({ name, node, containers }) => {
      const isGrowing = containers.some(({ bursts }) =>
        bursts.some((one) => one.fromBytes && isDuring(one, nowMs)),
      );
      const said = service?.dangers.find((one) => one.kind === 'memory' && one.node === node.name);
      if (!isGrowing || said === undefined || isExcused(service, ['headroom', 'growth'], node.name))
        return [];
      const usedBytes = nodeUsageAt(pods, node, nowMs);
      const leftBytes = capacityAt(node, nowMs) - thresholdBytes - usedBytes;
      // At the rate since any of these times, the node would be full in half an hour.
      const isFilling = [10, 15, 30, 35].every(
        (minutes) =>
          (30 * (usedBytes - nodeUsageAt(pods, node, nowMs - minutes * minuteMs))) / minutes > leftBytes,
      );
      return isFilling
        ? [
            unless(
              said.when !== 'steady',
              `${node.name} is steady with ${inMi(leftBytes)} left, but ${name} grows`,
            ),
          ]
        : [];
    });
  },

  'no lower request below a stored peak': (seen) =>
    lowered(seen).map(({ workload, bytes, text }) => {
      const peak = storedPeak(seen, workload, () => true);
      return unless(
        bytes >= peak.bytes,
        `${text}, but it used ${inMi(peak.bytes)} at ${timeText(peak.atMs)}`,
      );
    }),

  'no lower request below the usage in the same answer': (seen) =>
    lowered(seen).flatMap(({ workload, bytes, text, answers }) =>
      answers.pods
        .filter(({ pod }) =>
          runningAt(workload.pods, seen.nowMs - lookBackMs).some(
            (one) => one.name === pod && isDuring(one, seen.nowMs),
          ),
        )
        .map(({ pod, usageBytes }) =>
          unless(bytes >= (usageBytes ?? 0), `${text}, but ${pod} uses ${inMi(usageBytes ?? 0)}`),
        ),
    ),

  'no lower request after a kill': (seen) =>
    advice(seen).flatMap(({ workload, row, text }) =>
      killsToKnow(seen, workload).map(({ atMs }) =>
        unless(!isLower(row), `${text}, after a kill at ${timeText(atMs)}`),
      ),
    ),

  'no lower limit below a stored peak or after a kill': (seen) =>
    (seen.commands?.workloads ?? []).flatMap((row) =>
      row.containers.flatMap(({ name, limitBytes, recommendedLimitBytes: bytes }) => {
        const workload = seen.plan.cluster.workloads.find((one) => one.name === row.workload);
        if (!workload || !bytes || bytes >= (limitBytes ?? 0)) return [];
        const isSafe =
          bytes >= storedPeak(seen, workload, (one) => one.name === name).bytes &&
          killsToKnow(seen, workload).length === 0;
        return [unless(isSafe, `review lowers the limit of ${row.workload}/${name} to ${inMi(bytes)}`)];
      }),
    ),

  'no request above the limit, unless that is raised too': (seen) =>
    advice(seen).flatMap(({ workload, row, bytes, text }) => {
      // An init container may request more than the other containers' limits.
      const allowed = lately(seen, workload.pods, (pod, atMs) =>
        Math.max(limitAt(pod, atMs), requestAt(pod, atMs)),
      );
      const limitBytes = Math.max(...allowed);
      if (bytes <= limitBytes || isExcused(seen.service, ['pods', 'history'])) return [];
      return [unless(row.limitToRaiseBytes !== null, `${text}, above its limit of ${inMi(limitBytes)}`)];
    }),

  'no false critical alert without a problem': (seen) =>
    (seen.service?.criticalNodes ?? [])
      .filter((name) => !isExcused(seen.service, ['headroom'], name))
      .map((name) => {
        const { cluster } = seen.plan;
        const node = cluster.nodes.find((one) => one.name === name);
        const free = recentMoments(seen).map((atMs) =>
          node ? capacityAt(node, atMs) - nodeUsageAt(podsOf(cluster), node, atMs) : Infinity,
        );
        const freeBytes = Math.min(...free);
        return unless(
          freeBytes < thresholdBytes,
          `${name} is called out of memory, but has ${inMi(freeBytes)} free`,
        );
      }),

  'no false "over its request" without a problem': (seen) =>
    podsWithoutExcuse(seen)
      .filter(({ group }) => group === 'exceeds_request')
      .map((said) => {
        const pods = podsOf(seen.plan.cluster).filter(({ name }) => name === said.pod);
        const [usage, request] = [
          Math.max(...lately(seen, pods, usageAt)),
          Math.min(...lately(seen, pods, requestAt)),
        ];
        const claim = `${said.pod} is said to use ${inMi(said.usageBytes ?? 0)} of ${inMi(said.requestBytes ?? 0)}`;
        return unless(usage > request, `${claim}, but uses ${inMi(usage)} of ${inMi(request)}`);
      }),

  'no pod is ranked by a false request without a problem': (seen) =>
    podsWithoutExcuse(seen)
      .filter(({ rank }) => rank !== null)
      .map(({ pod, requestBytes }) => {
        const requests = lately(
          seen,
          podsOf(seen.plan.cluster).filter(({ name }) => name === pod),
          requestAt,
        );
        const truth = [...new Set(requests)].map(inMi).join(' or ') || 'nothing, because it has ended';
        return unless(
          requests.includes(requestBytes ?? 0),
          `${pod} is said to request ${inMi(requestBytes ?? 0)}, but requests ${truth}`,
        );
      }),

  'the service equals fresh commands in the end': ({ service, commands, error }) => {
    if (commands === undefined) return [];
    if (service === undefined) return [`the last refresh failed: ${error}`];
    const [own, fresh] = [statementsOf(service), statementsOf(commands)];
    return [...new Set([...own.keys(), ...fresh.keys()])].map((key) =>
      unless(
        own.get(key) === fresh.get(key),
        `${key}: the service says ${own.get(key)}, a command ${fresh.get(key)}`,
      ),
    );
  },

  'command, API and gauges give the same verdicts and causes': ({ views = {} }) => {
    const subjects = new Set(Object.values(views).flatMap((view) => [...view.keys()]));
    return [...subjects].map((subject) => {
      const said = Object.entries(views).filter(([, view]) => view.has(subject));
      return unless(
        new Set(said.map(([, view]) => view.get(subject))).size === 1,
        `${subject}: ${said.map(([name, view]) => `${name} says "${view.get(subject)}"`).join(', ')}`,
      );
    });
  },

  'restarts change no alert by more than the downtime': ({
    plan,
    nowMs,
    refreshes,
    ofReplica,
    failuresMs,
  }) => {
    if (nowMs !== plan.endMs || plan.restarts.length === 0) return [];
    // An alert can change only at a refresh, and a problem or a failed refresh raises an alert of its own.
    const allowedMs = sum(plan.restarts.map(({ fromMs, untilMs }) => untilMs - fromMs + plan.intervalMs));
    const missing = (own: readonly Refresh[], other: readonly Refresh[], who: string): Verdict[] =>
      own.flatMap(({ nowMs: atMs, service }) => {
        const near = other.filter((one) => Math.abs(one.nowMs - atMs) <= allowedMs).map((one) => one.service);
        if (near.length === 0) return [];
        if (plan.restarts.some((down) => isDuring(down, atMs))) return [];
        if (failuresMs.some((failedMs) => Math.abs(failedMs - atMs) <= allowedMs)) return [];
        return alertsOf(service.gauges)
          .filter(({ topics }) => !near.some((one) => isExcused(one, topics)))
          .map(({ alert }) =>
            unless(
              near.some(({ gauges }) => alertsOf(gauges).some((one) => one.alert === alert)),
              `around ${timeText(atMs)}, only ${who} has ${alert}`,
            ),
          );
      });
    return [
      ...missing(refreshes, ofReplica, 'the restarted service'),
      ...missing(ofReplica, refreshes, 'its replica'),
    ];
  },

  'no kill or eviction is invented or doubled': ({ plan, service }) => {
    return matchEnds(endsOf(plan), service?.ends ?? []).map(({ said, end }) => {
      const text = `${said.container ?? 'eviction'} of ${said.name} before ${timeText(said.beforeMs ?? 0)}`;
      return unless(end !== undefined, `${text} matches no true end of its own`);
    });
  },

  'a named cause is the true one': ({ plan, service }) =>
    (service?.ends ?? []).flatMap((said) => {
      const kill = killsOf(podsOf(plan.cluster)).findLast((one) => isReportOf(one, said));
      if (kill?.container === undefined || said.killCause === 'unknown') return [];
      const cause = sizeAt(kill.container, kill.atMs).limitBytes === undefined ? 'node' : 'limit';
      const text = `the kill of ${said.name} at ${timeText(kill.atMs)} is blamed on the ${said.killCause}`;
      return [unless(said.killCause === cause, text)];
    }),

  'a pod that grows steadily is not safe in the five minutes before its kill': ({ plan, nowMs, service }) =>
    runningAt(podsOf(plan.cluster), nowMs).flatMap(({ name, containers }) =>
      containers.flatMap((container) => {
        const growth = container.bursts.find((one) => one.fromBytes && isDuring(one, nowMs));
        if (growth === undefined || growth.untilMs - nowMs > 5 * minuteMs || service === undefined) return [];
        // Below a level from which it came down before, a container is called steady on purpose.
        const hasPrecedent = container.bursts.some(
          ({ untilMs }) =>
            untilMs < growth.fromMs &&
            !container.killsMs.some((killMs) => killMs >= untilMs && killMs < nowMs) &&
            containerUsageAt(container, untilMs - 1) >= containerUsageAt(container, nowMs - minuteMs),
        );
        const state = service.verdicts[name] ?? 'unlisted';
        const isCalm = state.startsWith('safe') || (state === 'steady' && !hasPrecedent);
        return [unless(!isCalm, `${name} is ${state}, but is killed at ${timeText(growth.untilMs)}`)];
      }),
    ),

  'each kill and eviction is reported soon': (seen) => {
    const { plan, nowMs, refreshes } = seen;
    const isDueNow = (end: End): boolean => {
      const dueMs = readableMs(seen, arrivalOf(seen, end)) + catchUpMsOf(plan.intervalMs);
      // An end stays in the list for an hour, so one that can be read only later is history.
      return dueMs < end.atMs + hourMs && dueMs <= nowMs && dueMs > nowMs - plan.intervalMs;
    };
    // If kube-state-metrics missed an eviction, the kubelet's count is enough.
    const isCounted = ({ pod, container, atMs }: End, { evictingNodes }: ServiceAnswers): boolean =>
      container === undefined &&
      plan.faults.some((fault) => fault.failsScrape?.(stateTargetOf(pod), atMs)) &&
      evictingNodes.includes(pod.node.name);
    return endsOf(plan)
      .filter((end) => end.atMs > plan.startMs && isDueNow(end))
      .map((end) =>
        unless(
          refreshes.some(({ service }) => isReported(end, service) || isCounted(end, service)),
          `the ${end.container ? 'kill' : 'eviction'} of ${end.pod.name} at ${timeText(end.atMs)} has not been reported`,
        ),
      );
  },

  'the alert for a kill does not return': ({ plan, nowMs, service, refreshes }) => {
    // What a new process reports is checked with the restarts.
    const startedMs = Math.max(
      0,
      ...plan.restarts.map(({ fromMs }) => fromMs).filter((atMs) => atMs <= nowMs),
    );
    const own = refreshes.filter((one) => one.nowMs >= startedMs).map((one) => one.service);
    const kills = killsOf(podsOf(plan.cluster));
    const isMeant = (kill: End, { ends }: ServiceAnswers): boolean =>
      matchEnds(kills, ends).some(({ end }) => end === kill);
    return kills
      .filter((kill) => service !== undefined && isMeant(kill, service))
      .map((kill) => {
        const since = own.slice(own.findIndex((one) => isMeant(kill, one)));
        const isUnbroken = since.every((one) => isMeant(kill, one) || isExcused(one, ['history']));
        return unless(isUnbroken, `the kill of ${kill.pod.name} at ${timeText(kill.atMs)} is reported again`);
      });
  },

  'nothing is withheld on a healthy store': ({ plan, nowMs, service, error }) => {
    const sinceMs = nowMs - catchUpMsOf(plan.intervalMs);
    if (!isHealthyAt(plan, nowMs)) return [];
    if (service === undefined) return [`the refresh failed: ${error}`];
    const settled = plan.cluster.workloads.filter(({ changesMs }) =>
      changesMs.every((atMs) => atMs > nowMs || atMs < sinceMs),
    );
    return [
      ...service.problems.filter(({ raisesAlert }) => raisesAlert).map(({ text }) => text),
      ...settled.flatMap(({ name }) => {
        const row = service.workloads.find(({ workload }) => workload === name);
        // Half a day proves no lower request, but it is enough for a higher one.
        const awaitsDay =
          plan.windowMs < 24 * hourMs &&
          (row?.peakBytes ?? Infinity) < (row?.requestBytes ?? 0) &&
          /lower request needs 24 hours/.test(row?.noRecommendation ?? '');
        return [
          unless(
            Boolean(row?.recommendedRequestBytes) || awaitsDay,
            `${name} gets no recommendation: ${row?.noRecommendation}`,
          ),
        ];
      }),
    ];
  },
};

const podsWithoutExcuse = ({ service }: Observation): Answers['pods'] =>
  (service?.pods ?? []).filter(({ node }) => !isExcused(service, ['pods'], node));

const isLower = (row: WorkloadAnswer): boolean =>
  (row.recommendedRequestBytes ?? Infinity) < (row.requestBytes ?? 0);

/** What the service and `review` say about each workload. Without a recommendation, `bytes` is 0. */
function advice({ plan, service, commands }: Observation) {
  return Object.entries({ 'the service': service, review: commands }).flatMap(([source, answers]) =>
    plan.cluster.workloads.flatMap((workload) => {
      const row = answers?.workloads.find((one) => one.workload === workload.name);
      if (answers === undefined || row === undefined) return [];
      const bytes = row.recommendedRequestBytes ?? 0;
      const text = `${source} changes ${workload.name} from ${inMi(row.requestBytes ?? 0)} to ${inMi(bytes)}`;
      return [{ workload, row, bytes, text, answers }];
    }),
  );
}

const lowered = (seen: Observation) => advice(seen).filter(({ row }) => isLower(row));

/** Sizing leaves out removed containers on purpose. */
function isStillThere({ nowMs }: Observation, { pods }: Workload): (container: Container) => boolean {
  const current = runningAt(pods, nowMs)[0]?.containers ?? [];
  return ({ id }) => current.some((one) => one.id === id);
}

/** The highest usage of the chosen containers of one pod. */
function storedPeak(seen: Observation, workload: Workload, isChosen: (container: Container) => boolean) {
  const started = workload.pods.filter(({ fromMs }) => fromMs <= seen.nowMs);
  let peak = { bytes: 0, atMs: 0 };
  for (const pod of started) {
    const containers = lastingContainers(pod).filter(isStillThere(seen, workload)).filter(isChosen);
    const run = { ...runOf(pod), fromMs: Math.max(pod.fromMs, windowStartMs(seen)) };
    for (const { atMs, arrivalMs, isOk } of seen.store.scrapesOf(usageTargetOf(pod))) {
      if (!isOk || !isDuring(run, atMs)) continue;
      const bytes = sum(containers.map((one) => containerUsageAt(one, atMs)));
      if (bytes > peak.bytes && isDueToKnow(seen, arrivalMs)) peak = { bytes, atMs };
    }
  }
  return peak;
}

/** When the store has scrapes of the pod from before and after an end. Infinite if it never will. */
function arrivalOf({ store }: Observation, { pod, atMs }: End): number {
  const scrapes = store.scrapesOf(stateTargetOf(pod)).filter((one) => one.isOk && isDuring(pod, one.atMs));
  const around = [scrapes.findLast((one) => one.atMs < atMs), scrapes.find((one) => one.atMs >= atMs)];
  return Math.max(...around.map((one) => one?.arrivalMs ?? Infinity));
}

/** A kill that can't be read yet counts too, unless the service says that something is missing. */
function killsToKnow(seen: Observation, workload: Workload): End[] {
  const admitsGap = isExcused(seen.service, ['pods', 'history']) || (seen.service?.coverageRatio ?? 0) < 1;
  return killsOf(workload.pods).filter((kill) => {
    const arrivalMs = arrivalOf(seen, kill);
    if (kill.atMs < windowStartMs(seen) || arrivalMs === Infinity) return false;
    if (!isStillThere(seen, workload)(kill.container as Container)) return false;
    const isOld = kill.atMs < seen.nowMs - lookBackMs - minuteMs - seen.plan.intervalMs;
    return isDueToKnow(seen, arrivalMs) || (isOld && !admitsGap);
  });
}

const endsOf = ({ cluster }: Plan): End[] => [...killsOf(podsOf(cluster)), ...evictionsOf(podsOf(cluster))];

/** Its bounds are steps of a query, which can be a little off the scrapes. */
function isReportOf({ pod, container, atMs }: End, said: ReportedEnd): boolean {
  const { afterMs = -Infinity, beforeMs = Infinity } = said;
  const period = { fromMs: afterMs - lookBackMs, untilMs: beforeMs + minuteMs };
  return said.name === pod.name && said.container === container?.name && isDuring(period, atMs);
}

/** After a gap, the bounds of a report may hold several ends. It stands for the last one that no other report stands for. */
function matchEnds(ends: readonly End[], reports: readonly ReportedEnd[]) {
  const left = new Set(ends);
  return reports.map((said) => {
    const end = [...left].findLast((one) => isReportOf(one, said));
    if (end !== undefined) left.delete(end);
    return { said, end };
  });
}

const isReported = (end: End, { ends }: ServiceAnswers): boolean =>
  ends.some((said) => isReportOf(end, said));

/** Ranks, dangers, kills and recommendations, by their subject. */
function statementsOf({ pods, workloads, dangers }: Answers): Map<string, string> {
  const statement = <Row>(key: string, row: Row, ...fields: (keyof Row & string)[]): [string, string] => [
    key,
    JSON.stringify(row, fields),
  ];
  return new Map([
    // `evictrank pods` leaves out those that are never evicted.
    ...pods
      .filter(({ group }) => group !== 'protected')
      .map((one) => statement(`pod ${one.pod}`, one, 'node', 'rank', 'group', 'usageBytes', 'requestBytes')),
    ...dangers.map((one) =>
      statement(
        `danger ${one.kind} ${one.subject}`,
        { ...one, cause: one.cause.type },
        'when',
        'left',
        'ends',
        'cause',
      ),
    ),
    ...workloads.map((one) =>
      statement(
        `workload ${one.workload}`,
        one,
        'peakBytes',
        'oomKills',
        'recommendedRequestBytes',
        'confidence',
      ),
    ),
  ]);
}
