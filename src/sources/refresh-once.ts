import { noHistory } from '../explain/sizing/history.ts';
import { createExtraRunner } from '../rank/inputs/refresh/extra-runner.ts';
import { createNodeWeek } from '../rank/ledger/node-week.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { diskGrowth, fileGrowth, growth, limits, silences } from './extras/node-outlook.ts';
import { sizing } from './extras/sizing.ts';
import { applyExtras, applyExtrasOnce, type CoreFacts, type SnapshotExtra } from './extras/snapshot-extra.ts';
import { maxPodsSideBySide } from './ledger/selection.ts';
import { readScrapedCluster, refreshCore } from './refresh.ts';
import type { RefreshParts } from './refresh-parts.ts';
import { rankWithoutWeek } from './refresh-steps.ts';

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
 * The one refresh of a command: the core, then its extras. In a small cluster, those that need no week run while it is read.
 * @throws PrometheusError naming the query that failed, or UnusableInputsError.
 */
export async function refreshOnce(parts: RefreshParts, nowMs: number): Promise<Snapshot> {
  const { client, ledger = withoutLedger, lookedBack, isAbout, podSpecs, teamLabel, present } = parts;
  const scraped = parts.scraped ?? (await readScrapedCluster(parts, nowMs));
  const { cluster, findNode, scope } = scraped;
  const { initNeedBytes, nodes } = cluster;
  const runner = createExtraRunner();
  const facts = { initNeedBytes, findNode, ledger, lookedBack, isAbout, podSpecs, teamLabel, runner };
  // Nodes from the kubelets already have their growth and limits, so only sizing is left to run.
  const wanted = [...(present ? [sizing] : basicExtras), ...(parts.extras ?? [])];

  async function runDuringWeek(): Promise<readonly SnapshotExtra[]> {
    const early = wanted.filter(({ needsNoWeek }) => needsNoWeek);
    const pods = nodes.reduce((sum, node) => sum + node.pods.length, 0);
    if (parts.ledger === undefined || early.length === 0 || pods > maxPodsSideBySide) return [];
    const snapshot = await rankWithoutWeek(scraped, parts.settings);
    await applyExtras(early, { client, scope }, { ...facts, snapshot });
    return early;
  }

  const [core, haveRun] = await Promise.all([refreshCore({ ...parts, scraped }, nowMs), runDuringWeek()]);
  const snapshot = present?.withGrowth(core.snapshot) ?? core.snapshot;
  return (await applyExtrasOnce(wanted, { client, scope }, { ...facts, snapshot, haveRun })).snapshot;
}

const withoutLedger: CoreFacts['ledger'] = {
  read: async (_timeMs, use) => use(noHistory),
  hasCaughtUp: () => true,
  nodeWeek: async () => createNodeWeek(),
};
