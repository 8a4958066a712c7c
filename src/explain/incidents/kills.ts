/** OOM kills as ends of containers, from series and from objects. */

import { oomKilledReason } from '../../base/kubelet/ending-cause.ts';
import type { KillEvidence } from '../../base/kubelet/kill-cause.ts';
import { listContainers } from '../../base/kubelet/pod-spec.ts';
import type { KubernetesEvent } from '../../base/kubernetes/events.ts';
import type { KubernetesPod } from '../../base/kubernetes/objects.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import {
  killKey,
  killsByTemplate,
  killsIn,
  nodeOfKill,
  restartDelayMs,
  singleKills,
} from '../../rank/ledger/kills.ts';
import type { Ledger } from '../../rank/ledger/ledger.ts';
import { ownerOfTemplate } from '../../rank/ledger/workloads.ts';
import { memoryOf } from '../sizing/memory-amount.ts';
import { mayBeSamePod, newestFirst, type PodEnd } from './pod-end.ts';

export interface Kill extends PodEnd {
  readonly cause: 'oom_killed';
  readonly container: string;
  readonly kill: KillEvidence;
}

export interface ScrapedKill extends Kill {
  readonly isScraped: true;
  readonly beforeMs: number;
}

const containerOf = ({ namespace, name, container }: PodEnd): string => joinKey(namespace, name, container);

/** Returns each kill once, newest first. Its node, workload and evidence are not filled in. */
export function killsInSteps(steps: readonly KillStep[]): ScrapedKill[] {
  return killsIn(steps).map(endOf).sort(newestFirst);
}

/** Returns the ledger's kills after a time, newest first. Only recent kills and the last kill of each container have evidence. */
export function describeKills(ledger: Ledger, afterMs: number): ScrapedKill[] {
  const kills = [...killsByTemplate(ledger, afterMs)].flatMap(([template, templateKills]) => {
    const owner = template && ownerOfTemplate(ledger, template);
    return singleKills(templateKills).map((kill) =>
      Object.assign(endOf(kill), {
        node: nodeOfKill(ledger, kill),
        workload: owner && { kind: owner.kind, name: owner.name },
        kill: ledger.examinedKills.get(killKey(kill))?.evidence ?? {},
      }),
    );
  });
  return kills.sort(newestFirst);
}

function endOf({ cluster, namespace, name, uid, container, atMs, isAfterGap, gapMs }: KillStep): ScrapedKill {
  return {
    cluster,
    namespace,
    name,
    uid,
    container,
    node: undefined,
    afterMs: isAfterGap && gapMs === undefined ? undefined : atMs - (gapMs ?? 0) - restartDelayMs,
    beforeMs: atMs,
    isScraped: true,
    cause: 'oom_killed',
    evidence: 'status',
    kill: {},
  };
}

/** The kernel and the container runtime report the same kill within this time. */
const reportsApartMs = 10_000;

/** The last kill of each container, newest first, without the workload. @param systemOomEvents the SystemOOM events of all nodes. */
export function killsOfPod(object: KubernetesPod, systemOomEvents: readonly KubernetesEvent[]): Kill[] {
  const { namespace, name, uid, node, terminations, spec } = object;
  return terminations
    .filter(({ reason }) => reason === oomKilledReason)
    .map(({ container, atMs }): Kill => {
      const limits = listContainers(spec).find((one) => one.container.name === container)?.container.limits;
      const isNodeOomReported = systemOomEvents.some(
        (event) =>
          event.subject.name === node &&
          Math.abs((event.atMs ?? Number.NaN) - (atMs ?? Number.NaN)) <= reportsApartMs,
      );
      const limitBytes = memoryOf(limits) || memoryOf(spec.resources?.limits) || Infinity;
      const isPodLimit = (!memoryOf(limits) && limitBytes < Infinity) || undefined;
      return {
        ...{ namespace, name, uid, node, container, afterMs: atMs, beforeMs: atMs },
        cause: 'oom_killed',
        evidence: 'status',
        report: { atMs, evidence: 'status', object },
        kill: { limitBytes, isPodLimit, isNodeOomReported },
      };
    })
    .sort(newestFirst);
}

/**
 * Merges kills from series and from objects, newest first. Objects have the exact time and pod-level limits; series have the
 * limit at the time of the kill.
 */
export function mergeKills(scraped: readonly ScrapedKill[], reported: readonly Kill[]): Kill[] {
  const byContainer = Map.groupBy(scraped, containerOf);
  const merged = new Map<Kill, Kill>();
  for (const one of reported) {
    const atMs = one.report?.atMs;
    const partner = byContainer
      .get(containerOf(one))
      ?.find(
        (other) =>
          mayBeSamePod(other, one) &&
          (atMs === undefined || Math.abs(other.beforeMs - atMs) <= restartDelayMs),
      );
    merged.set(partner ?? one, partner === undefined ? one : mergePair(partner, one));
  }
  return [...scraped.filter((one) => !merged.has(one)), ...merged.values()].sort(newestFirst);
}

function mergePair(scraped: ScrapedKill, { kill, report, node, workload }: Kill): Kill {
  const { limitBytes, isNodeOomReported } = scraped.kill;
  return {
    ...scraped,
    node,
    workload: scraped.workload ?? workload,
    report,
    kill: {
      ...scraped.kill,
      ...(!Number.isFinite(limitBytes) && {
        limitBytes: kill.limitBytes,
        isPodLimit: kill.isPodLimit,
        mayHavePodLimit: undefined,
      }),
      isNodeOomReported: isNodeOomReported || kill.isNodeOomReported,
    },
  };
}
