import { writeFileSync } from 'node:fs';
import type { TLSSocket } from 'node:tls';
import { beforeAll, expect, test } from 'vitest';
import type { PrometheusSettings } from '../../../src/base/prometheus/settings.ts';
import { until } from '../../support/until.ts';
import { createAuthority, issueCertificate } from './certificates.ts';
import { clientFor, failureOf, QUERY, temporaryFile } from './settings.ts';
import { type Answerer, ONE_SAMPLE, sendJson, startWireServer, type WireServer } from './wire-server.ts';

type Pair = Awaited<ReturnType<typeof createAuthority>>;

let authority: Pair;
let otherAuthority: Pair;
let loopback: Pair;
let named: Pair;
let alice: Pair;
let bob: Pair;

beforeAll(async () => {
  [authority, otherAuthority] = await Promise.all([createAuthority('CA'), createAuthority('Other CA')]);
  [loopback, named, alice, bob] = await Promise.all([
    issueCertificate('127.0.0.1', authority),
    issueCertificate('prometheus.example', authority),
    issueCertificate('alice', authority),
    issueCertificate('bob', authority),
  ]);
});

const ok: Answerer = (response) => sendJson(response, ONE_SAMPLE);

/** Returns the name in the client's certificate as a label. */
const whoAreYou: Answerer = (response) => {
  const name = (response.socket as TLSSocket).getPeerCertificate().subject.CN;
  const result = [{ metric: { pod: name }, value: [1, '1'] }];
  sendJson(response, { status: 'success', data: { resultType: 'vector', result } });
};

function serve(pair: Pair, answer: Answerer = ok, options: object = {}): Promise<WireServer> {
  return startWireServer(answer, { key: pair.private, cert: pair.cert, ...options });
}

function mutualTls(answer: Answerer): Promise<WireServer> {
  return serve(loopback, answer, { ca: authority.cert, requestCert: true, rejectUnauthorized: true });
}

const files = (pair: Pair) => ({
  prometheusCertFile: temporaryFile(pair.cert),
  prometheusKeyFile: temporaryFile(pair.private),
});
const ca = (pair: Pair) => ({ prometheusCaFile: temporaryFile(pair.cert) });

interface Case {
  readonly name: string;
  readonly server: () => Promise<WireServer>;
  readonly tls: () => Partial<PrometheusSettings>;
  readonly failure?: RegExp;
}

const CASES: readonly Case[] = [
  {
    name: 'accepts a certificate of the configured CA',
    server: () => serve(loopback),
    tls: () => ca(authority),
  },
  {
    name: 'rejects a certificate of an unknown CA',
    server: () => serve(loopback),
    tls: () => ({}),
    failure: /UNABLE_TO_VERIFY_LEAF_SIGNATURE|SELF_SIGNED/,
  },
  {
    name: 'rejects a certificate of a CA that is not the configured one',
    server: () => serve(loopback),
    tls: () => ca(otherAuthority),
    failure: /UNABLE_TO|SELF_SIGNED/,
  },
  {
    name: 'rejects a certificate for another name',
    server: () => serve(named),
    tls: () => ca(authority),
    failure: /ERR_TLS_CERT_ALTNAME_INVALID/,
  },
  {
    name: 'verifies the configured server name',
    server: () => serve(named),
    tls: () => ({ ...ca(authority), prometheusServerName: 'prometheus.example' }),
  },
  {
    name: 'skips verification if configured',
    server: () => serve(named),
    tls: () => ({ prometheusInsecureSkipVerify: true }),
  },
  {
    name: 'rejects a CA file without a certificate',
    server: () => serve(loopback),
    tls: () => ({
      prometheusCaFile: temporaryFile('-----BEGIN CERTIFICATE-----\nnonsense\n-----END CERTIFICATE-----\n'),
    }),
    failure: /PEM|ASN1|UNABLE_TO|SELF_SIGNED/i,
  },
];

test.each(CASES)('$name', async ({ server: start, tls, failure }) => {
  const server = await start();
  const query = clientFor(server.url, tls()).instant(QUERY);
  if (failure === undefined) {
    expect((await query).rows).toHaveLength(1);
    return;
  }
  const error = await failureOf(query);
  expect(error.message).toMatch(failure);
  expect(error.kind).toBe('tls');
  expect(server.requests).toHaveLength(0);
});

test('reports https to an HTTP server, and http to a TLS server, as TLS failures', async () => {
  const plain = await startWireServer(ok);
  const wrong = await failureOf(clientFor(plain.url.replace('http:', 'https:')).instant(QUERY));
  expect(wrong.kind).toBe('tls');
  // The response of a Go server, see net/http/server.go.
  const goServer = await startWireServer(
    (response) => void response.writeHead(400).end('Client sent an HTTP request to an HTTPS server.\n'),
  );
  expect((await failureOf(clientFor(goServer.url).instant(QUERY))).kind).toBe('tls');
});

test('sends the client certificate, and a rotated one with the next query', async () => {
  const server = await mutualTls(whoAreYou);
  const tls = { ...ca(authority), ...files(alice) };
  const client = clientFor(server.url, tls);
  expect((await client.instant(QUERY)).rows[0]?.labels).toEqual({ pod: 'alice' });
  expect((await client.instant(QUERY)).rows[0]?.labels).toEqual({ pod: 'alice' });
  expect(server.openConnections()).toBe(1);
  writeFileSync(tls.prometheusCertFile, bob.cert);
  writeFileSync(tls.prometheusKeyFile, bob.private);
  expect((await client.instant(QUERY)).rows[0]?.labels).toEqual({ pod: 'bob' });
  await until(() => expect(server.openConnections()).toBe(1));
});

test('fails without a required client certificate', async () => {
  const server = await mutualTls(whoAreYou);
  const error = await failureOf(clientFor(server.url, ca(authority)).instant(QUERY));
  // The server's alert and the closed connection race, so either may come first.
  expect(['tls', 'unreachable']).toContain(error.kind);
  expect(server.requests).toHaveLength(0);
});

test('reports the option of a missing CA file', async () => {
  const server = await serve(loopback);
  const error = await failureOf(
    clientFor(server.url, { prometheusCaFile: '/missing/ca.crt' }).instant(QUERY),
  );
  expect(error.kind).toBe('unreadable_file');
  expect(error.message).toContain('the file of --prometheus.ca-file cannot be read (no such file)');
});

test('logs once that verification is skipped', () => {
  const lines: unknown[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (...line: unknown[]) => void lines.push(line) };
  clientFor('https://127.0.0.1:9', { prometheusInsecureSkipVerify: true }, { logger });
  expect(lines).toEqual([[{ url: 'https://127.0.0.1:9' }, 'the certificate of the backend is not verified']]);
});
