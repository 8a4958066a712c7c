import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { clientFor, failureOf, QUERY } from './settings.ts';
import { type Answerer, startWireServer } from './wire-server.ts';

/** Names that compress badly, with characters of several bytes. */
const namesOf = (length: number) =>
  Array.from({ length }, (_, n) => `größe-${createHash('sha256').update(String(n)).digest('hex')}`);

function packedAnswer(names: readonly string[]): Buffer {
  const result = names.map((pod) => ({ metric: { pod }, value: [1, '2'] }));
  return gzipSync(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
}

describe.each([
  ['with its length', (body: Buffer) => ({ 'content-length': body.length })],
  ['in chunks', () => ({})],
])('a compressed answer sent %s', (_name, lengthOf) => {
  const sending =
    (body: Buffer): Answerer =>
    (response) => {
      response.writeHead(200, { 'content-encoding': 'gzip', ...lengthOf(body) });
      response.write(body.subarray(0, 15), () => response.end(body.subarray(15)));
    };

  test.each([0, 3, 3_000])('is read whole: %d rows', async (count) => {
    const server = await startWireServer(sending(packedAnswer(namesOf(count))));
    const { rows } = await clientFor(server.url).instant(QUERY);
    expect(rows.map(({ labels }) => labels.pod)).toEqual(namesOf(count));
  });

  test('is malformed without its checksum', async () => {
    const server = await startWireServer(sending(packedAnswer(namesOf(3)).subarray(0, -8)));
    expect(await failureOf(clientFor(server.url).instant(QUERY))).toMatchObject({ kind: 'malformed' });
  });

  test.each([2_000_000, 50_000_000])('is too large if it unpacks to %d bytes', async (bytes) => {
    const server = await startWireServer(sending(gzipSync(Buffer.alloc(bytes))));
    const client = clientFor(server.url, { prometheusMaxBodyBytes: 1_000_000 });
    expect(await failureOf(client.instant(QUERY))).toMatchObject({ kind: 'too_large' });
  });
});

test.each([
  ['timeout', () => undefined],
  ['unreachable', (end: () => void) => end()],
])('a short compressed answer that stops halfway fails as %s', async (kind, afterHalf) => {
  const body = packedAnswer(namesOf(3));
  const server = await startWireServer((response) => {
    response.writeHead(200, { 'content-encoding': 'gzip', 'content-length': body.length });
    response.write(body.subarray(0, 15), () => afterHalf(() => response.destroy()));
  });
  const client = clientFor(server.url, kind === 'timeout' ? { prometheusTimeoutMs: 500 } : {});
  expect(await failureOf(client.instant(QUERY))).toMatchObject({ kind });
});
