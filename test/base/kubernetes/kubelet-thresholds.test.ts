import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { formatQuantity } from '../../../src/base/foundation/quantity.ts';
import {
  createKubeletThresholdReader,
  type KubeletThresholds,
} from '../../../src/base/kubernetes/kubelet-thresholds.ts';
import { evictionProblems } from '../../../src/rank/ranking/eviction-problems.ts';
import { thresholdLookup, thresholdProblems } from '../../../src/rank/ranking/node-thresholds.ts';
import { join } from '../../rank/cluster/collected.ts';
import { type Answerer, sendJson } from '../prometheus/wire-server.ts';
import { startApi, token } from './kubernetes-api.ts';

const configz = (evictionHard?: Readonly<Record<string, string>>) => ({
  kubeletconfig: { enableServer: true, evictionHard, enforceNodeAllocatable: ['pods'] },
});
const nodeOf = (path: string | undefined) =>
  /^\/api\/v1\/nodes\/([^/]+)\/proxy\/configz$/.exec(path ?? '')?.[1];
const hourMs = 3_600_000;

function textsOf({ values }: KubeletThresholds) {
  return Object.fromEntries(
    [...values].map(([node, { threshold = { percentage: Number.NaN } }]) => [
      node,
      'quantity' in threshold
        ? formatQuantity(threshold.quantity)
        : `${Math.round(threshold.percentage * 100)}%`,
    ]),
  );
}

describe('the eviction thresholds of the kubelets', () => {
  it('are read from every node through the Kubernetes API', async () => {
    const answers: Readonly<Record<string, unknown>> = {
      small: configz({ 'memory.available': '500Mi', 'nodefs.available': '10%' }),
      large: configz({ 'memory.available': '5%' }),
      omitted: configz(),
      off: configz({ 'nodefs.available': '10%' }),
    };
    const { api, wire } = await startApi((response, { path }) =>
      sendJson(response, answers[nodeOf(path) ?? '']),
    );
    const read = await createKubeletThresholdReader(api).read(Object.keys(answers), 0);
    expect(textsOf(read)).toEqual({ small: '500Mi', large: '5%', omitted: '0', off: '0' });
    expect(read.failures.size).toBe(0);
    expect(wire.requests.every(({ headers }) => headers.authorization === `Bearer ${token}`)).toBe(true);
  });

  it('are read again after an hour, and immediately for new nodes', async () => {
    const asked: string[] = [];
    const { api } = await startApi((response, { path }) => {
      asked.push(nodeOf(path) ?? '');
      sendJson(response, configz({ 'memory.available': `${asked.length}Gi` }));
    });
    const reader = createKubeletThresholdReader(api);
    expect(textsOf(await reader.read(['a'], 0))).toEqual({ a: '1Gi' });
    expect(textsOf(await reader.read(['a', 'b'], 1))).toEqual({ a: '1Gi', b: '2Gi' });
    expect(textsOf(await reader.read(['b'], hourMs))).toEqual({ b: '2Gi' });
    expect(textsOf(await reader.read(['b'], hourMs + 1))).toEqual({ b: '3Gi' });
    expect(asked).toEqual(['a', 'b', 'b']);
  });

  it('are read again over several refreshes in a large cluster', async () => {
    const { api, wire } = await startApi((response) => sendJson(response, configz()));
    const reader = createKubeletThresholdReader(api, hourMs);
    const nodes = Array.from({ length: 260 }, (_, i) => `node-${i}`);
    const counts = [];
    for (const [atMs, more] of [[0], [hourMs, 'new'], [hourMs + 1, 'new'], [hourMs + 2, 'new']] as const) {
      const { values } = await reader.read(more ? [...nodes, more] : nodes, atMs);
      counts.push([wire.requests.splice(0).length, values.size]);
    }
    expect(counts).toEqual([
      [260, 260],
      [251, 261],
      [10, 261],
      [0, 261],
    ]);
  });

  it('are kept if a kubelet does not answer, and read again after ten minutes', async () => {
    let isDown = false;
    const { api, wire } = await startApi((response) =>
      sendJson(response, isDown ? {} : configz({ 'memory.available': '100Mi' }), isDown ? 503 : 200),
    );
    const reader = createKubeletThresholdReader(api);
    await reader.read(['a'], 0);
    isDown = true;
    const failed = await reader.read(['a'], hourMs);
    expect(textsOf(failed)).toEqual({ a: '100Mi' });
    expect(failed.failures.get('a')?.message).toContain('answered 503');
    await reader.read(['a'], hourMs + 1);
    expect(wire.requests).toHaveLength(2);
    isDown = false;
    expect((await reader.read(['a'], hourMs + 600_000)).failures.size).toBe(0);
  });

  it('are not read from every node if the service account lacks the permission', async () => {
    const { api, wire } = await startApi((response) => sendJson(response, {}, 403));
    const nodes = Array.from({ length: 500 }, (_, i) => `node-${i}`);
    const { failures } = await createKubeletThresholdReader(api).read(nodes, 0);
    expect([...failures.values()][0]).toMatchObject({
      message: expect.stringContaining('answered 403'),
      remedy: expect.stringContaining('ClusterRole that allows "get nodes/proxy"'),
    });
    expect(wire.requests.length).toBeLessThan(20);
  });
});

describe('a node', () => {
  const { kubeletMemoryThreshold: setting } = loadConfig({
    flags: { 'prometheus.url': 'http://localhost:9090', 'kubelet.memory-threshold': ['n1=300'] },
    environment: {},
  });

  it.each<[string, Answerer, string[]]>([
    ['from its kubelet', (r) => sendJson(r, configz({ 'memory.available': '400' })), ['kubelet']],
    [
      'from the setting if its kubelet does not answer',
      (r) => sendJson(r, {}, 503),
      ['setting', 'kubelet_thresholds_unread'],
    ],
    [
      'that is disabled, with a problem',
      (r) => sendJson(r, configz({ 'nodefs.available': '10%' })),
      ['kubelet', 'threshold_off'],
    ],
  ])('has a threshold %s', async (_name, answer, expected) => {
    const { api } = await startApi(answer);
    const kubelets = await createKubeletThresholdReader(api).read(['n1'], 0);
    const { thresholdSource } = thresholdLookup(setting, kubelets)({ cluster: undefined, name: 'n1' });
    const kinds = [
      ...thresholdProblems(kubelets, join({}).nodes),
      ...evictionProblems(join({}).nodes, thresholdLookup(setting, kubelets)),
    ].map(({ kind }) => kind);
    expect([thresholdSource, ...kinds]).toEqual(expected);
  });
});
