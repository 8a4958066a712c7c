import type { DemoCluster } from '../../demo/cluster/description.ts';
import { waitForFirstData } from '../../demo/first-data.ts';
import { writeHistory } from '../../demo/history.ts';
import { startLiveWriter } from '../../demo/live-writer.ts';
import { findFreePort } from '../../demo/loopback.ts';
import { writeRuleFiles } from '../../demo/rule-files.ts';
import { type DemoService, startService } from '../../demo/service.ts';
import { writeServiceHistory } from '../../demo/service-history.ts';
import { buildShownCluster } from '../../demo/shown-cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';

export interface RunningDemo {
  readonly cluster: DemoCluster;
  readonly prometheus: TestPrometheus;
  readonly service: DemoService;
  stop(): Promise<void>;
}

/** Takes the steps of docker-compose.yml with the built service, up to the moment at which Grafana starts. */
export async function startRunningDemo(prometheusPort: number): Promise<RunningDemo> {
  const cluster = buildShownCluster({ nowMs: Date.now() });
  const port = await findFreePort();
  const prometheus = await startPrometheusWith([], {
    port: prometheusPort,
    ruleFiles: writeRuleFiles(`http://127.0.0.1:${port}`),
    scrapeTargets: { evictrank: `127.0.0.1:${port}` },
  });
  const { url } = prometheus;
  await writeHistory(url, cluster, console.log);
  await writeServiceHistory(url, cluster, console.log, 7, `127.0.0.1:${port}`);
  const writer = startLiveWriter({
    url,
    cluster,
    writtenToMs: cluster.nowMs,
    clock: Date.now,
    onError: console.error,
  });
  const service = await startService(url, cluster, port);
  await waitForFirstData((expression) => prometheus.query(expression, Date.now()), console.log);
  async function stop(): Promise<void> {
    await Promise.all([service.stop(), writer.stop()]);
    await prometheus.stop();
  }
  return { cluster, prometheus, service, stop };
}
