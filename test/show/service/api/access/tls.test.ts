import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import express from 'express';
import type { GenerateResult } from 'selfsigned';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../../src/base/foundation/logger.ts';
import { watchWebConfig } from '../../../../../src/show/service/access/web-config.ts';
import { listen, type WebServer } from '../../../../../src/show/service/listen.ts';
import { createAuthority, issueCertificate } from '../../../../base/prometheus/certificates.ts';
import { until } from '../../../../support/until.ts';
import { folderWith } from './web-config-files.ts';

let authority: GenerateResult;
let certificates: Readonly<Record<'server' | 'renewed' | 'client' | 'stranger', GenerateResult>>;
let strangersAuthority: GenerateResult;

beforeAll(async () => {
  authority = await createAuthority('test authority');
  strangersAuthority = await createAuthority('another authority');
  certificates = {
    server: await issueCertificate('127.0.0.1', authority),
    renewed: await issueCertificate('127.0.0.1', authority),
    client: await issueCertificate('scraper', authority),
    stranger: await issueCertificate('stranger', strangersAuthority),
  };
});

const tls = (rest = ''): string => `tls_server_config: { cert_file: tls.crt, key_file: tls.key${rest} }\n`;
const closed = tls(', client_auth_type: RequireAndVerifyClientCert, client_ca_file: ca.crt');

/** A server that follows its web configuration every few milliseconds. */
async function serve(text: string) {
  const folder = folderWith({
    'web.yaml': text,
    'tls.crt': certificates.server.cert,
    'tls.key': certificates.server.private,
    'ca.crt': authority.cert,
  });
  const lines: string[] = [];
  const log = (fields: unknown, message?: string): void =>
    void lines.push(`${message} ${JSON.stringify(fields)}`);
  let web: WebServer | undefined;
  const access = await watchWebConfig({
    file: join(folder, 'web.yaml'),
    logger: { ...silentLogger, info: log, error: log },
    onChange: (config) => web?.renewTls(config.tls),
    intervalMs: 20,
  });
  const app = express();
  app.use((_request, response) => void response.send('hello'));
  web = await listen(app, { host: '127.0.0.1', port: 0, tls: access.current().tls });
  const { url, close } = web;
  onTestFinished(async () => {
    access.stop();
    await close();
  });
  const write = (name: string, content: string): void => writeFileSync(join(folder, name), content);
  return { url, write, lines };
}

/**
 * Sends one request on its own connection. Returns the serial number of the server's certificate, or undefined if
 * refused.
 */
function ask(
  url: string,
  client?: keyof typeof certificates,
  options: ConnectionOptions = {},
): Promise<string | undefined> {
  const own = client && { cert: certificates[client].cert, key: certificates[client].private };
  return new Promise((resolve) => {
    request(url, { ca: authority.cert, agent: false, ...own, ...options }, (response) => {
      const serial = (response.socket as TLSSocket).getPeerX509Certificate()?.serialNumber;
      response.resume().on('end', () => resolve(serial));
    })
      .on('error', () => resolve(undefined))
      .end();
  });
}

describe('TLS', () => {
  it('accepts only clients with a certificate of the authority, if configured', async () => {
    const [open, guarded] = [await serve(tls()), await serve(closed)];
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      expect(await ask(open.url, undefined, { maxVersion })).toBeDefined();
      expect(await ask(guarded.url, undefined, { maxVersion })).toBeUndefined();
      expect(await ask(guarded.url, 'stranger', { maxVersion })).toBeUndefined();
      expect(await ask(guarded.url, 'client', { maxVersion })).toBeDefined();
    }
  });

  it('uses the configured version, and rejects others and plain HTTP', async () => {
    const { url } = await serve(tls(', min_version: TLS13'));
    expect(await ask(url, undefined, { maxVersion: 'TLSv1.2' })).toBeUndefined();
    await expect(fetch(url.replace('https', 'http'))).rejects.toThrow('fetch failed');
    expect(await ask(url)).toBeDefined();
  });

  it('uses a renewed certificate once its key matches, and logs a problem until then', async () => {
    const { url, write, lines } = await serve(tls());
    const before = await ask(url);
    write('tls.crt', certificates.renewed.cert);
    await until(() => expect(lines).toHaveLength(1));
    expect(lines[0]).toMatch(/^invalid web configuration; the last one stays active .*KEY_VALUES_MISMATCH/);
    expect(await ask(url)).toBe(before);
    write('tls.key', certificates.renewed.private);
    await until(async () => expect(await ask(url)).not.toBe(before));
    expect(lines).toHaveLength(2);
  });

  it('trusts a new authority once its file changes, and no longer the old one', async () => {
    const { url, write } = await serve(closed);
    write('ca.crt', strangersAuthority.cert);
    await until(async () => expect(await ask(url, 'stranger')).toBeDefined());
    expect(await ask(url, 'client')).toBeUndefined();
  });

  it('keeps the minimum version if the file lowers it', async () => {
    const { url, write, lines } = await serve(tls(', min_version: TLS13'));
    write('web.yaml', tls());
    await until(() => expect(lines.join()).toContain('restart to lower min_version'));
    expect(await ask(url, undefined, { maxVersion: 'TLSv1.2' })).toBeUndefined();
  });

  it.each([
    ['turns off TLS', '', 'restart to turn TLS'],
    ['no longer requires certificates', tls(), 'restart to turn TLS'],
    ['is invalid YAML', 'tls_server_config: [', 'it is not valid YAML: line 1'],
  ])('keeps the previous configuration if the file %s, and logs why', async (_name, text, problem) => {
    const { url, write, lines } = await serve(closed);
    write('web.yaml', text);
    await until(() => expect(lines).toHaveLength(1));
    expect(lines[0]).toContain(problem);
    expect(await ask(url)).toBeUndefined();
    expect(await ask(url, 'client')).toBeDefined();
  });
});
