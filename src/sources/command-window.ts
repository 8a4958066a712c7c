/** How a command reads the window: for which pods, from which cache, and next to which other work. */
import { type LookedBack, nothingLookedBack } from '../rank/ledger/looked-back.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { prepareCacheFile } from './cache-folder.ts';
import { createLedgerReader, type LedgerReader } from './ledger/reader.ts';
import { maxPodsSideBySide, type PodSelection } from './ledger/selection.ts';
import { createWindowCache, type WindowCache } from './ledger/window-cache.ts';
import type { RefreshParts } from './refresh-parts.ts';
import type { Needs, PrometheusSource, SourceContext } from './source.ts';
import type { SourceBackend } from './source-backend.ts';

export interface WindowQuestion extends Pick<Needs, 'isCoreOnly' | 'shownPods' | 'duringWindow'> {
  readonly subject: PodSelection;
  /** Only the main reading of a command passes a context, so only that reading uses the cache. */
  readonly context?: SourceContext;
  /** Reads other history. In a small cluster it runs while the window is read, so its snapshot may lack peaks and workloads. */
  readonly sideWork?: ((snapshot: Snapshot, kept: KeptHistory) => Promise<void>) | undefined;
  /** Reads what needs the finished snapshot, while the cache is checked and saved. */
  readonly lastWork?: ((snapshot: Snapshot) => Promise<void>) | undefined;
}

/** What the cache fills and saves. */
export interface KeptHistory {
  readonly ledger: LedgerReader;
  readonly lookedBack: LookedBack;
}

interface CommandWindow extends Required<Pick<RefreshParts, 'readWindow'>>, KeptHistory {
  /** Does the side work if it had to wait, and saves the cache. */
  finish(snapshot: Snapshot): Promise<void>;
}

export async function createCommandWindow(
  source: PrometheusSource,
  backend: SourceBackend,
  { subject, isCoreOnly = false, shownPods, duringWindow, sideWork, lastWork, context }: WindowQuestion,
): Promise<CommandWindow> {
  const { windowMs } = source.config;
  // The cache has the whole history of all pods up to now, so no other question may use it or add to it.
  const isCacheable =
    context !== undefined && context.presentMs === undefined && subject === 'all' && !isCoreOnly;
  const lookedBack = nothingLookedBack();
  const cache = isCacheable ? await chooseCache(source, backend, context, lookedBack) : undefined;
  const ledger = createLedgerReader({
    ...backend,
    windowMs,
    exceptions: source.config.reviewExceptions,
    subject,
    file: cache,
    isCoreOnly: () => isCoreOnly,
  });
  let isSideBySide = false;
  return {
    ledger,
    lookedBack,
    async readWindow(refresh, { nodes, rank: rankPresent }) {
      isSideBySide = refresh.pods.length <= maxPodsSideBySide;
      await cache?.open(refresh, { nodes, pods: refresh.pods.length });
      const shown = await shownPods?.(await rankPresent(), backend);
      async function readOthers(): Promise<void> {
        if (!isSideBySide || (sideWork ?? duringWindow) === undefined) return;
        const present = await rankPresent();
        await Promise.all([
          sideWork?.(present, { ledger, lookedBack }),
          duringWindow?.(present, { ...source, backend }),
        ]);
      }
      await Promise.all([ledger.advance({ ...refresh, shownPods: shown }), readOthers()]);
    },
    async finish(snapshot) {
      if (!isSideBySide) await sideWork?.(snapshot, { ledger, lookedBack });
      // The file doesn't record that invalid peaks were dropped, so the next command would not report them.
      const isWhole = snapshot.problems.every(({ kind }) => kind !== 'samples_dropped');
      await Promise.all([isWhole && ledger.save(), lastWork?.(snapshot)]);
    },
  };
}

async function chooseCache(
  source: PrometheusSource,
  backend: SourceBackend,
  { environment, note }: SourceContext,
  lookedBack: LookedBack,
): Promise<WindowCache | undefined> {
  const { windowMs, windowCache: given, prometheusDialect: dialect } = source.config;
  if (given === 'none') return undefined;
  const file = given ?? (await prepareCacheFile(source, environment));
  if (file === undefined) return undefined;
  return createWindowCache({
    ...backend,
    file,
    windowMs,
    lookBackMs: source.config.reviewLookBackMs,
    dialect,
    lookedBack,
    renames: source.renames,
    note: given === undefined ? undefined : note,
  });
}
