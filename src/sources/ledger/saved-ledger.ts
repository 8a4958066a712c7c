import { createHash } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import {
  type OpenSelector,
  openSelector,
  selectsName,
  usualClusterLabels,
} from '../../base/config/cluster-selector.ts';
import type { Config } from '../../base/config/options.ts';
import { tenantOf } from '../../base/config/tenant.ts';
import { describeError } from '../../base/foundation/errors.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { hourMs } from '../../base/foundation/time.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { type InputProblem, problem } from '../../rank/cluster/problems/problem.ts';
import type { Renames } from '../../rank/inputs/audit/renamed-clusters.ts';
import { queryScope } from '../../rank/inputs/queries/scope.ts';
import { forgetClusters } from '../../rank/ledger/forget.ts';
import type { Ledger } from '../../rank/ledger/ledger.ts';
import { clusterNamesOf } from '../../rank/ledger/rename-clusters.ts';
import { adoptLedger, followPods, type LedgerNames, type NamedLedger } from './adopt-ledger.ts';
import { readWindowFile, readWindowHeader, setWindowFileAside, writeWindowFile } from './window-file.ts';
import { WindowFileError, type WindowOrigin } from './window-format.ts';

/** Keeps a ledger beyond the life of the process. Failures of the file become problems, and refreshes continue. */
export interface LedgerFile {
  /** Resolves to undefined if there is no usable file. @param pods the running pods, which show whose hours the file has. */
  load(nowMs: number, pods: readonly Pod[]): Promise<Ledger | undefined>;
  /** True if hours were added, and the last attempt is long enough ago. */
  isDue(ledger: Ledger, nowMs: number): boolean;
  /** The ledger must not change meanwhile. */
  save(ledger: Ledger, nowMs: number): Promise<void>;
  problemsAt(nowMs: number): readonly InputProblem[];
}

/** A large window has about 200 MB, so it isn't written at every refresh. */
const shortestIntervalMs = 10 * 60_000;

/** The hashed text is part of the file format: if it changes, saved files are set aside. */
export function windowOrigin(config: Config): WindowOrigin {
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const { labels, matchers, workloadLabels } = queryScope(config);
  const { ksm, cadvisor, scheduler } = labels;
  const backend = `${config.prometheusUrl} ${config.prometheusTenant ?? ''}`;
  return {
    fingerprint: hash(
      JSON.stringify([backend, { labels: { ksm, cadvisor, scheduler }, matchers, workloadLabels }]),
    ),
    tenant: hash(tenantOf(config) ?? ''),
  };
}

/** A checksum that changes whenever a complete hour is read, or has more samples when it is read again. */
const progressOf = ({ cursors, totals, uncountedHours }: Ledger): number =>
  [
    ...cursors.peaks.hours,
    ...cursors.usage.hours,
    ...cursors.kills.hours,
    ...uncountedHours,
    ...[...totals.values()].flatMap(Object.values),
  ].reduce((sum, value) => sum + value, 0);

const choosingClusters = (config: Config): OpenSelector | undefined =>
  openSelector(config, ['=', '=~', '!=', '!~']);

/** The fingerprint without the matchers that choose clusters, which users edit if a cluster is renamed, added or left out. */
function storeFingerprint(config: Config): string {
  const open = choosingClusters(config);
  return windowOrigin(open === undefined ? config : { ...config, prometheusSelector: open.matchers })
    .fingerprint;
}

interface SavedNames extends LedgerNames {
  /** The file's fingerprint, if the selector now chooses other clusters. `clusters` then has only those that it still selects. */
  readonly earlierFingerprint?: string;
}

/** Undefined if there is no readable file of this store. `load` reports the reason. */
export async function readSavedNames(config: Config): Promise<SavedNames | undefined> {
  if (config.windowFile === undefined) return undefined;
  const header = await readWindowHeader(config.windowFile).catch(() => undefined);
  if (header === undefined) return undefined;
  const { clusterLabel, clusters, fingerprint, store } = header;
  // An older file has its label only in the fingerprint.
  const same = [clusterLabel, config.clusterLabel, ...usualClusterLabels]
    .map((label) => ({ clusterLabel: label, clusters }))
    .find(
      (names) => windowOrigin({ ...config, clusterLabel: names.clusterLabel }).fingerprint === fingerprint,
    );
  const asSaved = { ...config, clusterLabel };
  if (same !== undefined || clusters === undefined || store !== storeFingerprint(asSaved)) return same;
  const { label = '' } = choosingClusters(asSaved) ?? {};
  const selected = clusters.filter((name) => selectsName(config.prometheusSelector, label, name));
  return { clusterLabel, clusters: selected, earlierFingerprint: fingerprint };
}

/** The clusters of a file that are no longer selected, and whose pods don't run under a selected name. @throws WindowFileError */
function unselectedIn(
  { ledger, clusterLabel: savedLabel, clusters = [] }: NamedLedger,
  clusterLabel: string | undefined,
  pods: readonly Pod[],
): string[] {
  const followed = followPods(ledger, pods);
  // Without a label, the ledger has room for one cluster, and its pods count more than a name.
  const selected = clusterLabel === undefined && followed.size > 0 ? [] : clusters;
  const isKept = (name: string): boolean =>
    followed.has(name) || (savedLabel === undefined ? selected.length > 0 : selected.includes(name));
  const all = clusterNamesOf(ledger);
  if (!all.some(isKept))
    throw new WindowFileError('it was saved with another selector, and its pods are not running');
  return all.filter((name) => !isKept(name));
}

/** The header has room for about a thousand names. A file without the list counts as one with several clusters. */
const maxNamesLength = 50_000;

interface Succession {
  /** The ledger of an earlier refresher, which is newer than the file. */
  readonly inherited?: NamedLedger | undefined;
  names(): { readonly renames: Renames; readonly onlyName?: string | undefined };
}

/** Without `--window.file`, it only passes on an inherited ledger. */
export function ledgerFileOf(
  config: Config,
  logger: Logger,
  { inherited, names }: Succession = { names: () => ({ renames: new Map() }) },
): LedgerFile {
  const { windowFile: file, windowMs, clusterLabel } = config;
  let setAside: { readonly problem: InputProblem; readonly atMs: number } | undefined;
  let notSaved: InputProblem | undefined;
  let savedProgress = 0;
  let triedAtMs = 0;

  /** A selector may leave a cluster out by mistake, so a copy of the file keeps its hours. */
  async function leaveOut(
    path: string,
    ledger: Ledger,
    clusters: readonly string[],
    nowMs: number,
  ): Promise<void> {
    const remedy = await setWindowFileAside(path, nowMs, copyFile).then(
      (copy) => `to get them back, stop the service, restore the selector, and rename ${copy} to ${path}`,
      (error: unknown) => `none: the file could not be copied: ${describeError(error)}`,
    );
    logger.warn({ file, clusters, remedy }, 'the hours of clusters that are no longer selected are dropped');
    forgetClusters(ledger, clusters);
  }

  /** @throws WindowFileError, and errors of the file system */
  async function readNamed(
    path: string,
    nowMs: number,
    pods: readonly Pod[],
  ): Promise<NamedLedger | undefined> {
    const { earlierFingerprint, ...names } = (await readSavedNames(config)) ?? {};
    const { fingerprint, tenant } = windowOrigin({ ...config, clusterLabel: names.clusterLabel });
    const origin = { fingerprint: earlierFingerprint ?? fingerprint, tenant };
    const ledger = await readWindowFile(path, { origin, windowMs });
    if (ledger === undefined) return undefined;
    // The hours of version 0.17 and before don't say which Jobs succeeded or failed, which a job's cut depends on.
    if ((await readWindowHeader(path))?.store === undefined)
      for (const hour of ledger.cursors.usage.hours) ledger.uncountedHours.add(hour);
    const unselected =
      earlierFingerprint === undefined ? [] : unselectedIn({ ...names, ledger }, clusterLabel, pods);
    if (unselected.length > 0) await leaveOut(path, ledger, unselected, nowMs);
    return { ...names, ledger };
  }

  async function read(nowMs: number, pods: readonly Pod[]): Promise<NamedLedger | undefined> {
    if (file === undefined) return undefined;
    try {
      const saved = await readNamed(file, nowMs, pods);
      if (saved === undefined) return undefined;
      const { ledger } = saved;
      savedProgress = progressOf(ledger);
      logger.info(
        { file, hours: ledger.cursors.usage.hours.size + ledger.summaryHours.size },
        'window loaded',
      );
      return saved;
    } catch (error) {
      const message = `the window file is not used: ${describeError(error)}. Peaks are read from Prometheus.`;
      const remedy = await setWindowFileAside(file, nowMs).then(
        (movedTo) => `none needed: it was moved to ${movedTo}`,
        () => 'set --window.file to a regular file in a writable folder',
      );
      logger.warn({ file, remedy }, message);
      setAside = { problem: problem('window_set_aside', { subject: file, message, remedy }), atMs: nowMs };
      return undefined;
    }
  }

  function originOf(ledger: Ledger): WindowOrigin {
    const clusters = clusterLabel === undefined ? [names().onlyName ?? ''] : clusterNamesOf(ledger);
    const fits = Buffer.byteLength(JSON.stringify(clusters)) <= maxNamesLength;
    return {
      ...windowOrigin(config),
      store: storeFingerprint(config),
      clusterLabel,
      clusters: fits ? clusters : undefined,
    };
  }

  return {
    async load(nowMs, pods) {
      const saved = inherited ?? (await read(nowMs, pods));
      return saved && adoptLedger(saved, { clusterLabel, renames: names().renames, pods });
    },
    isDue: (ledger, nowMs) =>
      file !== undefined &&
      progressOf(ledger) !== savedProgress &&
      Math.abs(nowMs - triedAtMs) >= shortestIntervalMs,
    async save(ledger, nowMs) {
      if (file === undefined) return;
      triedAtMs = nowMs;
      try {
        await writeWindowFile(file, ledger, originOf(ledger));
        savedProgress = progressOf(ledger);
        notSaved = undefined;
        logger.debug({ file }, 'window saved');
      } catch (error) {
        const message = `the window could not be saved: ${describeError(error)}`;
        const remedy = 'check the free space and the permissions of the folder of --window.file';
        logger.error({ file, remedy }, message);
        notSaved = problem('window_not_saved', { subject: file, message, remedy });
      }
    },
    problemsAt: (nowMs) => [
      // Reported long enough for users and scrapes to see it.
      ...(setAside !== undefined && nowMs - setAside.atMs < hourMs ? [setAside.problem] : []),
      ...(notSaved === undefined ? [] : [notSaved]),
    ],
  };
}
