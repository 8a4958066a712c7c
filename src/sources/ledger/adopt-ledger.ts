/** Decides which of today's clusters gets the hours of each cluster in a ledger that was read under other labels. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { isContinued, type Renames } from '../../rank/inputs/audit/renamed-clusters.ts';
import { understateTotals } from '../../rank/ledger/hour-states.ts';
import type { Ledger, NamedPods } from '../../rank/ledger/ledger.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { clusterInKey, clusterNamesOf, renameClusters } from '../../rank/ledger/rename-clusters.ts';

/** How a ledger names its clusters. */
export interface LedgerNames {
  /** Undefined if the ledger doesn't tell clusters apart. */
  readonly clusterLabel?: string | undefined;
  /** Without a label, this has the name of the only cluster. Files of version 0.17 and before lack the list. */
  readonly clusters?: readonly string[] | undefined;
}

export interface NamedLedger extends LedgerNames {
  readonly ledger: Ledger;
}

interface Present {
  readonly clusterLabel: string | undefined;
  readonly renames: Renames;
  readonly pods: readonly Pod[];
}

/**
 * Converts the ledger in place. A cluster's hours follow its pods, and else its name. If neither is found, they keep their name,
 * because the cluster may return.
 */
export async function adoptLedger(saved: NamedLedger, present: Present): Promise<Ledger> {
  const { ledger } = saved;
  if (present.clusterLabel === undefined) {
    if (saved.clusterLabel !== undefined) await finishInBackground(renameClusters(ledger, () => undefined));
    return ledger;
  }
  const followed = followPods(ledger, present.pods);
  function newName(name: string): string {
    const earlier = saved.clusterLabel === undefined ? (saved.clusters?.[0] ?? '') : name;
    return followed.get(name) ?? present.renames.get(earlier) ?? earlier;
  }
  const names = clusterNamesOf(ledger);
  if (saved.clusterLabel === undefined || names.some((name) => newName(name) !== name))
    await finishInBackground(renameClusters(ledger, newName));
  const running = new Set(present.pods.map(({ cluster }) => cluster));
  // The hours of an unknown cluster may be those of one that runs.
  if (saved.clusterLabel !== present.clusterLabel && names.some((name) => !running.has(newName(name))))
    understateTotals(ledger);
  return ledger;
}

const lastHourOf = ({ lives, peaks }: NamedPods): number =>
  Math.max(peaks?.lastHour ?? 0, ...lives.map(({ lastHour }) => lastHour));

/** For each name in the ledger, the cluster in which most of its last pods run now. No cluster gets two names. */
export function followPods(ledger: Ledger, pods: readonly Pod[]): ReadonlyMap<string, string> {
  const running = Map.groupBy(pods, (pod) => keyOfPod({ ...pod, cluster: undefined }));
  const claims = [...Map.groupBy([...ledger.pods], ([key]) => clusterInKey(key))].flatMap(([name, all]) => {
    const lastHour = all.reduce((last, [, named]) => Math.max(last, lastHourOf(named)), 0);
    const last = all.filter(([, named]) => lastHourOf(named) === lastHour);
    const counts = new Map<string, { shared: number }>();
    let continued = 0;
    for (const [key, named] of last) {
      const same = running.get(key.slice(name.length))?.filter((pod) => isSamePod(named, pod)) ?? [];
      continued += Number(same.length > 0);
      for (const { cluster = '' } of same)
        counts.getOrInsertComputed(cluster, () => ({ shared: 0 })).shared++;
    }
    const found = [...counts].filter(([, { shared }]) =>
      isContinued({ pods: last.length, shared, elsewhere: continued - shared }),
    );
    // Clones have equal uids, and then only the name tells them apart.
    return found
      .filter(([cluster]) => found.length === 1 || cluster === name)
      .map(([cluster, { shared }]) => ({
        name,
        cluster,
        share: cluster === name ? Infinity : shared / last.length,
      }));
  });
  const byCluster = new Map(claims.sort((a, b) => a.share - b.share).map((one) => [one.cluster, one.name]));
  return new Map([...byCluster].map(([cluster, name]) => [name, cluster]));
}

/** A ledger of the core alone, or from a file of format 1, has no uids of pods with generated names. */
function isSamePod({ lives }: NamedPods, { uid }: Pod): boolean {
  return lives.length === 0 || lives.some((life) => life.uid === uid);
}
