import { createHash } from 'node:crypto';
import { openSelector, usualClusterLabels } from '../../base/config/cluster-selector.ts';
import type { Config } from '../../base/config/options.ts';
import { tenantOf } from '../../base/config/tenant.ts';
import { describeError } from '../../base/foundation/errors.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { hourMs } from '../../base/foundation/time.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { type InputProblem, problem } from '../../rank/cluster/problems/problem.ts';
import type { Renames } from '../../rank/inputs/audit/renamed-clusters.ts';
import { queryScope } from '../../rank/inputs/queries/scope.ts';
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

/** The fingerprint without the matchers that choose clusters, which users must edit if their cluster is renamed. */
function storeFingerprint(config: Config): string {
  const open = openSelector(config);
  return windowOrigin(open === undefined ? config : { ...config, prometheusSelector: open.matchers })
    .fingerprint;
}

/** Undefined if there is no readable file of this store. `load` reports the reason. */
export async function readSavedNames(config: Config): Promise<LedgerNames | undefined> {
  if (config.windowFile === undefined) return undefined;
  const header = await readWindowHeader(config.windowFile).catch(() => undefined);
  if (header === undefined) return undefined;
  // An older file has its label only in the fingerprint.
  return [header.clusterLabel, config.clusterLabel, ...usualClusterLabels]
    .map((clusterLabel) => ({ clusterLabel, clusters: header.clusters }))
    .find(({ clusterLabel }) => windowOrigin({ ...config, clusterLabel }).fingerprint === header.fingerprint);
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

  /** After a change of the selected cluster, only its pods show whether it is the same one. @throws WindowFileError */
  async function readOfSameCluster(path: string, pods: readonly Pod[]): Promise<NamedLedger | undefined> {
    const header = await readWindowHeader(path).catch(() => undefined);
    if (header?.clusters?.length !== 1) return undefined;
    if (header.store !== storeFingerprint({ ...config, clusterLabel: header.clusterLabel })) return undefined;
    const origin = { ...windowOrigin(config), fingerprint: header.fingerprint };
    const ledger = await readWindowFile(path, { origin, windowMs });
    if (ledger !== undefined && followPods(ledger, pods).size === 0)
      throw new WindowFileError('it was saved with another selector, and its pods are not running');
    return ledger && { clusterLabel: header.clusterLabel, clusters: header.clusters, ledger };
  }

  /** @throws WindowFileError, and errors of the file system */
  async function readNamed(path: string, pods: readonly Pod[]): Promise<NamedLedger | undefined> {
    const names = await readSavedNames(config);
    const reselected = names === undefined ? await readOfSameCluster(path, pods) : undefined;
    if (reselected !== undefined) return reselected;
    const origin = windowOrigin({ ...config, clusterLabel: names?.clusterLabel });
    const ledger = await readWindowFile(path, { origin, windowMs });
    return ledger && { ...names, ledger };
  }

  async function read(nowMs: number, pods: readonly Pod[]): Promise<NamedLedger | undefined> {
    if (file === undefined) return undefined;
    try {
      const saved = await readNamed(file, pods);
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
