import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describeError } from '../src/foundation/errors.ts';
import { systemClock } from '../src/foundation/time.ts';
import { type ChildServer, ChildServerError } from './child-server.ts';
import { buildDemoCluster } from './cluster/demo-cluster.ts';
import { caseNodes } from './cluster/demo-nodes.ts';
import { withDiskIncident } from './cluster/disk-incident.ts';
import { writeHistory } from './history.ts';
import { startLiveWriter } from './live-writer.ts';
import { findFreePort, isPortFree } from './loopback.ts';
import { readDemoOptions } from './options.ts';
import { obtainPrometheus } from './prometheus-binary.ts';
import { startPrometheus } from './prometheus-server.ts';
import { writeRuleFiles } from './rule-files.ts';
import { priorityClassesFlag, program, startService } from './service.ts';

const say = (line: string): void => void process.stderr.write(`${line}\n`);

/** Stops the started servers, newest last. */
const stops: (() => Promise<void>)[] = [];

/** The listeners stay, because Ctrl-C arrives twice: from the terminal, and from npm. */
const interrupted = new Promise<void>((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve));
let exitCode = 0;
try {
  await Promise.race([runDemo(), interrupted]);
} catch (error) {
  say(`demo: ${describeError(error)}`);
  exitCode = 1;
}
for (const stop of stops.reverse()) await stop().catch((error) => say(describeError(error)));
// Ends interrupted steps. Servers that they started end with this process.
process.exit(exitCode);

/**
 * Prints the dangers and the addresses, runs until a server ends, and rejects. With `--exit`, it prints the ranking of one node.
 */
async function runDemo(): Promise<void> {
  const options = readDemoOptions(process.argv.slice(2));
  for (const port of [options.port, options.prometheusPort]) {
    if (port !== undefined && !(await isPortFree(port))) {
      throw new ChildServerError(`port ${port} is taken`, {
        remedy: 'choose another port, or omit the option to use any free port',
      });
    }
  }
  const cluster = withDiskIncident(
    buildDemoCluster({ nowMs: systemClock(), nodes: options.nodes, pods: options.pods }),
  );
  const port = options.port ?? (await findFreePort());
  const prometheus = await startPrometheus(obtainPrometheus(say), {
    ...(options.prometheusPort !== undefined && { port: options.prometheusPort }),
    scrapeTargets: { evictrank: `127.0.0.1:${port}` },
    // Shown on its page /alerts.
    ruleFiles: writeRuleFiles(`http://127.0.0.1:${port}`),
  });
  stops.push(prometheus.stop);
  await writeHistory(prometheus.url, cluster, say, options.days);
  const writer = startLiveWriter({
    url: prometheus.url,
    cluster,
    writtenToMs: cluster.nowMs,
    clock: systemClock,
    onError: (error) => say(describeError(error)),
  });
  stops.push(writer.stop);
  say('Starting evictrank');
  const service = await startService(prometheus.url, cluster, port);
  stops.push(service.stop);

  const question = [
    ...(options.exit ? ['rank', '--node', caseNodes.seed] : []),
    ...[`--prometheus.url=${prometheus.url}`, priorityClassesFlag(cluster)],
  ];
  say(`\n$ node dist/main.js ${question.join(' ')}`);
  const [status] = await once(spawn(process.execPath, [program, ...question], { stdio: 'inherit' }), 'exit');
  if (status !== 0) throw new ChildServerError('evictrank failed');
  if (options.exit) return;
  process.stdout.write(`
page        ${service.url}/
metrics     ${service.url}/metrics
Prometheus  ${prometheus.url}/
alerts      ${prometheus.url}/alerts

For commands in another terminal, in this folder:
export EVICTRANK_PROMETHEUS_URL=${prometheus.url} EVICTRANK_PRIORITY_CLASSES=${priorityClassesFlag(cluster).split('=').slice(1).join('=')}
node dist/main.js
`);
  say('\nCtrl-C stops everything.');
  await Promise.race([endOf('Prometheus', prometheus), endOf('evictrank', service)]);
}

async function endOf(name: string, server: ChildServer): Promise<never> {
  await server.gone;
  throw new ChildServerError(`${name} ended: ${server.output().trim().split('\n').at(-1)}`);
}
