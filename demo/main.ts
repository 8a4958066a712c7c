// cspell:ignore GOGC

import { describeError } from '../src/base/foundation/errors.ts';
import { systemClock } from '../src/base/foundation/time.ts';
import { layoutOf } from '../src/show/cli/terminal/terminal.ts';
import { type ChildServer, ChildServerError } from './child-server.ts';
import { writeHistory } from './history.ts';
import { startLiveWriter } from './live-writer.ts';
import { findFreePort, isPortFree } from './loopback.ts';
import { readDemoOptions } from './options.ts';
import { obtainPrometheus } from './prometheus-binary.ts';
import { findAlertsPage, startPrometheus } from './prometheus-server.ts';
import { writeRuleFiles } from './rule-files.ts';
import { commandEnvironment, startService } from './service.ts';
import { buildShownCluster } from './shown-cluster.ts';
import { readSummary, readTable, summaryLines, tableLines } from './summary.ts';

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
 * Prints the table, a summary and the addresses, runs until a server ends, and rejects. With `--exit`, it ends after the summary.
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
  const cluster = buildShownCluster({ nowMs: systemClock(), nodes: options.nodes, pods: options.pods });
  const port = options.port ?? (await findFreePort());
  const prometheus = await startPrometheus(obtainPrometheus(say), {
    ...(options.prometheusPort !== undefined && { port: options.prometheusPort }),
    // Prometheus then spends less time collecting garbage, and takes more memory.
    environment: { GOGC: process.env.GOGC ?? '300' },
    scrapeTargets: { evictrank: `127.0.0.1:${port}` },
    ruleFiles: writeRuleFiles(`http://127.0.0.1:${port}`),
  });
  stops.push(prometheus.stop);
  const alertsPage = await findAlertsPage(prometheus.url);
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

  say(`The web UI is at ${service.url}/, and fills in while evictrank reads the history`);
  const environment = commandEnvironment(prometheus.url, cluster);
  const layout = layoutOf({
    isOutputTerminal: process.stdout.isTTY === true,
    environment: process.env,
    columns: process.stdout.columns || 80,
  });
  process.stdout.write(`\n${tableLines(await readTable(service.url), layout).join('\n')}\n\n`);
  say('Previewing the alerts and reviewing the capacity');
  process.stdout.write(`${summaryLines(await readSummary(service.url, environment), layout).join('\n')}\n`);
  if (options.exit) return;
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  process.stdout.write(`
Web UI        ${service.url}/
Metrics       ${service.url}/metrics
Prometheus    ${alertsPage}
Paste this into another terminal, then try: node dist/main.js pods
export ${variables.join(' ')}
`);
  say('Ctrl-C stops everything.');
  await Promise.race([endOf('Prometheus', prometheus), endOf('evictrank', service)]);
}

async function endOf(name: string, server: ChildServer): Promise<never> {
  await server.gone;
  throw new ChildServerError(`${name} ended: ${server.output().trim().split('\n').at(-1)}`);
}
