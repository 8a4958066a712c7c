import { setTimeout as delay } from 'node:timers/promises';
import { metrics } from '../src/show/service/metrics/catalogue.ts';

/** The service exports these last. */
const lastFigures = [metrics.podsByPeak, metrics.planAvailable, metrics.poolPeak];
/** Within this time, Prometheus evaluates the alerts that Workloads counts. */
const evaluationMs = 16_000;
const longestWaitMs = 5 * 60_000;

/** Waits until Prometheus has what the dashboards open with. It gives up without an error, so that Grafana still starts. */
export async function waitForFirstData(
  query: (expression: string) => Promise<readonly unknown[]>,
  report: (line: string) => void,
): Promise<void> {
  report('Waiting for the first data of evictrank');
  for (const endMs = Date.now() + longestWaitMs; Date.now() < endMs; await delay(1000)) {
    const found = await query(lastFigures.map(({ name }) => `count(${name})`).join(' and '));
    if (found.length === 0) continue;
    await delay(evaluationMs);
    return report('The dashboards have data');
  }
  report(`Some data is still missing after ${longestWaitMs / 60_000} minutes. Reload Grafana later.`);
}
