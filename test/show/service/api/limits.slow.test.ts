import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { clientLimits } from '../../../../src/show/service/listen.ts';
import { startApi } from './api-server.ts';
import { answerTo, open, schemes, tlsFor, within } from './raw-client.ts';
import { sampleSnapshot } from './sample-data.ts';

/** Like `clientLimits`, but short enough for a test. */
const limits = { headersTimeout: 1_000, requestTimeout: 2_000, connectionsCheckingInterval: 200 };

describe.each(schemes)('over %s, a request', (scheme) => {
  it.each([
    ['a name that is too long', `/api/v1/pods?namespace=${'a'.repeat(9_000)}`, 400],
    [
      'the longest possible names',
      `/api/v1/pods/${'a'.repeat(253)}/${'b'.repeat(253)}?cluster=${'%F0%9F%8D%8B'.repeat(60)}`,
      404,
    ],
    ['a thousand parameters', `/api/v1/pods?${'a&'.repeat(1_000)}`, 400],
  ])('with %s is answered', async (_name, path, status) => {
    const api = await startApi(sampleSnapshot(), await tlsFor(scheme));
    const answer = await answerTo(api.url, path);
    expect(answer).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
    expect(answer).toContain('application/problem+json');
  });

  it('with headers that are too large is answered 431', async () => {
    const api = await startApi(sampleSnapshot(), await tlsFor(scheme));
    const client = open(api.url);
    client.socket.write(
      `GET / HTTP/1.1\r\nHost: x\r\nX-Large: ${'a'.repeat(clientLimits.maxHeaderSize)}\r\n\r\n`,
    );
    await client.closed;
    expect(client.text()).toMatch(/^HTTP\/1\.1 431 /);
  });

  it.each([
    ['nothing', ''],
    ['headers that never end', 'GET / HTTP/1.1\r\nHost: x\r\n'],
  ])('that sends %s is closed after a timeout, and does not block others', async (_name, text) => {
    const api = await startApi(sampleSnapshot(), { ...(await tlsFor(scheme)), limits });
    const client = open(api.url);
    client.socket.write(text);
    expect(await within(500, client.closed)).toBe('too late');
    expect(await answerTo(api.url, '/-/healthy')).toMatch(/^HTTP\/1\.1 200 /);
    expect(await within(5_000, client.closed)).toBe('in time');
  });

  it('whose body never ends is answered 408 after a timeout', async () => {
    const api = await startApi(sampleSnapshot(), { ...(await tlsFor(scheme)), limits });
    const client = open(api.url);
    client.socket.write(
      'POST /api/v1/simulations HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1000\r\n\r\n{',
    );
    expect(await within(1_500, client.closed)).toBe('too late');
    expect(await within(5_000, client.closed)).toBe('in time');
    expect(client.text()).toMatch(/^HTTP\/1\.1 408 /);
  });

  it.each([
    ['two lengths', 'Content-Length: 5\r\nContent-Length: 6\r\n\r\n'],
    ['a length and chunks', 'Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n'],
    ['a line break inside a name', 'X-A\nB: c\r\n\r\n'],
  ])('with %s is rejected, because proxies may read it differently', async (_name, headers) => {
    const api = await startApi(sampleSnapshot(), await tlsFor(scheme));
    const client = open(api.url);
    client.socket.write(`POST /api/v1/simulations HTTP/1.1\r\nHost: x\r\n${headers}`);
    await client.closed;
    expect(client.text()).toMatch(/^HTTP\/1\.1 400 /);
  });
});

describe.each(schemes)('over %s, connections', (scheme) => {
  it('above the limit are closed, and accepted again once others end', async () => {
    const api = await startApi(sampleSnapshot(), {
      ...(await tlsFor(scheme)),
      maxConnections: 3,
    });
    const held = [open(api.url), open(api.url), open(api.url)];
    await Promise.all(
      held.map(({ socket }) => once(socket, scheme === 'https' ? 'secureConnect' : 'connect')),
    );
    const refused = open(api.url);
    refused.socket.write('GET /-/healthy HTTP/1.1\r\nHost: x\r\n\r\n');
    await refused.closed;
    expect(refused.text()).toBe('');
    held[0]?.socket.destroy();
    await expect.poll(() => answerTo(api.url, '/-/healthy')).toMatch(/^HTTP\/1\.1 200 /);
  });

  it('that are idle are closed for new ones, so that they cannot make the liveness probe fail', async () => {
    const api = await startApi(sampleSnapshot(), { ...(await tlsFor(scheme)), maxConnections: 3 });
    for (const client of [open(api.url), open(api.url), open(api.url)]) {
      client.socket.write('GET /-/healthy HTTP/1.1\r\nHost: x\r\n\r\n');
      await expect.poll(client.text).toMatch(/^HTTP\/1\.1 200 /);
    }
    await answerTo(api.url, '/-/healthy');
    const next = answerTo(api.url, '/-/healthy');
    expect(await within(10_000, next)).toBe('in time');
    expect(await next).toMatch(/^HTTP\/1\.1 200 /);
  });
});
