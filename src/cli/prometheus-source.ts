import type { Config } from '../config/options.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { queryScope } from '../inputs/scope.ts';
import { serviceAccountApi } from '../kubernetes/api.ts';
import { readClusterFiles } from '../kubernetes/cluster-objects.ts';
import { describeProblem } from '../kubernetes/documents.ts';
import { createKubeletThresholdReader } from '../kubernetes/kubelet-thresholds.ts';
import { createPriorityClassReader } from '../kubernetes/priority-classes.ts';
import { createPrometheusClient } from '../prometheus/http-client.ts';
import { snapshotSettings } from '../ranking/build-snapshot.ts';
import { createSizingKeeper, noSizingKnowledge } from '../ranking/sizing-keeper.ts';
import { pastSnapshot } from '../sources/past.ts';
import { type RefreshParts, refreshOnce } from '../sources/refresh.ts';
import { createHourlyWindow, createPodsWindow } from '../window/hourly-window.ts';
import { noWindow, noWindowKeeper } from '../window/peak-window.ts';
import { CommandError } from './command-context.ts';
import type { PrometheusSource } from './source-options.ts';
import { type Terminal, withProgress } from './terminal/terminal.ts';

/** Runs `ask` with a client, and shows how many queries have been answered. */
export function withBackend<T>(
  config: Config,
  terminal: Terminal,
  ask: (backend: Backend) => Promise<T>,
): Promise<T> {
  return withProgress(terminal, async (show) => {
    let answers = -1;
    const queryDone = (): void => show(`querying ${config.prometheusUrl}: ${++answers} answers`);
    queryDone();
    const client = createPrometheusClient(config, { observer: { queryDone } });
    try {
      return await ask({ client, scope: queryScope(config) });
    } finally {
      client.close();
    }
  });
}

/** A command refreshes once, so it reads the whole window, however long that takes. */
const wholeBackfill = { first: Number.POSITIVE_INFINITY, later: 0 };

/** Wraps a keeper and remembers the result of its last update. */
function remembering<Given, Kept>(keeper: { update(given: Given): Promise<Kept> }, first: Kept) {
  const own = {
    kept: first,
    async update(given: Given): Promise<Kept> {
      own.kept = await keeper.update(given);
      return own.kept;
    },
  };
  return own;
}

/**
 * One refresh as in the service.
 * @param choice `node`: only this node.
 * @throws PrometheusError, UnusableInputsError, CommandError
 */
export async function refresh(
  source: PrometheusSource,
  backend: Backend,
  choice: { nowMs: number; presentMs?: number | undefined; needsWindow: boolean; node?: string | undefined },
) {
  const { nowMs, presentMs, needsWindow, node } = choice;
  const options = { ...backend, windowMs: source.config.windowMs };
  const hours =
    node === undefined
      ? createHourlyWindow({ ...options, historyMs: wholeBackfill })
      : createPodsWindow(options);
  const window = remembering(hours, noWindow);
  const sizing = remembering(createSizingKeeper(options), noSizingKnowledge);
  const parts = { ...(await refreshParts(source, backend)), node, ...(needsWindow && { window, sizing }) };
  const snapshot =
    presentMs === undefined ? await refreshOnce(parts, nowMs) : await pastSnapshot(parts, nowMs, presentMs);
  const { priorityClasses } = parts;
  return { snapshot, window: window.kept, sizing: sizing.kept, priorityClasses };
}

/** For a refresh without peaks. @throws CommandError */
export async function refreshParts(source: PrometheusSource, backend: Backend): Promise<RefreshParts> {
  const { kubernetesPriorityClasses, kubernetesKubeletThresholds } = source.config;
  // `helm test` ranks pods with the settings of the service, which may enable these.
  const api = serviceAccountApi(process.env);
  const readPriorityClasses = createPriorityClassReader(
    kubernetesPriorityClasses ? api : undefined,
    await priorityClassesOf(source),
  );
  const { values, failure } = await readPriorityClasses();
  return {
    ...backend,
    window: noWindowKeeper,
    priorityClasses: values,
    priorityClassFailure: failure,
    kubeletThresholds: kubernetesKubeletThresholds ? createKubeletThresholdReader(api) : undefined,
    settings: snapshotSettings(source.config),
  };
}

/** Values by class name, from files and settings. @throws CommandError */
export async function priorityClassesOf({
  config,
  priorityClassFiles,
}: PrometheusSource): Promise<ReadonlyMap<string, number>> {
  const { priorityClasses, unusable } = await readClusterFiles({ priorityClasses: priorityClassFiles });
  if (unusable.length > 0) throw new CommandError(unusable.map(describeProblem).join('\n'));
  return new Map([
    ...priorityClasses.map(({ name, value }) => [name, value] as const),
    ...config.priorityClasses,
  ]);
}
