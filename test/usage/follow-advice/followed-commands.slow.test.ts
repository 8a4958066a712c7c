import { createServer, request as forward, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import type { DemoCluster } from '../../../demo/cluster/description.ts';
import { runsAt } from '../../../demo/cluster/pod.ts';
import { hourMs } from '../../../demo/cluster/units.ts';
import { startOrdinaryStore } from '../../ordinary/prometheus.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

const nowMs = fixedMoment();
const hours = 52;

interface Store {
  readonly cluster: DemoCluster;
  readonly prometheus: TestPrometheus;
}

async function startDemoStore(): Promise<Store> {
  const cluster = buildDemoCluster({ nowMs, nodes: 16, pods: 1 });
  const range = { startMs: nowMs - hours * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 };
  return { cluster, prometheus: await startPrometheusWith(seriesOf(cluster, range)) };
}

/** Like Mimir, the gateway refuses a query without the tenant. */
async function startGateway(url: string): Promise<Server> {
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    const { method, headers } = incoming;
    outgoing.sendDate = false;
    if (headers['x-scope-orgid'] !== 'shop') {
      outgoing.writeHead(401).end('no org id');
      return;
    }
    const onward = forward(`${url}${incoming.url}`, { method, headers }, (answer) =>
      answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(onward.on('error', () => outgoing.destroy()));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}

/** These clusters have no repository and no API, so the patch is printed, and only series are read. */
function commandsIn(screen: string): readonly string[] {
  return (screen.match(/(?<=kubectl evictrank ).*/g) ?? []).map((line) =>
    line.replace('--write FOLDER', '--patch').replace(/ --kubernetes\.pod-specs\S*/, ''),
  );
}

describe.each<[string, () => Promise<Store>]>([
  ['the demo', startDemoStore],
  ['the ordinary cluster', () => startOrdinaryStore({ nowMs, hours })],
])('with a tenant and a window of two days, on %s', (_name, start) => {
  let store: Store;
  let gateway: Server;
  let flags: readonly string[];
  const screens = new Map<string, string>();
  const session = startSession({ nowMs, isTerminal: true, columns: 120, environment: { NO_COLOR: '1' } });

  beforeAll(async () => {
    const { cluster, prometheus } = await start();
    store = { cluster, prometheus: await remembering(prometheus) };
    gateway = await startGateway(store.prometheus.url);
    flags = [
      `--prometheus.url=http://127.0.0.1:${(gateway.address() as AddressInfo).port}`,
      '--prometheus.dialect=mimir',
      '--prometheus.tenant=shop',
      '--window.duration=2d',
      `--priority-classes=${Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`)}`,
    ];
  }, 600_000);
  afterAll(async () => {
    gateway?.closeAllConnections();
    gateway?.close();
    await store?.prometheus.stop();
  });

  /** Runs a command, and then all that it prints. Returns its own screen. */
  async function follow(line: string): Promise<string> {
    const known = screens.get(line);
    if (known !== undefined) return known;
    const words = line.split(' ');
    expect(words, line).toEqual(expect.arrayContaining([...flags]));
    const { status, stdout, stderr } = await session.run(...words);
    // The check exits with 1 if it finds the data gaps that it was printed for.
    expect(status, `${line}\n${stderr}`).toBeLessThanOrEqual(words[0] === 'check' && stdout ? 1 : 0);
    screens.set(line, stdout);
    for (const command of commandsIn(stdout + stderr)) await follow(command);
    return stdout;
  }
  const open = (...words: readonly string[]): Promise<string> => follow([...words, ...flags].join(' '));

  async function patchAfter(screen: string, ...added: readonly string[]): Promise<string> {
    const command = commandsIn(screen).find((line) => line.includes('--patch'));
    return command === undefined ? '' : follow([command, ...added].join(' '));
  }

  test('every printed command works, and gives the amount of its screen', async () => {
    for (const words of [[], ['pods'], ['nodes'], ['evictions'], ['alerts', '--preview']])
      await open(...words);
    const review = await open('review');
    const rows = [...review.matchAll(/^ {2}(\S+)\/(\S+) .*→ (\d+Mi)/gm)];
    expect(rows.length, review).toBeGreaterThan(4);
    for (const [, namespace, name, amount] of rows) {
      const screen = await open(`${namespace}/${name}`);
      expect(screen).toContain(amount);
      // The command `pods` leaves out the pods that are never evicted.
      const pod = store.cluster.pods.find(
        (one) => one.namespace === namespace && one.workload.name === name && runsAt(one, nowMs),
      );
      const ofPod = await patchAfter(await open(`${namespace}/${pod?.name}`));
      const reason = new RegExp(`${namespace}/\\w+/${name} (from \\d+Mi to|a request of) ${amount}`);
      // The review's own command leaves out a reduction whose row names a flag.
      const [flag] = /--(?:keep-)?limits/.exec(screen) ?? [];
      if (flag) expect(review).toMatch(new RegExp(`/${name} .*\\s+frees[^/]*with\\s+${flag}`));
      else if (screen.includes('--raise-limits')) {
        expect(review).toContain('Add --raise-limits');
        expect(await patchAfter(review, '--raise-limits')).toMatch(reason);
      } else expect(await patchAfter(review)).toMatch(reason);
      expect(await patchAfter(screen), screen).toMatch(reason);
      if (ofPod !== '') expect(ofPod).toMatch(reason);
    }
  }, 900_000);
});
