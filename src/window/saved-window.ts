import { createHash } from 'node:crypto';
import pLimit from 'p-limit';
import { type InputProblem, problem } from '../cluster/problem.ts';
import type { Config } from '../config/options.ts';
import { tenantOf } from '../config/tenant.ts';
import { describeError } from '../foundation/errors.ts';
import type { Logger } from '../foundation/logger.ts';
import { hourMs } from '../inputs/hours.ts';
import { queryScope } from '../inputs/scope.ts';
import type { RestorableWindowKeeper } from './hourly-window.ts';
import type { HourlyWindowKeeper, PeakWindow, WindowRefresh } from './peak-window.ts';
import { readWindowFile, setWindowFileAside, writeWindowFile } from './window-file.ts';
import type { WindowOrigin } from './window-format.ts';

export interface SavedWindowKeeper extends HourlyWindowKeeper {
  /** Saves after the running update. A failure is logged, not thrown. */
  save(): Promise<void>;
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

/** Keeps a window in `--window.file`, if that is set. Failures of the file become problems, and refreshes continue. */
export function withWindowFile(
  window: RestorableWindowKeeper,
  config: Config,
  logger: Logger,
): SavedWindowKeeper {
  if (config.windowFile === undefined) return { ...window, save: () => Promise.resolve() };
  const file = config.windowFile;
  const origin = windowOrigin(config);
  // The rows must not change while they are written.
  const inTurn = pLimit(1);
  let loadedAtMs: number | undefined;
  let loadProblem: InputProblem | undefined;
  let saveProblem: InputProblem | undefined;
  let savedHours = 0;
  let triedAtMs = 0;

  async function load(nowMs: number): Promise<void> {
    try {
      const state = await readWindowFile(file, { origin, hoursKept: window.state().rows.hoursKept });
      if (state === undefined) return;
      window.restore(state);
      savedHours = state.readHours.size;
      logger.info({ file, hours: savedHours }, 'window loaded');
    } catch (error) {
      const message = `the window file is not used: ${describeError(error)}. Peaks are read from Prometheus.`;
      const remedy = await setWindowFileAside(file, nowMs).then(
        (movedTo) => `none needed: it was moved to ${movedTo}`,
        () => 'set --window.file to a regular file in a writable folder',
      );
      logger.warn({ file, remedy }, message);
      loadProblem = problem('window_set_aside', { subject: file, message, remedy });
    }
  }

  async function save(): Promise<void> {
    // Before the first update, the file has more than the memory.
    if (loadedAtMs === undefined) return;
    try {
      await writeWindowFile(file, window.state(), origin);
      savedHours = window.state().readHours.size;
      saveProblem = undefined;
      logger.debug({ file }, 'window saved');
    } catch (error) {
      const message = `the window could not be saved: ${describeError(error)}`;
      const remedy = 'check the free space and the permissions of the folder of --window.file';
      logger.error({ file, remedy }, message);
      saveProblem = problem('window_not_saved', { subject: file, message, remedy });
    }
  }

  async function update(refresh: WindowRefresh): Promise<PeakWindow> {
    const nowMs = refresh.evaluatedAtMs;
    if (loadedAtMs === undefined) await load(nowMs);
    loadedAtMs ??= nowMs;
    // Reported long enough for users and scrapes to see it.
    if (nowMs - loadedAtMs >= hourMs) loadProblem = undefined;
    const view = await window.update(refresh);
    if (window.state().readHours.size !== savedHours && Math.abs(nowMs - triedAtMs) >= shortestIntervalMs) {
      triedAtMs = nowMs;
      await save();
    }
    const problems = [...view.problems, loadProblem, saveProblem].filter((found) => found !== undefined);
    return { ...view, problems };
  }

  return { ...window, update: (refresh) => inTurn(update, refresh), save: () => inTurn(save) };
}
