/**
 * Finds out what a patch of a workload can change. Webhooks add containers that the template lacks, and operators, autoscalers
 * and providers overwrite the template's amounts.
 */

import type { WorkloadTemplate } from '../../base/kubernetes/workload-templates.ts';
import { wasMutated } from '../../explain/sizing/changed-template.ts';
import type { ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { injectorOf } from '../../explain/sizing/injected-containers.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { AmountSetter, SetterLookup } from '../../rank/cluster/workloads/amount-setters.ts';

export type TemplateLookup = (workload: WorkloadKey) => WorkloadTemplate | undefined;

export interface PatchReach {
  /** The names of the containers that the template lacks. */
  readonly injected: readonly string[];
  /** Undefined if nothing is known to overwrite the template. */
  readonly setter: AmountSetter | undefined;
  /**
   * These two fields hold what series alone can't rule out: that containers are injected, and that an operator owns the
   * workload. Neither is set if the template is known.
   */
  readonly mayBeInjected: readonly string[];
  readonly mayBeOwned: boolean;
}

interface SizedWorkload {
  readonly workload: WorkloadKey;
  readonly containers: readonly ContainerSizing[];
  readonly podLevel?: ContainerSizing | undefined;
}

/** A sidecar with the same name and resources in this many workloads, across several namespaces, is assumed to be injected. */
const minSharingWorkloads = 3;

/** @param all the workloads of the review, because without a template, only the others show what is injected. */
export function patchReachLookup(
  all: readonly SizedWorkload[],
  templateOf?: TemplateLookup,
  setterOf?: SetterLookup,
): (subject: SizedWorkload) => PatchReach {
  const shared = sharedSidecars(all);
  const operated = new Set(
    all.flatMap(({ workload }) => /([^-]+)-operator\b/.exec(workload.name)?.[1] ?? []),
  );
  return (subject) => {
    const { workload, containers } = subject;
    const template = templateOf?.(workload);
    const setter = setterOf?.(workload) ?? (template && setterOfTemplate(template, subject));
    if (template !== undefined) {
      const injected = namesOf(containers).filter((name) => !template.containers.includes(name));
      return { injected, setter, mayBeInjected: [], mayBeOwned: false };
    }
    const isInjected = (one: ContainerSizing): boolean =>
      injectorOf(one.name) !== undefined || (containers.length > 1 && shared.has(sidecarKey(workload, one)));
    const others = containers.filter((one) => !isInjected(one));
    const words = [workload.name, ...namesOf(containers)].flatMap((name) => name.split('-'));
    return {
      injected: namesOf(containers.filter(isInjected)),
      setter,
      mayBeInjected: namesOf(sidecarsOf({ workload, containers: others })),
      // Series show an owner only for Deployments, so guess: operators mostly create StatefulSets, or are named after what they
      // run.
      mayBeOwned:
        workload.kind === 'StatefulSet' ||
        (!words.includes('operator') && words.some((word) => operated.has(word))),
    };
  };
}

function setterOfTemplate(template: WorkloadTemplate, subject: SizedWorkload): AmountSetter | undefined {
  if (template.owner) return { kind: 'operator', place: template.owner };
  // The API server refuses containers that request more than their pod, and series don't show the pod's own amounts.
  if (template.hasPodLevelMemory && subject.podLevel === undefined)
    return { kind: 'pod_level', place: 'spec.resources of its template' };
  return wasMutated(template, subject.containers) ? { kind: 'webhook', place: 'its settings' } : undefined;
}

/** By `sidecarKey`. */
function sharedSidecars(all: readonly SizedWorkload[]): ReadonlySet<string> {
  const uses = all.flatMap((subject) =>
    sidecarsOf(subject).map((one) => ({ ...subject.workload, key: sidecarKey(subject.workload, one) })),
  );
  const isShared = (users: readonly WorkloadKey[]): boolean =>
    new Set(users.map(({ name }) => name)).size >= minSharingWorkloads &&
    new Set(users.map(({ namespace }) => namespace)).size > 1;
  return new Set(
    [...Map.groupBy(uses, ({ key }) => key)].flatMap(([key, users]) => (isShared(users) ? key : [])),
  );
}

/** All containers but the application: the one with the workload's name, or else the one that uses the most. */
function sidecarsOf({ workload, containers }: SizedWorkload): readonly ContainerSizing[] {
  const sizeOf = ({ peakBytes, requestBytes }: ContainerSizing): number => peakBytes ?? requestBytes ?? 0;
  const main =
    containers.find(({ name }) => name === workload.name) ??
    containers.filter(({ isSidecar }) => !isSidecar).sort((a, b) => sizeOf(b) - sizeOf(a))[0];
  return containers.filter((one) => one !== main);
}

function sidecarKey({ cluster }: WorkloadKey, { name, requestBytes, limitBytes }: ContainerSizing): string {
  return joinKey(cluster, name, String(requestBytes), String(limitBytes));
}

function namesOf(containers: readonly ContainerSizing[]): string[] {
  return containers.map(({ name }) => name);
}
