import { noHistory } from '../explain/sizing/history.ts';
import { createNodeWeek } from '../rank/ledger/node-week.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { diskGrowth, fileGrowth, growth, limits, silences } from './extras/node-outlook.ts';
import { sizing } from './extras/sizing.ts';
import { applyExtrasOnce, type CoreFacts, type SnapshotExtra } from './extras/snapshot-extra.ts';
import { refreshCore } from './refresh.ts';
import type { RefreshParts } from './refresh-parts.ts';

/** What every command adds to the core. */
export const basicExtras: readonly SnapshotExtra[] = [
  sizing,
  limits,
  silences,
  growth,
  diskGrowth,
  fileGrowth,
];

/**
 * The one refresh of a command: the core, then its extras.
 * @throws PrometheusError naming the query that failed, or UnusableInputsError.
 */
export async function refreshOnce(parts: RefreshParts, nowMs: number): Promise<Snapshot> {
  const {
    client,
    ledger = withoutLedger,
    lookedBack,
    isAbout,
    podSpecs,
    teamLabel,
    extras = [],
    present,
  } = parts;
  const { snapshot: core, initNeedBytes, scope, findNode } = await refreshCore(parts, nowMs);
  // Nodes from the kubelets already have their growth and limits, so only sizing is left to run.
  const [snapshot, basics] = present ? [present.withGrowth(core), [sizing]] : [core, basicExtras];
  const facts = { snapshot, initNeedBytes, findNode, ledger, lookedBack, isAbout, podSpecs, teamLabel };
  return (await applyExtrasOnce([...basics, ...extras], { client, scope }, facts)).snapshot;
}

const withoutLedger: CoreFacts['ledger'] = {
  read: async (_timeMs, use) => use(noHistory),
  hasCaughtUp: () => true,
  nodeWeek: async () => createNodeWeek(),
};
