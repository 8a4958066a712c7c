/** The kubelet counts active page cache as usage, so it changes no ratio, rank or amount. But its owner has another choice. */
import type { Excess } from '../../rank/cluster/workloads/workload-figures.ts';

/** Returns a sentence for alerts, views and patches if most of a workload's excess is page cache. */
export function cacheNote({ excess }: { readonly excess?: Excess | undefined }): string | undefined {
  return excess?.isMostlyCache
    ? 'Most of the excess is page cache, which a lower limit would cap.'
    : undefined;
}
