/** The labels that kube-state-metrics must export for pools, zones, teams and opt-outs. It exports none by default. */

import type { WorkloadLabels } from '../../base/config/workload-labels.ts';
import { zoneLabel } from '../../rank/cluster/pools/pools.ts';
import { optOutLabel } from '../../rank/cluster/workloads/teams.ts';
import { usualPoolLabels } from '../../rank/inputs/pools/pool-labels.ts';

export const labeledResources = ['nodes', 'pods', 'namespaces'] as const;
export type LabeledResource = (typeof labeledResources)[number];

/** The label keys to export for each resource. */
export type AllowList = Readonly<Record<LabeledResource, readonly string[]>>;

export interface LabelSettings {
  readonly teamLabel?: string | undefined;
  readonly poolLabel?: string | undefined;
  readonly workloadLabels?: WorkloadLabels | undefined;
}

export function allowListOf({
  teamLabel = 'team',
  poolLabel,
  workloadLabels,
}: LabelSettings = {}): AllowList {
  const { group = [], role = [] } = workloadLabels ?? {};
  return {
    nodes: [poolLabel ?? [], usualPoolLabels, zoneLabel].flat(),
    pods: [...group, ...role, teamLabel, optOutLabel.key],
    namespaces: [teamLabel, optOutLabel.key],
  };
}

export function withKeys(list: AllowList, resource: LabeledResource, keys: readonly string[]): AllowList {
  return { ...list, [resource]: [...list[resource], ...keys] };
}

/** Returns one entry for each resource, such as `pods=[team,app]`. */
export function allowListEntries(list: AllowList): readonly string[] {
  return labeledResources.map((resource) => `${resource}=[${[...new Set(list[resource])].join(',')}]`);
}

/** The flag always has the whole list, because a second flag replaces the first (pkg/options/types.go of kube-state-metrics). */
export function allowListFlag(list: AllowList): string {
  return `--metric-labels-allowlist=${allowListEntries(list).join(',')}`;
}

export function allowListRemedy(flag: string): string {
  return `run evictrank check ${flag}, and give kube-state-metrics the allow list that it prints`;
}
