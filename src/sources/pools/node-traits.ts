/** Reads the labels, roles, taints and sizes that name the pools of nodes. */

import { clusterOf, joinKey } from '../../cluster/keys.ts';
import { karpenterLabel, type NodeTraits, usualPoolLabels } from '../../cluster/pools.ts';
import { groupBy } from '../../foundation/maps.ts';
import { compareText } from '../../foundation/text.ts';
import { type TraitKind, traitsQuery } from '../../inputs/pools/pool-queries.ts';
import { askSamples, type Question } from '../../inputs/queries/ask-in-parts.ts';
import { exportedName } from '../../inputs/workloads/pod-labels.ts';
import type { KnownTraits } from '../../placement/node-pools.ts';
import type { Labels, Sample } from '../../prometheus/client.ts';

export interface TraitReading {
  readonly traits: KnownTraits;
  /** Of kube_node_info. */
  readonly info: readonly Sample[];
}

/** @param range by default, long enough that a restart of kube-state-metrics renames no pool. @throws PrometheusError */
export async function readTraits(question: Question, range = '15m'): Promise<TraitReading> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const names = [...new Set([scope.poolLabel ?? [], usualPoolLabels].flat().map(exportedName))];
  const samples = await askSamples('node_traits', traitsQuery(scope, names, range), question);
  const traits = new Map<string, NodeTraits>();
  for (const [key, own] of groupBy(samples, (one) => joinKey(clusterOf(one, keys), one.labels[keys.node]))) {
    const rows = (kind: TraitKind): Labels[] =>
      own.map(({ labels }) => labels).filter(({ trait }) => trait === kind);
    const valuesOf = (name: string): string[] =>
      rows('labels')
        .flatMap((one) => one[name] || [])
        .sort(compareText);
    traits.set(key, {
      name: own[0]?.labels[keys.node] ?? '',
      label: names.flatMap(valuesOf)[0],
      isOfKarpenter: valuesOf(exportedName(karpenterLabel)).length > 0,
      isWindows: rows('info').some((one) => /^windows/i.test(one.os_image ?? '')),
      roles: rows('role').flatMap(({ role }) => role || []),
      taints: rows('taint').map(({ key = '', value, effect = '' }) => ({ key, value, effect })),
      capacityBytes: own.find(({ labels }) => labels.trait === 'capacity')?.value,
    });
  }
  return { traits, info: samples.filter(({ labels }) => labels.trait === 'info') };
}
