import { join } from 'node:path';
import { hashSync } from 'bcryptjs';
import { beforeAll, describe, expect, it } from 'vitest';
import { ConfigError } from '../../../../../src/base/config/load.ts';
import { readWebConfig } from '../../../../../src/show/service/access/web-config.ts';
import { createAuthority, issueCertificate } from '../../../../base/prometheus/certificates.ts';
import { folderWith } from './web-config-files.ts';

const hash = hashSync('open sesame', 4);
let files: Record<string, string>;

beforeAll(async () => {
  const authority = await createAuthority('test authority');
  const [server, other] = await Promise.all([
    issueCertificate('127.0.0.1', authority),
    issueCertificate('127.0.0.1', authority),
  ]);
  files = {
    'ca.crt': authority.cert,
    'tls.crt': server.cert,
    'tls.key': server.private,
    'other.key': other.private,
    token: 'a-token-of-the-scraper\n',
    'short-token': 'short\n',
    'long-text': 'two words are not a token\n',
  };
});

async function read(text: string) {
  return readWebConfig(join(folderWith({ ...files, 'web.yaml': text }), 'web.yaml'));
}

async function problemsOf(text: string): Promise<string> {
  const error = await read(text).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(ConfigError);
  return (error as ConfigError).problems.join('\n');
}

const tls = 'tls_server_config: { cert_file: tls.crt, key_file: tls.key';
const verified = `${tls}, client_auth_type: RequireAndVerifyClientCert`;

describe('the web configuration', () => {
  it('reads every setting, with files relative to its own folder', async () => {
    const config = await read(
      `${tls}, client_auth_type: RequireAndVerifyClientCert, client_ca_file: ca.crt, min_version: TLS13 }\n` +
        `basic_auth_users:\n  alice: ${hash}\nbearer_token_files: [token]\n`,
    );
    expect(config).toMatchObject({
      tls: { requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' },
      users: new Map([['alice', hash]]),
      bearerTokens: ['a-token-of-the-scraper'],
    });
  });

  it.each(['', '# nothing\n', '{}'])('requires no login with %j', async (text) => {
    expect(await read(text)).toMatchObject({ tls: undefined, users: new Map(), bearerTokens: [] });
  });

  it('defaults to TLS 1.2 and later, without client certificates', async () => {
    expect((await read(`${tls} }`)).tls).toMatchObject({ minVersion: 'TLSv1.2', requestCert: false });
  });

  it.each([
    ['a: [', 'it is not valid YAML: line 1'],
    ['- a', 'expected object'],
    ['http_server_config: { http2: true }', 'http_server_config is not known or not supported'],
    [`${tls}, cipher_suites: [] }`, 'tls_server_config.cipher_suites is not known'],
    ['tls_server_config: { cert_file: tls.crt }', 'tls_server_config.key_file'],
    ['tls_server_config: { cert_file: tls.crt, key_file: other.key }', 'MISMATCH'],
    [
      'tls_server_config: { cert_file: no.crt, key_file: tls.key }',
      'cert_file cannot be read (no such file)',
    ],
    ['tls_server_config: { cert_file: token, key_file: tls.key }', 'not a certificate with its key'],
    [`${verified}, client_ca_file: token }`, 'client_ca_file holds no certificate'],
    [`${verified} }`, 'or neither'],
    [`${tls}, client_ca_file: ca.crt }`, 'or neither'],
    [`${tls}, client_auth_type: RequestClientCert }`, 'must be NoClientCert or RequireAndVerifyClientCert'],
    [`${tls}, min_version: TLS10 }`, 'min_version: must be TLS12 or TLS13'],
    [`${tls}, min_version: TLS13, max_version: TLS12 }`, 'min_version is above max_version'],
    ['basic_auth_users: { alice: open-sesame }', 'basic_auth_users.alice: must be a bcrypt hash'],
    ['basic_auth_users: { alice: 5 }', 'basic_auth_users.alice: must be a bcrypt hash'],
    [`basic_auth_users: { alice: "${hash.replace('$04$', '$31$')}" }`, 'a cost from 4 to 14'],
    [`basic_auth_users: { alice: "${hash.slice(0, -1)}" }`, 'must be a bcrypt hash'],
    [`basic_auth_users: { "a:b": "${hash}" }`, 'or contain a colon'],
    [`basic_auth_users:\n  alice: ${hash}\n  alice: ${hash}\n`, 'it is not valid YAML'],
    ['bearer_token_files: [gone]', 'entry 1 of bearer_token_files cannot be read (no such file)'],
  ])('rejects %j: %s', async (text, message) => {
    expect(await problemsOf(text)).toContain(message);
  });

  it('reports all problems of the text, then all problems of its files, without secrets', async () => {
    const shape = await problemsOf(
      'basic_auth_users: { alice: secret-1, bob: secret-2 }\nunknown: 1\nbearer_token_files: [5]\n',
    );
    for (const part of ['alice', 'bob', 'unknown', 'bearer_token_files']) expect(shape).toContain(part);
    expect(shape).not.toContain('secret-');
    const problems = await problemsOf(
      'tls_server_config: { cert_file: tls.crt, key_file: other.key }\n' +
        `basic_auth_users: { alice: "${hash}" }\nbearer_token_files: [short-token, long-text, gone]\n`,
    );
    for (const part of ['MISMATCH', 'short-token', 'long-text', 'entry 3']) expect(problems).toContain(part);
    for (const secret of ['two words', 'gone', hash, 'PRIVATE']) expect(problems).not.toContain(secret);
  });

  it('names the option of a missing file', async () => {
    await expect(readWebConfig('/no/such/web.yaml')).rejects.toThrow(
      'the file of --web.config.file cannot be read (no such file)',
    );
  });
});
