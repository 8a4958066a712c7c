import { once } from 'node:events';
import { Command } from 'commander';
import { describeError, EvictrankError } from '../src/base/foundation/errors.ts';
import { systemClock } from '../src/base/foundation/time.ts';
import type { ClusterSize } from './cluster/demo-cluster.ts';
import type { DemoCluster } from './cluster/description.ts';
import { waitForFirstData } from './first-data.ts';
import { writeHistory } from './history.ts';
import { startLiveWriter } from './live-writer.ts';
import { addClusterSize } from './options.ts';
import { remoteWrite } from './remote-write.ts';
import { writeServiceHistory } from './service-history.ts';
import { buildShownCluster } from './shown-cluster.ts';

/** Prometheus could not be queried. */
class FillError extends EvictrankError {
  override readonly name = 'FillError';
}

/** Written last, with the size of a custom cluster, to mark the store as filled. */
const record = 'evictrank_demo_filled_timestamp_seconds';

const say = (line: string): void => void process.stderr.write(`${line}\n`);

const { url, nodes, pods, days, follow, wait } = addClusterSize(new Command('fill'))
  .description(
    'Fills a running Prometheus with the history of the demo cluster, unless it is filled already.',
  )
  .requiredOption('--url <URL>', 'base URL of a Prometheus with the remote write receiver')
  .option('--follow', 'then write current samples until a signal arrives', false)
  .option('--wait', 'then wait until Prometheus has scraped what the dashboards show', false)
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2))
  .parse()
  .opts<ClusterSize & { url: string; days: number; follow: boolean; wait: boolean }>();

try {
  const cluster = await fillOnce();
  if (wait) await waitForFirstData(query, say);
  if (follow) await writeOn(cluster);
  process.exit(0);
} catch (error) {
  say(`fill: ${describeError(error)}`);
  process.exit(1);
}

async function fillOnce(): Promise<DemoCluster> {
  const [found] = await query(`topk(1, last_over_time(${record}[60d]))`);
  if (found !== undefined) {
    const nowMs = found.value * 1000;
    say(`${url} was filled at ${new Date(nowMs).toISOString()}`);
    const countOf = (label: string): number | undefined => Number(found.labels[label]) || undefined;
    return buildShownCluster({ nowMs, nodes: countOf('nodes'), pods: countOf('pods') });
  }
  const cluster = buildShownCluster({ nowMs: systemClock(), nodes, pods });
  await writeHistory(url, cluster, say, days);
  await writeServiceHistory(url, cluster, say, days);
  const labels = {
    __name__: record,
    ...(nodes && { nodes: String(nodes) }),
    ...(pods && { pods: String(pods) }),
  };
  await remoteWrite([{ labels, timesMs: [cluster.nowMs], values: [cluster.nowMs / 1000] }], { url });
  return cluster;
}

async function writeOn(cluster: DemoCluster): Promise<void> {
  // Up to five minutes too early, which writes the same samples again.
  const [last] = await query('max(max_over_time(timestamp(kube_node_info)[7d:5m]))');
  const writer = startLiveWriter({
    url,
    cluster,
    writtenToMs: last === undefined ? cluster.nowMs : last.value * 1000,
    clock: systemClock,
    onError: (error) => say(describeError(error)),
  });
  await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
  await writer.stop();
}

async function query(
  expression: string,
): Promise<{ labels: Readonly<Record<string, string>>; value: number }[]> {
  const body = new URLSearchParams({ query: expression });
  const response = await fetch(`${url}/api/v1/query`, { method: 'POST', body }).catch((cause: unknown) => {
    throw new FillError(`Prometheus at ${url} cannot be reached`, { cause });
  });
  if (!response.ok) throw new FillError(`Prometheus at ${url} answered ${response.status}`);
  const { data } = (await response.json()) as {
    data: { result: { metric: Record<string, string>; value: [number, string] }[] };
  };
  return data.result.map(({ metric: labels, value }) => ({ labels, value: Number(value[1]) }));
}
