import { readClusterFiles } from '../base/kubernetes/cluster-objects.ts';
import { describeProblem } from '../base/kubernetes/documents.ts';
import type { PodSpecs } from '../base/kubernetes/pod-specs.ts';
import { type History, noHistory } from '../explain/sizing/history.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { createCommandWindow, type WindowQuestion } from './command-window.ts';
import { lookBack } from './extras/look-back.ts';
import { namesakes } from './extras/namesakes.ts';
import { nodeDays } from './extras/node-outlook.ts';
import { pageCache } from './extras/page-cache.ts';
import { timeOver } from './extras/time-over.ts';
import { pastSnapshot, readPastCluster } from './past.ts';
import { createPipeline } from './pipeline.ts';
import { readScrapedCluster } from './refresh.ts';
import { refreshOnce } from './refresh-once.ts';
import type { RefreshParts } from './refresh-parts.ts';
import { type Needs, type PrometheusSource, type Reusable, SourceError } from './source.ts';
import type { SourceBackend } from './source-backend.ts';

interface PrometheusQuestion
  extends Omit<Needs, 'scope'>,
    Pick<WindowQuestion, 'sideWork' | 'lastWork' | 'context'> {
  readonly atMs: number;
  /** The current time, if `atMs` is in the past. */
  readonly presentMs?: number | undefined;
  readonly podSpecs?: PodSpecs | undefined;
  /** Only this node; undefined = all. */
  readonly node?: string | undefined;
}

/** A snapshot, and what it was ranked with. */
export interface PrometheusReading {
  readonly snapshot: Snapshot;
  readonly history: History;
  readonly priorityClasses: ReadonlyMap<string, number>;
  readonly reusable: Reusable;
}

/** A single refresh. @throws PrometheusError, UnusableInputsError, SourceError */
export async function readPrometheus(
  source: PrometheusSource,
  backend: SourceBackend,
  question: PrometheusQuestion,
): Promise<PrometheusReading> {
  const { atMs, presentMs, needsWindow, isAbout, needsNodeDays, extras, node, podSpecs } = question;
  const { teamLabel } = source.config;
  const subject = node === undefined ? (question.subject ?? isAbout ?? 'all') : 'running';
  const window = needsWindow
    ? await createCommandWindow(source, backend, { ...question, subject })
    : undefined;
  const parts: RefreshParts = {
    ...(await refreshParts(source, backend)),
    ...window,
    node,
    isAbout,
    podSpecs,
    teamLabel,
    present: source.present,
    newest: source.newest,
    extras: extras ?? [
      ...(question.needsCuts ? [lookBack] : []),
      ...(question.needsNamesakes ? [namesakes] : []),
      ...(needsNodeDays ? [nodeDays] : []),
      ...(node === undefined ? [timeOver, pageCache] : []),
    ],
  };
  const scraped =
    source.scraped ??
    (await (presentMs === undefined
      ? readScrapedCluster(parts, atMs)
      : readPastCluster(parts, atMs, presentMs)));
  const snapshot = await (presentMs === undefined
    ? refreshOnce({ ...parts, scraped }, atMs)
    : pastSnapshot({ ...parts, scraped }, atMs, presentMs));
  await window?.finish(snapshot);
  // Nothing advances this ledger again, so its history stays valid.
  const history = (await parts.ledger?.read(snapshot.evaluatedAtMs, (read) => read)) ?? noHistory;
  return {
    snapshot,
    history,
    priorityClasses: parts.priorityClasses,
    reusable: { scraped, ...(podSpecs && { podSpecs }) },
  };
}

/** Returns the parts of a refresh, without a ledger. @throws SourceError */
export async function refreshParts(source: PrometheusSource, backend: SourceBackend): Promise<RefreshParts> {
  const config = { ...source.config, priorityClasses: new Map(await priorityClassesOf(source)) };
  return createPipeline(config, backend, backend.clusterAccess, source.kubectlFlags).nextParts();
}

/** Values by class name, from files and settings. @throws SourceError */
async function priorityClassesOf({
  config,
  priorityClassFiles,
}: PrometheusSource): Promise<ReadonlyMap<string, number>> {
  const { priorityClasses, unusable } = await readClusterFiles({ priorityClasses: priorityClassFiles });
  if (unusable.length > 0) throw new SourceError(unusable.map(describeProblem).join('\n'));
  return new Map([
    ...priorityClasses.map(({ name, value }) => [name, value] as const),
    ...config.priorityClasses,
  ]);
}
