/**
 * Keeps the ledger between commands, because people run a review several times.
 *
 * A cache must not change an answer, and an address says nothing about the cluster behind a forwarded port. So the data
 * identifies the store: before it reads any history, a command takes a digest of every complete hour. It saves those with the
 * ledger if the same store still answers afterwards. The next command uses the ledger only if it gets the same digests, and if
 * the newest and the empty hours pass the service's check of totals. It always reads the incomplete hours and the OOM kills
 * again.
 *
 * The ledger can't take back a peak, so any difference discards the whole cache. After a failure of the file or of a
 * check, the command reads everything.
 */
import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import packageFile from '../../../package.json' with { type: 'json' };
import { describeError } from '../../base/foundation/errors.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Renames } from '../../rank/inputs/audit/renamed-clusters.ts';
import {
  askDigests,
  askIdentity,
  type DigestQuestion,
  emptyDigest,
  probedShare,
} from '../../rank/inputs/incidents/hour-digests.ts';
import { askTotal, type TotalName, type TotalQuestion } from '../../rank/inputs/incidents/hour-totals.ts';
import { askOwners, type OwnedKind, ownedLabels } from '../../rank/inputs/ledger/past-owners.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { discardAfter, forget } from '../../rank/ledger/forget.ts';
import { hoursIn, hoursWithMore, rangesOf } from '../../rank/ledger/hour-states.ts';
import { createLedger, type Ledger, lastCompleteHour, lateMs, windowAt } from '../../rank/ledger/ledger.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import { recordOwners } from '../../rank/ledger/record-specs.ts';
import { runningKeys } from '../../rank/ledger/running-keys.ts';
import { type ClusterSize, momentSteps } from '../nodes/moments.ts';
import { type CachedWindow, readCacheFile, requireCacheOrNothing, writeCacheFile } from './cache-file.ts';
import { renewKills } from './cached-kills.ts';
import { recentHours } from './check-steps.ts';
import { type LedgerRefresh, usageSourceOf } from './reading.ts';
import type { LedgerFile } from './saved-ledger.ts';
import { select } from './selection.ts';
import { restoreLookBack, storeLookBack } from './stored-look-back.ts';
import { type CacheMark, WindowFileError, type WindowOrigin } from './window-format.ts';

interface CacheSettings extends Backend {
  readonly file: string;
  readonly windowMs: number;
  readonly lookBackMs: number;
  readonly dialect: string;
  /** It is filled from the file, and saved to it. */
  readonly lookedBack: LookedBack;
  readonly renames?: Renames | undefined;
  /** Undefined for a file that the user didn't name. Its failures only cost time, so they are not mentioned. */
  readonly note: ((text: string) => void) | undefined;
}

export interface WindowCache extends LedgerFile {
  /** Compares the file with the store. Call it before the reader advances. */
  open(refresh: LedgerRefresh, size: ClusterSize): Promise<void>;
}

/** The service compares every sample with the store once a day, so a cache also expires after a day. */
export const longestUseMs = 24 * hourMs;
/** Bounds what one query for digests reads. */
const maxPodHours = 90_000;

/** What was known of the store before any history was read. */
interface OpenedStore {
  readonly origin: WindowOrigin;
  readonly mark: CacheMark;
  /** @throws PrometheusError */
  isStillThere(): Promise<boolean>;
}

export function createWindowCache(settings: CacheSettings): WindowCache {
  const { file, windowMs, scope, dialect, renames = [], lookedBack, note } = settings;
  let checked: Ledger | undefined;
  let toSave: OpenedStore | undefined;

  async function open(refresh: LedgerRefresh, size: ClusterSize): Promise<void> {
    await requireCacheOrNothing(file).catch((error: unknown) =>
      // In evictrank's own folder, such a file is a damaged cache.
      note === undefined ? rm(file) : Promise.reject(error),
    );
    const question = questionOf(settings, refresh);
    // The identity is asked first and last, so that it covers the digests too.
    const identity = await askIdentity(question);
    const isStillThere = async (): Promise<boolean> => (await askIdentity(question)) === identity;
    const mark = await readMark(question, size);
    const key = JSON.stringify([
      packageFile.version,
      scope,
      windowMs,
      settings.lookBackMs,
      dialect,
      [...renames],
      question.usage.metric,
      question.share,
      momentSteps(size),
    ]);
    const origin = { fingerprint: createHash('sha256').update(key).digest('hex'), tenant: '' };
    toSave = { origin, mark, isStillThere };
    const cached = await readCacheFile(file, { origin, windowMs });
    if (cached === undefined || isOutdated(cached.mark, question.timeMs)) return;
    const hours = { ...question.hours, last: lastCompleteHour(cached.mark.savedAtMs) };
    const isSame =
      haveSameDigests(cached.mark, mark) &&
      !(await hasLateSamples(cached, question)) &&
      !(await hasLateOwners(cached.ledger, { ...question, hours })) &&
      (await renewKills(cached.ledger, hours, refresh, question));
    if (!isSame) throw new WindowFileError('Prometheus has other data than when it was saved');
    keepCompleteHours(cached, refresh);
    checked = cached.ledger;
    if (cached.mark.lookBack) restoreLookBack(cached.mark.lookBack, lookedBack);
    toSave = { ...toSave, mark: { ...mark, createdAtMs: cached.mark.createdAtMs } };
  }

  async function save(ledger: Ledger, { origin, mark, isStillThere }: OpenedStore): Promise<void> {
    if (await isStillThere())
      await writeCacheFile(file, { ledger, mark: { ...mark, lookBack: storeLookBack(lookedBack) } }, origin);
    else
      note?.(
        `--window.cache ${file} was not saved, because the history in Prometheus changed while it was read. Run the command again`,
      );
  }

  return {
    open: (refresh, size) =>
      open(refresh, size).catch((error: unknown) => {
        const effect = toSave ? 'The whole history was read again' : 'The file is unchanged';
        note?.(`--window.cache ${file} was not used: ${describeError(error)}. ${effect}`);
      }),
    load: async () => checked,
    isDue: () => false,
    async save(ledger) {
      if (toSave === undefined) return;
      await save(ledger, toSave).catch((error: unknown) => {
        const remedy = error instanceof PrometheusError ? '' : '. Choose a new file in a writable folder';
        note?.(`--window.cache ${file} could not be saved: ${describeError(error)}${remedy}`);
      });
    },
    problemsAt: () => [],
  };
}

/** A question about all pods in the complete hours of the window. */
function questionOf(
  { client, scope, windowMs }: CacheSettings,
  refresh: LedgerRefresh,
): TotalQuestion & DigestQuestion {
  const { evaluatedAtMs: timeMs } = refresh;
  return {
    client: forHistory(client),
    scope,
    timeMs,
    hours: { first: windowAt(createLedger(windowMs), timeMs).first, last: lastCompleteHour(timeMs) },
    usage: usageSourceOf(refresh),
    share: probedShare(refresh.pods.length),
    parts: select('all', refresh.pods)
      .partsFor(recentHours)
      .map(({ pods }) => pods),
  };
}

async function readMark(question: DigestQuestion, { pods }: ClusterSize): Promise<CacheMark> {
  const { timeMs } = question;
  const digests: string[] = [];
  for (const hours of rangesOf(hoursIn(question.hours), maxPodHours / pods))
    digests.unshift(...(await askDigests({ ...question, hours })));
  return { createdAtMs: timeMs, savedAtMs: timeMs, firstHour: question.hours.first, digests };
}

/** A cache without a complete hour of data has nothing by which to recognize its store. */
function isOutdated({ createdAtMs, savedAtMs, digests }: CacheMark, timeMs: number): boolean {
  return (
    timeMs < savedAtMs ||
    timeMs - createdAtMs > longestUseMs ||
    digests.every((digest) => digest === emptyDigest)
  );
}

function haveSameDigests(saved: CacheMark, current: CacheMark): boolean {
  const shared = saved.digests.slice(current.firstHour - saved.firstHour);
  return (
    shared.some((digest) => digest !== emptyDigest) &&
    shared.every((digest, i) => digest === current.digests[i])
  );
}

/** Late samples are mostly those of the newest hours, and an answer may have been wrongly empty. */
async function hasLateSamples({ ledger, mark }: CachedWindow, question: TotalQuestion): Promise<boolean> {
  const read = hoursIn(question.hours).filter((hour) => ledger.cursors.usage.hours.has(hour));
  const firstRecent = lastCompleteHour(mark.savedAtMs) - recentHours + 1;
  // Only the peaks of pods are read from every sample, so only their total is that of the store.
  const isRecent = (hour: number, name: TotalName): boolean => hour >= firstRecent && name === 'podPeaks';
  const checks = (['podPeaks', 'containerPeaks', 'pods'] as const).flatMap((name) =>
    rangesOf(read.filter((hour) => isRecent(hour, name) || !ledger.totals.get(hour)?.[name])).map(
      async (hours) => hoursWithMore(ledger, name, await askTotal(name, { ...question, hours })),
    ),
  );
  return (await Promise.all(checks)).flat().length > 0;
}

/** Without its owner, the peaks of an earlier revision or run may not count for its workload. */
async function hasLateOwners(ledger: Ledger, question: TotalQuestion): Promise<boolean> {
  const unowned = [...ledger.templates.values()]
    .map(({ spec: { cluster, namespace, creator } }) => ({ cluster, namespace, ...creator }))
    .filter((creator) => !ledger.owners.has(workloadKeyText(creator)));
  await Promise.all(
    (Object.keys(ownedLabels) as OwnedKind[]).map(async (kind) => {
      const names = new Set(unowned.filter((one) => one.kind === kind).map(({ name }) => name));
      recordOwners(ledger, await askOwners(question, kind, [...names]), question.scope.labels.ksm, kind);
    }),
  );
  return unowned.some((creator) => ledger.owners.has(workloadKeyText(creator)));
}

/** Drops the hours that no digest covers, and those that have left the window. */
function keepCompleteHours({ ledger, mark }: CachedWindow, refresh: LedgerRefresh): void {
  const completeUntilMs = lastCompleteHour(mark.savedAtMs) * hourMs;
  discardAfter(ledger, completeUntilMs + lateMs);
  forget(ledger, refresh.evaluatedAtMs, runningKeys(refresh));
}
