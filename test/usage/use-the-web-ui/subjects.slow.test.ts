/** A verdict belongs to its subject: the pod that was killed, and the workload of the kind that was chosen. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startDemoPage } from './demo-page.ts';

const nowMs = fixedMoment();
const ago = (minutes: number): number => nowMs - minutes * minuteMs;
const app = { request: mi(256), limit: mi(512), usage: mi(200) };

function podOf(kind: string, name: string, end: string, more: Partial<PodSpec> = {}): PodSpec {
  const owner = kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-7c9d5f6b8` } : { kind, name };
  const place = { namespace: 'shop', node: 'n1', name: `${owner.name}-${end}` };
  return { ...place, owner, workload: { kind, name }, containers: [app], ...more };
}

const pods: readonly PodSpec[] = [
  podOf('Deployment', 'cart', '5kcfx', {
    containers: [{ ...app, restarts: [{ atMs: ago(90), reason: 'OOMKilled' }] }],
    deletedMs: ago(70),
  }),
  podOf('Deployment', 'cart', '7bhvg', { createdMs: ago(70) }),
  podOf('StatefulSet', 'cart', '0'),
  podOf('StatefulSet', 'cart', '1', { node: undefined }),
  podOf('Deployment', 'index', 'x7k2p', {
    containers: [{ request: mi(256), usage: mi(700) }],
    end: { atMs: ago(100), phase: 'Failed', reason: 'Evicted' },
  }),
  ...['etcd', 'kube-apiserver'].map((name) => podOf('Node', 'n1', '', { name: `${name}-n1` })),
];

let demo: Awaited<ReturnType<typeof startDemoPage>>;
beforeAll(async () => {
  demo = await startDemoPage(clusterOf({ nowMs, nodes: [{ name: 'n1', evictedMs: [ago(100)] }], pods }));
});
afterAll(() => demo?.stop());

test('the killed pod has its kill after it is gone, and its successor only mentions it', async () => {
  await demo.open('#/pods/shop/cart-7c9d5f6b8-5kcfx', 'OOM-KILLED Container app, once', {
    mayComplain: true,
  });
  const page = await demo.open('#/pods/shop/cart-7c9d5f6b8-7bhvg', 'AT RISK Its workload had 1 OOM kill');
  expect(await page.locator('main').textContent()).not.toContain('OOM-KILLED');
});

test('a closed row of History links to the killed pod', async () => {
  const page = await demo.open('#/evictions', '1 OOM kill: shop/cart');
  const link = page.getByRole('link', { name: 'Killed pod' });
  expect(await link.getAttribute('href')).toBe('#/pods/shop/cart-7c9d5f6b8-5kcfx');
});

test('two kinds with one name are two matches, each with its own kills and waiting pods', async () => {
  const page = await demo.open('#/workloads/shop/cart?kind=Deployment', 'OOM-KILLED');
  await page.getByRole('combobox', { name: /^Find/ }).fill('cart');
  await page.getByRole('option', { name: 'shop/cart Deployment' }).waitFor();
  await page.getByRole('option', { name: 'shop/cart StatefulSet' }).click();
  const text = () => page.locator('main').textContent();
  await expect.poll(text).toContain('KindStatefulSet');
  await expect.poll(text).toContain('1 more pod waits for a node: cart-1.');
  await expect.poll(text).not.toContain('Loading');
  expect(await text()).not.toContain('OOM-KILLED');
});

test('the static pods of a node have no common chart', async () => {
  const page = await demo.open('#/workloads/shop/n1', 'Static pods of a node');
  expect(await page.getByText('Highest pod of each hour').count()).toBe(0);
});

test('a pasted message about a known eviction leads to its explanation, and has no remedy of its own', async () => {
  const page = await demo.open('#/message', 'Explain a message');
  await page.getByRole('textbox').fill(`Name: index-7c9d5f6b8-x7k2p
Namespace: shop
Status: Failed
Reason: Evicted
Message: The node was low on resource: memory. Threshold quantity: 100Mi, available: 90Mi. Container app was using 700Mi, request is 256Mi, has larger consumption of memory.
`);
  await page.getByRole('button', { name: 'Explain' }).click();
  const link = page.getByRole('link', { name: 'see why' });
  await link.waitFor();
  expect(await page.getByText('What would have helped').count()).toBe(0);
  expect(await page.getByText('This advice is unchecked').count()).toBe(0);
  await link.click();
  await page.getByRole('heading', { name: 'Why was index-7c9d5f6b8-x7k2p evicted?' }).waitFor();
});
