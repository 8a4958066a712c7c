import type { ServerResponse } from 'node:http';
import { expect, it } from 'vitest';
import { startProcess } from '../../support/process.ts';
import { serviceClient } from '../../support/service.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { smallCluster } from '../../support/wire-cluster.ts';

/** A service that has finished its start, and whose Prometheus has stopped answering since. */
async function serveHanging() {
  const cluster = smallCluster(undefined, { morePods: 40 });
  let lastQueryMs = performance.now();
  const backend = await startWireBackend((request, response) => {
    lastQueryMs = performance.now();
    cluster(request, response);
  });
  const { outputWhen, output } = startProcess([
    ...['serve', `--prometheus.url=${backend.url}`, '--web.listen-address=127.0.0.1:0'],
    ...['--window.duration=2h', '--refresh.interval=10m', '--prometheus.timeout=5m'],
  ]);
  const [, url = ''] = /"url":"([^"]+)"/.exec(await outputWhen(/"msg":"listening"/)) ?? [];
  // A late first result starts another refresh, whose queries belong to no client and would keep hanging.
  await serviceClient(url).statusWhen(
    ({ data }) =>
      data?.windowCoverageRatio === 1 &&
      data.problems.every(({ kind }) => kind !== 'input_failed') &&
      performance.now() - lastQueryMs > 1_000,
  );
  const hanging = new Map<ServerResponse, string>();
  backend.become((request, response) => {
    hanging.set(response, request.url ?? '');
    response.once('close', () => hanging.delete(response));
    request.on('data', (form: Buffer) => {
      // This query follows the refresh and belongs to no client.
      if (form.includes('kube_pod_status_reason')) hanging.delete(response);
      else if (hanging.has(response)) hanging.set(response, String(form));
    });
  });
  const clients = new AbortController();
  const answered: Response[] = [];
  function send(path: string, init: RequestInit = {}): void {
    fetch(`${url}/api/v1/${path}`, { ...init, signal: clients.signal }).then(
      (response) => answered.push(response),
      () => undefined,
    );
  }
  const statusOf = async (path: string) => (await fetch(`${url}/api/v1/${path}`)).status;
  return { backend, hanging, answered, send, statusOf, output, leave: () => clients.abort() };
}

it('answers about the last refresh while questions about the past hang, and drops those that are abandoned', async () => {
  const { backend, hanging, answered, send, statusOf, output, leave } = await serveHanging();
  for (let n = 1; n <= 4; n++) {
    send(`nodes/n1?at=-${n}h`);
    send(`pods/a/x?at=-${n}h`);
    send(`nodes/n1/memory?at=-${n + 10}h`);
    send(`evictions?since=${n}h`);
    const headers = { 'Content-Type': 'application/json' };
    send(`simulations?at=-${n + 20}h`, { method: 'POST', headers, body: '{"node":"n1"}' });
  }
  await expect.poll(() => answered.length).toBe(4);
  for (const { status, headers } of answered)
    expect([status, headers.get('Retry-After')]).toEqual([503, '5']);
  for (const path of ['nodes/n1', 'pods/a/x/peaks', 'protection?namespace=a', 'nodes']) {
    expect(await statusOf(path)).toBe(200);
  }
  expect(hanging.size).toBeGreaterThan(0);

  // The queries of the past keep hanging, but those about containers don't wait for them.
  backend.become(smallCluster());
  send('pods/a/y');
  await expect.poll(() => answered.length).toBe(5);
  expect(await answered[4]?.text()).not.toContain('did not answer');

  leave();
  await expect.poll(() => [...hanging.values()]).toEqual([]);
  expect(await statusOf('evictions?since=1h')).toBe(200);
  expect(output()).not.toMatch(/"level":"(warn|error|fatal)"(?!.*"problem":"input_empty")/);
});

it('explains a pod without its containers if too many wait for theirs', async () => {
  const { hanging, answered, send, statusOf, output, leave } = await serveHanging();
  for (let n = 0; n < 33; n++) send(`pods/a/z-${n}`);
  await expect.poll(() => answered.length).toBeGreaterThan(0);
  expect(answered[0]?.status).toBe(200);
  expect(await answered[0]?.text()).toContain('32 questions are already waiting for Prometheus');
  expect(await statusOf('nodes/n1')).toBe(200);
  leave();
  await expect.poll(() => [...hanging.values()]).toEqual([]);
  expect(output()).not.toMatch(/"level":"(warn|error|fatal)"(?!.*"problem":"input_empty")/);
});
