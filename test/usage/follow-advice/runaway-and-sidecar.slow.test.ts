import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type OrdinaryStore, startOrdinaryStore } from '../../ordinary/prometheus.ts';
import { startSession } from '../../show/cli/session.ts';

const nowMs = Date.parse('2026-06-17T10:30:00Z');
const session = startSession({ nowMs, isTerminal: true, columns: 100, environment: { NO_COLOR: '1' } });
let store: OrdinaryStore;

beforeAll(async () => {
  store = await startOrdinaryStore({
    nowMs,
    hours: 80,
    isRemembering: true,
    workloads: [
      {
        path: 'reporting/export-worker',
        replicas: 2,
        request: 1024,
        peak: 790,
        runaway: { peak: 13_000, hoursAgo: [48], isEvicted: true },
      },
      {
        path: 'media/transcoder',
        replicas: 2,
        request: 1024,
        peak: 790,
        runaway: { peak: 14_000, hoursAgo: [-0.15] },
      },
      {
        path: 'shop/gateway',
        request: 256,
        limit: 1024,
        peak: 480,
        sidecar: { name: 'istio-proxy', request: 128, usage: 80 },
      },
      {
        path: 'cart/api',
        request: 2048,
        limit: 2048,
        peak: 600,
        pool: 'highmem',
        sidecar: { name: 'istio-proxy', request: 128, usage: 80 },
      },
      { path: 'search/index', request: 8192, limit: 31_000, peak: 27_000, pool: 'highmem' },
    ],
  });
});
afterAll(() => {
  session.end();
  return store.prometheus.stop();
});

const inOneLine = (text: string) => text.replace(/\s+/g, ' ').trim();
async function screen(...args: string[]) {
  const { stdout } = await session.run(...args, ...store.flags);
  return inOneLine(stdout);
}
const podOf = (namespace: string) => store.cluster.pods.find((pod) => pod.namespace === namespace);

test('after a runaway, the workload and the review ask its owner', async () => {
  const own = await screen('reporting/export-worker');
  expect(own).toMatch(
    /^reporting\/export-worker: Will the peak of Jun 15 come back\? It grew to 12.7Gi once, and was evicted./,
  );
  expect(own).toContain('On other days, it peaks at 788Mi.');
  expect(own).toMatch(/Yes Request 14336Mi, which adds 26Gi\..* No Keep 1024Mi, and set a memory limit\./);
  const review = await screen('review');
  expect(review).toMatch(
    /Needs a decision .*reporting\/export-worker 1024Mi stays 1270% It grew to 12.7Gi once\. On other days, it peaks at 788Mi\. Will the peak of Jun 15 come back\? If so, request 14336Mi/,
  );
  expect(review).not.toMatch(/add (a|\d+) node/);
});

test("a runaway's eviction is prevented by a limit, and not by the request of its ordinary days", async () => {
  const shown = await screen('evictions', 'reporting/export-worker');
  expect(shown).toContain(
    'If so, request 14336Mi, which adds 26Gi. If not, keep 1024Mi, and set a memory limit.',
  );
  expect(shown).not.toContain('Keep 1024Mi');
  const [, used] = /used (?:at least )?([\d.]+Gi)/.exec(shown) ?? [];
  expect(shown).toMatch(new RegExp(`Without its growth from \\S+ to ${used},`));
});

test('during a runaway, its node and its workload name the pod, and offer its deletion only after the cordon', async () => {
  const { name, node = '' } = podOf('media') ?? {};
  for (const subject of [node, 'media/transcoder']) {
    const shown = await screen(subject);
    expect(shown).toContain(`media/${name}`);
    expect(shown).toContain(`do kubectl cordon ${node}`);
    expect(shown).not.toMatch(/Raise|delete/);
    expect(await screen(subject, '--verbose')).toContain(
      `kubectl delete pod -n media ${name} Stops its growth, but interrupts its work and deletes its emptyDir files. If it keeps running, repeat with --now.`,
    );
  }
});

test("with a sidecar, views have the container's amount and the pod's total, and no third one", async () => {
  const bytes = Number(/memory: (\d+)Mi/.exec(await screen('review', '-n', 'shop', '--patch'))?.[1]);
  expect(await screen('shop/gateway')).toContain(
    `Set app from 256Mi to ${bytes}Mi. With the 128Mi of istio-proxy, the pod then requests ${bytes + 128}Mi.`,
  );
  const { workloads } = JSON.parse(await screen('review', '-n', 'shop', '-o', 'json'));
  const third = `${workloads[0].recommendedRequestBytes / 2 ** 20}Mi`;
  expect(workloads[0].containers[1].recommendedRequestBytes).toBe(128 * 2 ** 20);
  for (const view of [
    ['shop/gateway', '--verbose'],
    [`shop/${podOf('shop')?.name}`],
    ['review', '--verbose'],
    ['review', '-o', 'html'],
    ['review', '-o', 'markdown'],
    ['alerts', '--preview'],
  ])
    expect.soft(await screen(...view), view.join(' ')).not.toContain(third);
});

test("a cut that needs a flag has that patch's amount too", async () => {
  const amount = /memory: (\d+Mi)/.exec(
    await screen('review', '-n', 'cart', '--patch', '--keep-limits'),
  )?.[1];
  expect(await screen('cart/api')).toContain(`Decide whether to set app from 2048Mi to ${amount}.`);
});

test('advises larger nodes if no node has room for the needed request', async () => {
  const shown = await screen('search/index');
  expect(shown).toContain('search/index: No node has room for the request that it needs.');
  expect(shown).toContain('do Use larger nodes.');
});

test("the incident guide's examples of a runaway are real output", async () => {
  const examples = [
    ...readFileSync('docs/incidents.md', 'utf8').matchAll(
      /```text\n\$ kubectl evictrank (\S+).*\n([^`]*)```/g,
    ),
  ];
  expect(examples).toHaveLength(2);
  for (const [, name = '', text = ''] of examples) {
    const shown = await screen(name);
    for (const part of text.split('…')) expect(shown).toContain(inOneLine(part));
  }
});
