import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { gunzipSync } from 'node:zlib';
import express from 'express';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { listen } from '../../../../src/show/service/listen.ts';
import { packText } from '../../../../src/show/service/metrics/packed-text.ts';
import { createHeldAnswers } from '../../../../src/show/service/shared/held-answers.ts';
import { startApi } from './api-server.ts';
import { answerTo, open, readSlowly, schemes, tlsFor, within } from './raw-client.ts';
import { sampleSnapshot } from './sample-data.ts';

const mebibyte = 2 ** 20;
/** Larger than the buffers of a connection, and hardly compressible. */
const text = randomBytes(24 * mebibyte).toString('base64');

function startReading(url: string, path: string, header = ''): ReturnType<typeof open> {
  const client = open(url);
  readSlowly(client);
  client.socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\n${header}\r\n`);
  return client;
}

const gzip = 'Accept-Encoding: gzip\r\n';

describe.each(schemes)('over %s, slow readers', (scheme) => {
  it.each(scheme === 'http' ? [['packed', gzip]] : [['unpacked', '']])(
    'of /metrics, %s: do not block others, hold little memory, and are closed in the end',
    async (_name, header) => {
      const packed = await packText([Buffer.from(text)]);
      const responseTimeoutMs = 4_000;
      const limits = { handshakeTimeout: 120_000, headersTimeout: 120_000, requestTimeout: 120_000 };
      const settings = { ...(await tlsFor(scheme)), packed: () => packed, responseTimeoutMs, limits };
      const api = await startApi(sampleSnapshot(), settings);
      const before = process.memoryUsage();
      // On a busy machine, a real timeout would also end the answer to the fast reader.
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      onTestFinished(() => void vi.useRealTimers());
      const slow = Array.from({ length: 10 }, () => startReading(api.url, '/metrics', header));
      await Promise.all(slow.map(({ socket }) => once(socket, 'data')));
      const answer = await answerTo(api.url, '/metrics', gzip);
      expect(answer.slice(0, 15)).toBe('HTTP/1.1 200 OK');
      const body = Buffer.from(answer.slice(answer.indexOf('\r\n\r\n') + 4), 'latin1');
      expect(gunzipSync(body).toString().startsWith(text)).toBe(true);
      // Ten copies of 24 MiB would take 240. The answer read above takes some memory, too.
      const { external } = process.memoryUsage();
      expect((external - before.external) / mebibyte).toBeLessThan(150);
      // Continue reading only after the response timeout. What arrives then was already sent.
      vi.advanceTimersByTime(responseTimeoutMs);
      vi.useRealTimers();
      for (const { socket } of slow) socket.resume();
      expect(await within(60_000, Promise.all(slow.map(({ closed }) => closed)))).toBe('in time');
      for (const client of slow) expect(client.text().length).toBeLessThan(packed.deflated.length);
    },
  );

  it('are disconnected, oldest first, if they hold too much memory, and others get their answers', async () => {
    const hold = createHeldAnswers(80 * mebibyte);
    const shared = Buffer.from(text);
    const app = express();
    let requests = 0;
    app.use((_request, _response, next) => {
      requests += 1;
      next();
    });
    app.get('/own', (_request, response) => {
      const body = Buffer.from(text);
      hold(body, response);
      response.send(body);
    });
    app.get('/shared', (_request, response) => {
      hold(shared, response);
      response.send(shared);
    });
    const web = await listen(app, { host: '127.0.0.1', port: 0, ...(await tlsFor(scheme)) });
    onTestFinished(() => web.close());
    const slow: ReturnType<typeof open>[] = [];
    for (const path of ['/own', '/own', '/shared', '/shared', '/shared', '/own']) {
      slow.push(startReading(web.url, path));
      await expect.poll(() => requests).toBe(slow.length);
    }
    // Three clients share one body, so that two bodies are in memory.
    expect((await answerTo(web.url, '/shared')).length).toBeGreaterThan(text.length);
    for (const { socket } of slow) socket.resume();
    const isWhole = async ({ text: received, socket }: ReturnType<typeof open>): Promise<boolean> => {
      // A poll that outlived this test would advance the fake timers of the next.
      await expect.poll(() => socket.closed || received().length > text.length).toBe(true);
      return received().length > text.length;
    };
    expect(await Promise.all(slow.map(isWhole))).toEqual([false, false, true, true, true, true]);
  });
});
