import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import type { DemoCluster } from '../../../demo/cluster/description.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';

/**
 * The built service on a small demo cluster in a real Prometheus: all case nodes, few ordinary pods, the last hours.
 * It refreshes once, so that the data stays the same during the tests.
 */
async function startDemoService(
  cluster: DemoCluster,
  droppedMetrics: readonly string[],
): Promise<{
  readonly service: TestService;
  readonly sourceFlags: readonly string[];
  stop(): Promise<void>;
}> {
  const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);
  const { nowMs } = cluster;
  // Includes samples of the next minutes, because containers are queried when a pod is opened.
  const series = seriesOf(cluster, {
    startMs: nowMs - 3 * hourMs,
    endMs: nowMs + 20 * minuteMs,
    usageStepMs: 2 * minuteMs,
  });
  const kept = [...series].filter(({ labels }) => !droppedMetrics.includes(labels.__name__ ?? ''));
  const prometheus = await startPrometheusWith(kept).then(remembering);
  try {
    const settings = [`--priority-classes=${classes.join(',')}`, '--window.duration=2h'];
    const service = await startServiceAt(nowMs, prometheus.url, [...settings, '--refresh.interval=30m']);
    return {
      service,
      sourceFlags: [`--prometheus.url=${prometheus.url}`, ...settings],
      async stop() {
        await service.stop();
        await prometheus.stop();
      },
    };
  } catch (error) {
    await prometheus.stop();
    throw error;
  }
}

/** The page of that service, in a browser. */
export async function startDemoPage(
  cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 }),
  droppedMetrics: readonly string[] = [],
) {
  const [browser, { service, sourceFlags, stop }] = await Promise.all([
    startBrowser(),
    startDemoService(cluster, droppedMetrics),
  ]);
  return {
    service,
    nowMs: cluster.nowMs,
    /** With these, a command reads the same data as the service. */
    sourceFlags,
    /** Opens a view and waits until it shows the text. */
    async open(hash: string, text: string, options: Parameters<typeof openPage>[2] = {}): Promise<Page> {
      const { page } = await openPage(browser, `${service.url}/${hash}`, options);
      await expect.poll(() => page.locator('main').textContent()).toContain(text);
      return page;
    },
    async stop(): Promise<void> {
      await browser.close();
      await stop();
    },
  };
}
