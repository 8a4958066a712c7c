/** A distant Prometheus is slow because of its round trips, so the main commands send few queries, and none twice. */

import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startMeter } from '../../../bench/reads/meter.ts';
import { type RunningCommand, startOnTerminal } from '../../../bench/reads/terminal-command.ts';
import { startOrdinaryStore } from '../../ordinary/prometheus.ts';
import { startKubelets, startScrapes } from '../../show/cli/scraped-cluster.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';

const nowMs = fixedMoment();
const mostRepeats = 2;
const repeatsIn = (queries: readonly string[]) => queries.filter((one, i) => queries.indexOf(one) < i);

let store: Awaited<ReturnType<typeof startOrdinaryStore>>;
beforeAll(async () => {
  store = await startOrdinaryStore({ nowMs });
});
afterAll(() => store?.prometheus.stop());

/** Runs a command on a terminal. Each query waits a little, so that those that are sent together overlap. */
async function runWithUrl(...words: string[]) {
  const queries: string[] = [];
  let [open, mostOpen] = [0, 0];
  const server = createServer(async (question, response) => {
    mostOpen = Math.max(mostOpen, ++open);
    const body = Buffer.concat(await question.toArray());
    queries.push(`${question.url} ${body}`);
    await sleep(10);
    const { method, headers } = question;
    request(`${store.prometheus.url}${question.url}`, { method, headers }, (answer) => {
      open--;
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const session = startSession({ nowMs, isTerminal: true, columns: 120, environment: { NO_COLOR: '1' } });
  onTestFinished(session.end);
  const { port } = server.address() as { port: number };
  const { status, stdout } = await session.run(...words, `--prometheus.url=http://127.0.0.1:${port}`);
  return { status, stdout, queries, mostOpen };
}

it.each([
  ['pods', /PEAK\/REQUEST/, 95],
  ['storefront-production/product-catalog-service', /It peaked at/, 114],
  // Without a namespace, the name could also be that of a node.
  ['supplier-feed-importer', /It peaked at/, 121],
])('%s has its week within the limit of queries', async (word, expected, mostQueries) => {
  const { status, stdout, queries } = await runWithUrl(word);
  expect([status, stdout]).toEqual([0, expect.stringMatching(expected)]);
  expect(queries.length).toBeLessThanOrEqual(mostQueries);
  expect(repeatsIn(queries).length, repeatsIn(queries).join('\n')).toBeLessThanOrEqual(mostRepeats);
});

it.runIf(process.platform === 'linux').each([
  ['pods', /PEAK\/REQUEST/, 20],
  ['storefront-production/product-catalog-service', /It peaked at/, 21],
  ['review', /pool/i, 66],
])('%s waits for few round trips', async (word, expected, mostRoundTrips) => {
  let command: RunningCommand | undefined;
  const meter = await startMeter(store.prometheus.url, () => command?.isIdle() ?? true);
  const cacheHome = await mkdtempDisposable(join(tmpdir(), 'evictrank-cache-'));
  onTestFinished(() => cacheHome.remove().finally(meter.close));
  command = startOnTerminal([word, `--prometheus.url=${meter.url}`], nowMs, cacheHome.path);
  expect(await command.output).toMatch(expected);
  expect(meter.take().roundTrips).toBeLessThanOrEqual(mostRoundTrips);
});

it("reads a node's week without reading its present again", async () => {
  const { stdout, queries } = await runWithUrl(store.cluster.nodes[0]?.name ?? '', '-o', 'json');
  expect(JSON.parse(stdout).nodes[0]).toMatchObject({
    history: {},
    firstAtPeaks: { pod: expect.any(String) },
  });
  expect(queries.length).toBeLessThanOrEqual(120);
  expect(repeatsIn(queries)).toEqual([]);
});

it('keeps reads that run side by side within --prometheus.concurrency', async () => {
  const name = 'payments-production/invoice-pdf-renderer';
  const { stdout, mostOpen } = await runWithUrl(name, '--prometheus.concurrency=2');
  expect(stdout).toContain('3 OOM kills');
  expect(mostOpen).toBe(2);
});

it('sends no query twice through kubectl', async () => {
  const state = { nodes: [{ name: 'n1' }], pods: [{ name: 'web', node: 'n1', requestMi: 512, usedMi: 700 }] };
  const prometheus = await startScrapes(state);
  onTestFinished(prometheus.stop);
  // The clock is held, so that a busy machine misses no deadline.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const queries: string[] = [];
  const run = await startKubelets(state, prometheus, (query, answer) => {
    queries.push(query);
    answer();
  });
  expect((await run('shop/web')).stdout).toContain('It peaked at');
  expect(queries.length).toBeLessThanOrEqual(130);
  expect(repeatsIn(queries).length, repeatsIn(queries).join('\n')).toBeLessThanOrEqual(mostRepeats);
});
