import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type KubernetesApi, serviceAccountApi } from '../../../src/base/kubernetes/api.ts';
import { createPriorityClassReader } from '../../../src/base/kubernetes/priority-classes.ts';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import { collected } from '../../rank/cluster/collected.ts';
import { type Answerer, sendJson } from '../prometheus/wire-server.ts';
import { otherAuthority, startApi, token } from './kubernetes-api.ts';

const configured = new Map([
  ['gold', 1],
  ['elsewhere', 7],
]);
/** Like an API response, including unused fields. */
const classList = (values: Record<string, unknown>) => ({
  kind: 'PriorityClassList',
  apiVersion: 'scheduling.k8s.io/v1',
  metadata: { resourceVersion: '1' },
  items: Object.entries(values).map(([name, value]) => ({ metadata: { name, uid: 'u' }, value })),
});
const answers =
  (values: Record<string, unknown>): Answerer =>
  (response) =>
    sendJson(response, classList(values));

describe('the PriorityClasses of the cluster', () => {
  it('are read with the token of the pod, and take precedence over the settings', async () => {
    const { api, wire } = await startApi(answers({ gold: 1000, low: -10 }));
    const { values, failure } = await createPriorityClassReader(api, configured)();
    expect(failure).toBeUndefined();
    expect(Object.fromEntries(values)).toEqual({ gold: 1000, elsewhere: 7, low: -10 });
    expect(wire.requests).toMatchObject([
      {
        method: 'GET',
        path: '/apis/scheduling.k8s.io/v1/priorityclasses?limit=500',
        headers: { authorization: `Bearer ${token}` },
      },
    ]);
  });

  it('are kept while the API fails, and exclude deleted classes', async () => {
    const { api } = await startApi((response, _request, count) => {
      if (count === 2) sendJson(response, {}, 503);
      else sendJson(response, classList(count === 1 ? { gold: 5, old: 1 } : { gold: 6 }));
    });
    const read = createPriorityClassReader(api, new Map());
    expect(Object.fromEntries((await read()).values)).toEqual({ gold: 5, old: 1 });
    const failed = await read();
    expect(failed.failure).toContain('answered 503');
    expect(Object.fromEntries(failed.values)).toEqual({ gold: 5, old: 1 });
    expect(await read()).toEqual({ values: new Map([['gold', 6]]), failure: undefined });
  });

  it('are read with the current token in the file', async () => {
    const { api, wire, folder } = await startApi(answers({}));
    const read = createPriorityClassReader(api, configured);
    await read();
    writeFileSync(join(folder, 'token'), 'rotated-token');
    await read();
    expect(wire.requests[1]?.headers.authorization).toBe('Bearer rotated-token');
  });

  it('come from the settings if the API is disabled', async () => {
    expect(await createPriorityClassReader(undefined, configured)()).toEqual({
      values: configured,
      failure: undefined,
    });
  });

  const echo: Answerer = (response, { headers }) =>
    sendJson(response, { message: `no such token: ${headers.authorization}` }, 401);
  const apiOf = async (...given: Parameters<typeof startApi>) => (await startApi(...given)).api;

  it.each<[string, () => Promise<KubernetesApi>, RegExp]>([
    [
      'a pod without permission',
      () => apiOf((r) => sendJson(r, {}, 403)),
      /403.*allows "list priorityclasses"\)/,
    ],
    ['a rejected token that the answer repeats', () => apiOf(echo), /answered 401/],
    ['a redirect', () => apiOf((r) => r.writeHead(302, { location: '/' }).end()), /302/],
    ['an answer that is not JSON', () => apiOf((r) => r.end('<html>')), /did not answer with JSON/],
    [
      'a list of other objects',
      () => apiOf((r) => sendJson(r, { kind: 'PodList', items: [] })),
      /is a PodList, not a list of PriorityClass/,
    ],
    [
      'a value outside of int32',
      () => apiOf(answers({ gold: 2 ** 31 })),
      /items\[0\]\.value: must be a 32-bit/,
    ],
    ['a missing answer', () => apiOf(() => undefined, { timeoutMs: 300 }), /no answer within 0.3 s/],
    [
      'a body that never ends',
      () => apiOf((r) => void r.write('{'), { timeoutMs: 300 }),
      /no answer within 0.3 s/,
    ],
    ['a closed connection', () => apiOf((r) => r.destroy()), /cannot be reached \(ECONNRESET\)/],
    ['an API behind another CA', () => apiOf(echo, { ca: otherAuthority }), /cannot be reached \(\w+\)/],
    ['a token with two lines', () => apiOf(echo, { token: `${token}\n${token}` }), /ERR_INVALID_CHAR/],
    ['a process outside of a pod', async () => serviceAccountApi({}), /not a pod/],
    [
      'a pod without a service account',
      async () => {
        const { api, folder } = await startApi(answers({}));
        rmSync(join(folder, 'token'));
        return api;
      },
      /service account file .* cannot be read \(ENOENT\)/,
    ],
  ])('come from the settings for %s', async (_name, start, message) => {
    const { values, failure } = await createPriorityClassReader(await start(), configured)();
    expect(values).toEqual(configured);
    expect(failure).toMatch(message);
    expect(failure).not.toContain('claims-of-the-pod');
  });
});

it('reports a failure to read PriorityClasses', () => {
  const settings = { priorityClasses: new Map(), priorityClassFailure: 'the API answered 403' };
  expect(buildCluster(collected({}), settings).problems).toContainEqual({
    kind: 'priority_classes_unread',
    subject: 'kubernetes.priority-classes',
    message: 'the API answered 403, so a new class would be unknown',
    remedy: 'fix that, or pass --priority-classes=NAME=VALUE',
  });
});
