import { get, type ServerResponse } from 'node:http';
import type { ServerOptions } from 'node:https';
import {
  type Answerer,
  sendJson,
  startWireServer,
  type WireServer,
} from '../../base/prometheus/wire-server.ts';
import { readRecordedObjects } from '../../long/real-cluster/recording.ts';
import { priorityClasses, scenarios } from '../../long/real-cluster/scenarios.ts';
import type { Session } from './session.ts';

interface Named {
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: { readonly nodeName?: string };
}

const recorded = readRecordedObjects();
const itemsOf = (kind: 'pods' | 'nodes'): Named[] =>
  Object.values(recorded).flatMap((objects) => (objects[kind] as { items: Named[] }).items);
const lists: Readonly<Record<string, readonly Named[]>> = {
  '/api/v1/pods': itemsOf('pods'),
  '/api/v1/nodes': itemsOf('nodes'),
  '/apis/scheduling.k8s.io/v1/priorityclasses': Object.entries(priorityClasses).map(([name, value]) => ({
    metadata: { name },
    value,
  })),
};
const kinds: Readonly<Record<string, string>> = {
  pods: 'Pod',
  nodes: 'Node',
  jobs: 'Job',
  events: 'Event',
  priorityclasses: 'PriorityClass',
};

/** Answers as the API server of the recorded cluster did, in pages and by field selectors. */
export const answerRecorded = answeringRecorded((item) => item);

/** @param change of each listed object */
export function answeringRecorded(change: (item: Named) => object): Answerer {
  return (response, { path = '' }) => sendJson(response, answerTo(path, change));
}

function answerTo(path: string, change: (item: Named) => object): unknown {
  const { pathname, searchParams } = new URL(path, 'http://api');
  const [, node = '', question] = /^\/api\/v1\/nodes\/([^/]+)\/proxy\/(.+)$/.exec(pathname) ?? [];
  if (question === 'stats/summary') return recorded[node]?.summary;
  if (question === 'configz') {
    const { kubelet } = scenarios.find(({ name }) => name === node) ?? {};
    const defaults = { evictionHard: { 'memory.available': '200Mi' }, enforceNodeAllocatable: ['pods'] };
    return { kubeletconfig: { ...defaults, ...kubelet } };
  }
  const selector = new URLSearchParams(searchParams.get('fieldSelector')?.replaceAll(',', '&'));
  const fits = ({ metadata, spec }: Named): boolean =>
    [
      [selector.get('spec.nodeName'), spec?.nodeName],
      [selector.get('metadata.name'), metadata.name],
      [selector.get('metadata.namespace'), metadata.namespace],
    ].every(([wanted, own]) => wanted === null || wanted === own);
  const items = (lists[pathname] ?? []).filter(fits);
  const start = Number(searchParams.get('continue') ?? 0);
  const end = start + Number(searchParams.get('limit'));
  return {
    kind: `${kinds[pathname.split('/').at(-1) ?? '']}List`,
    metadata: end < items.length ? { continue: String(end) } : {},
    items: items.slice(start, end).map(change),
  };
}

/** Answers as the proxy of a Service does. Returns false if the path is no query. */
export function forwardQuery(path: string, prometheusUrl: string, response: ServerResponse): boolean {
  const [query] = /\/api\/v1\/query.*/.exec(path) ?? [];
  if (query === undefined) return false;
  get(`${prometheusUrl}${query}`, (answer) => answer.pipe(response.writeHead(Number(answer.statusCode)))).on(
    'error',
    () => response.destroy(),
  );
  return true;
}

/** The recorded cluster behind a real kubectl; it ends with the test. */
export async function startRecordedApi(
  session: Session,
  answer: Answerer = answerRecorded,
  { path = '', user = { token: 'reader' }, tls }: { path?: string; user?: object; tls?: ServerOptions } = {},
): Promise<WireServer & { readonly kubeconfig: string }> {
  const wire = await startWireServer(answer, tls);
  const kubeconfig = session.file('kubeconfig', {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name: 'recorded', cluster: { server: `${wire.url}${path}`, 'insecure-skip-tls-verify': true } },
    ],
    users: [{ name: 'reader', user }],
    contexts: [{ name: 'recorded', context: { cluster: 'recorded', user: 'reader' } }],
    'current-context': 'recorded',
  });
  return { ...wire, kubeconfig };
}
