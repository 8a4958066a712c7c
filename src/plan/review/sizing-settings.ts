import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { SizingSettings } from './workload-sizing.ts';

/** The flags of `review` that allow changes around limits. */
export interface LimitFlags {
  readonly limits?: true;
  readonly keepLimits?: true;
  readonly raiseLimits?: true;
}

/** Every view sizes workloads with these settings. A flag adds to the team's policy, and `--limits` replaces it. */
export function sizingSettings(
  policy: Pick<Snapshot, 'requestMargin' | 'keepsLimits' | 'raisesLimits'>,
  flags: LimitFlags = {},
): SizingSettings {
  const margin = policy.requestMargin;
  if (flags.limits) return { margin, changesLimits: true };
  const raisesLimits = flags.raiseLimits ?? policy.raisesLimits ?? false;
  const keepsLimits = flags.keepLimits ?? policy.keepsLimits;
  return { margin, changesLimits: raisesLimits, onlyRaisesLimits: raisesLimits, keepsLimits };
}
