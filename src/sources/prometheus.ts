import { readClusterFiles } from '../kubernetes/cluster-objects.ts';
import { describeProblem } from '../kubernetes/documents.ts';
import type { PodSpecs } from '../kubernetes/pod-specs.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { noSizingKnowledge, type SizingKnowledge } from '../sizing/sizing-knowledge.ts';
import { createHourlyWindow, createPodsWindow } from '../window/hourly-window.ts';
import { noWindow, type PeakWindow, type PeakWindowKeeper } from '../window/peak-window.ts';
import type { SourceBackend } from './backend.ts';
import { createNodeDaysKeeper } from './node-days-keeper.ts';
import { pastSnapshot } from './past.ts';
import { createPipeline } from './pipeline.ts';
import { type RefreshParts, refreshOnce } from './refresh.ts';
import { type PrometheusSource, SourceError } from './source.ts';

/** A command refreshes once, so it reads the whole window, however long that takes. */
const wholeBackfill = { first: Number.POSITIVE_INFINITY, later: 0 };

export interface PrometheusQuestion {
  readonly atMs: number;
  /** The current time, if `atMs` is in the past. */
  readonly presentMs?: number | undefined;
  readonly needsWindow: boolean;
  readonly needsNodeDays?: boolean;
  readonly podSpecs?: PodSpecs | undefined;
  /** Only this node; undefined = all. */
  readonly node?: string | undefined;
}

/** A snapshot, and what it was ranked with. */
export interface PrometheusReading {
  readonly snapshot: Snapshot;
  readonly window: PeakWindow;
  readonly sizing: SizingKnowledge;
  readonly priorityClasses: ReadonlyMap<string, number>;
}

/** A single refresh. @throws PrometheusError, UnusableInputsError, SourceError */
export async function readPrometheus(
  source: PrometheusSource,
  backend: SourceBackend,
  { atMs, presentMs, needsWindow, needsNodeDays, node, podSpecs }: PrometheusQuestion,
): Promise<PrometheusReading> {
  const options = { ...backend, windowMs: source.config.windowMs };
  const hours =
    node === undefined
      ? createHourlyWindow({ ...options, historyMs: wholeBackfill })
      : createPodsWindow(options);
  let history = { window: noWindow, sizing: noSizingKnowledge };
  const parts: RefreshParts = {
    ...(await refreshParts(source, backend, needsWindow ? hours : undefined)),
    node,
    podSpecs,
    nodeDays: needsNodeDays ? createNodeDaysKeeper(options.windowMs) : undefined,
    onHistory(window, sizing = noSizingKnowledge) {
      history = { window, sizing };
    },
  };
  const snapshot =
    presentMs === undefined ? await refreshOnce(parts, atMs) : await pastSnapshot(parts, atMs, presentMs);
  return { snapshot, ...history, priorityClasses: parts.priorityClasses };
}

/** @param window undefined = a refresh without peaks. @throws SourceError */
export async function refreshParts(
  source: PrometheusSource,
  backend: SourceBackend,
  window?: PeakWindowKeeper,
): Promise<RefreshParts> {
  const config = { ...source.config, priorityClasses: new Map(await priorityClassesOf(source)) };
  return createPipeline(config, backend, { window, access: backend.clusterAccess }).nextParts();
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
