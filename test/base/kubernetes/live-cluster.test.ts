import { expect, it, onTestFinished } from 'vitest';
import { readClusterFiles } from '../../../src/base/kubernetes/cluster-objects.ts';
import { readLiveCluster } from '../../../src/base/kubernetes/live-cluster.ts';
import { type ListedPod, nodeList, podList, statsSummary } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';
import { sendJson } from '../prometheus/wire-server.ts';
import { startApi } from './kubernetes-api.ts';

const pods = Array.from(
  { length: 1_200 },
  (_, i): ListedPod => ({
    namespace: 'a',
    name: `p-${i}`,
    containers: [{ name: 'c', resources: { requests: { memory: '100Mi' } } }],
    stats: { memory: { workingSetBytes: 1_000 + i } },
  }),
);
const documents: Readonly<Record<string, object>> = {
  '/api/v1/pods': podList(pods),
  '/api/v1/nodes': nodeList(2 ** 32),
  '/apis/scheduling.k8s.io/v1/priorityclasses': {
    kind: 'PriorityClassList',
    items: [{ metadata: { name: 'high' }, value: 1000 }],
  },
  '/api/v1/nodes/node-1/proxy/stats/summary': statsSummary(pods),
};
const configz = { kubeletconfig: {} };

/** Returns pages like the API server. Kubelets have no pages. */
function answer(target: string): object {
  const { pathname, searchParams } = new URL(target, 'https://api');
  const { items, ...document } = (documents[pathname] ?? configz) as { items?: readonly object[] };
  if (items === undefined) return document;
  const end = Number(searchParams.get('continue')) + Number(searchParams.get('limit'));
  const more = end < items.length ? { continue: String(end) } : {};
  return { ...document, metadata: more, items: items.slice(Number(searchParams.get('continue')), end) };
}

it('reads the same objects from a running cluster as from kubectl files, with GET requests only', async () => {
  const { api, wire } = await startApi((response, { path }) => sendJson(response, answer(path ?? '')));
  const session = startSession();
  onTestFinished(session.end);
  const [podFile, nodeFile, classFile, summaryFile] = Object.values(documents).map((document, i) => [
    session.file(`${i}.json`, document),
  ]);
  const { kubelets, ...live } = await readLiveCluster(api);
  expect([...kubelets.values.keys()]).toEqual(['node-1']);
  expect(live.pods).toHaveLength(1_200);
  expect(live).toEqual(
    await readClusterFiles({
      pods: podFile ?? [],
      nodes: nodeFile ?? [],
      priorityClasses: classFile ?? [],
      summaries: summaryFile ?? [],
    }),
  );
  expect(new Set(wire.requests.map(({ method }) => method))).toEqual(new Set(['GET']));
});

it.each([
  ['reads the settings of every kubelet with stats', 24, 12, 36],
  ['stops if no kubelet answers', 100, 100, 32],
])('%s', async (_name, count, down, requests) => {
  const names = Array.from({ length: count }, (_, i) => `node-${i}`);
  const items = names.map((name) => ({ metadata: { name } }));
  const { api, wire } = await startApi((response, { path = '' }) => {
    const [, name = '', question] = /nodes\/([^/]+)\/proxy\/(\w+)/.exec(path) ?? [];
    if (name === '')
      sendJson(response, path.includes('/nodes') ? { kind: 'NodeList', items } : { items: [] });
    else if (names.indexOf(name) < down) sendJson(response, {}, 503);
    else sendJson(response, question === 'stats' ? { node: { nodeName: name }, pods: [] } : configz);
  });
  const { kubelets, unusable } = await readLiveCluster(api);
  expect(new Set(kubelets.values.keys())).toEqual(new Set(names.slice(down)));
  expect([...kubelets.values.values()].every(({ threshold }) => threshold !== undefined)).toBe(true);
  expect(unusable).toHaveLength(down);
  expect(wire.requests.filter(({ path }) => path?.includes('/proxy/'))).toHaveLength(requests);
});

it('reports missing permissions, and reads the rest', async () => {
  const { api } = await startApi((response, { path = '' }) =>
    path.includes('/proxy/') ? sendJson(response, {}, 403) : sendJson(response, answer(path)),
  );
  const { nodes, summaries, unusable } = await readLiveCluster(api);
  expect([nodes.length, summaries.length]).toEqual([1, 0]);
  expect(unusable).toMatchObject([{ message: expect.stringContaining('allows "get nodes/proxy"') }]);
});
