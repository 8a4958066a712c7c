// The figures of docs/evidence.md. Runs compare-krr.mjs on a new Prometheus, which has no rules and no other clients.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Command } from 'commander';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { writeHistory } from '../../demo/history.ts';
import { addClusterSize } from '../../demo/options.ts';
import { obtainPrometheus } from '../../demo/prometheus-binary.ts';
import { startPrometheus } from '../../demo/prometheus-server.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { describeError } from '../../src/base/foundation/errors.ts';
import { fileLimits } from '../../src/base/foundation/file-limits.ts';
import { readText } from '../../src/base/foundation/files.ts';
import { parseSamples } from './trace.ts';
import { seriesOfTrace } from './trace-series.ts';

const command = addClusterSize(new Command('node scripts/sizing/against-krr.ts'))
  .argument('<KRR...>', 'the command that starts an installed KRR')
  .option('--trace <FILE>', 'use the first week of a trace instead of the demo')
  .parse();
const { trace, nodes, pods } = command.opts<{ trace?: string; nodes?: number; pods?: number }>();

const prometheus = await startPrometheus(obtainPrometheus(console.error));
try {
  const { url } = prometheus;
  await (trace === undefined ? writeDemo(url) : writeTrace(url, trace));
  const args = ['scripts/compare-krr.mjs', url, ...command.args];
  const [status] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit');
  process.exitCode = status ?? 1;
} catch (error) {
  console.error(describeError(error));
  process.exitCode = 1;
} finally {
  await prometheus.stop();
}

async function writeDemo(url: string): Promise<void> {
  const cluster = buildDemoCluster({ nowMs: Date.now(), nodes, pods });
  await writeHistory(url, cluster, console.error);
  // Writing a week can take minutes, and a series is stale after five.
  await remoteWrite(seriesOf(cluster, { startMs: cluster.nowMs + 1, endMs: Date.now() }), { url });
}

async function writeTrace(url: string, file: string): Promise<void> {
  const samples = parseSamples(await readText(file, fileLimits.snapshotBytes));
  await remoteWrite(seriesOfTrace(samples, Date.now()), { url });
}
