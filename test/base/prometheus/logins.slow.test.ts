import { readFileSync, writeFileSync } from 'node:fs';
import { globalAgent } from 'node:https';
import { inspect } from 'node:util';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { clientFactory } from '../../../src/base/prometheus/http-client.ts';
import { deniedRemedy } from '../../../src/base/prometheus/logins/denied-remedy.ts';
import { missingBuild } from '../../support/build.ts';
import { startProcess } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { startProxy } from './forward-proxy.ts';
import { authority, lifetimeMs, type PlatformName, platforms, region, startPlatform } from './login-mocks.ts';
import { clientFor, failureOf, QUERY, temporaryFile } from './settings.ts';
import { type Answerer, sendJson, startWireServer } from './wire-server.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function settingsOf(flags: Record<string, string>, more: Record<string, string> = {}) {
  const own = Object.entries(flags).map(([flag, value]) => [`prometheus.${flag}`, value]);
  return loadConfig({
    flags: { 'prometheus.url': 'http://127.0.0.1', ...more, ...Object.fromEntries(own) },
    environment: {},
  });
}

async function connect(name: PlatformName, flags: Record<string, string> = {}) {
  const platform = await startPlatform(name);
  for (const variable of Object.keys(process.env)) {
    if (/^(AWS|AZURE|MSAL|GOOGLE|GCE|CLOUDSDK)_|^(APPDATA|K_SERVICE)$/i.test(variable))
      vi.stubEnv(variable, undefined);
  }
  for (const [variable, value] of Object.entries(platform.environment)) vi.stubEnv(variable, value);
  globalAgent.options.ca = authority.cert;
  onTestFinished(() => {
    globalAgent.options.ca = undefined;
  });
  const client = clientFor(platform.backend.url, settingsOf(flags, platform.flags));
  return { ...platform, client, ask: () => client.instant({ ...QUERY, query: `sum (a{b=~"ü+ *'&=~"})` }) };
}

const skip = (ms: number) => vi.setSystemTime(Date.now() + ms);

describe.each(Object.keys(platforms) as PlatformName[])('%s', (name) => {
  test('logs in once, and again with the rotated secret when the token has expired', async () => {
    const { ask, state, secretFile, file } = await connect(name);
    await Promise.all([ask(), ask(), ask()]);
    skip(lifetimeMs / 2);
    await ask();
    expect(state.issued).toBe(1);
    state.secret = 'S3cret-second';
    writeFileSync(secretFile, file(state.secret));
    skip(lifetimeMs);
    expect((await ask()).rows).toHaveLength(1);
    expect(state).toMatchObject({ issued: 2, denied: 0 });
  });

  test('replaces a revoked token, and then names the permission without more logins', async () => {
    const { ask, state } = await connect(name, { 'http-method': 'GET' });
    await ask();
    state.expiries.clear();
    await Promise.all([ask(), ask()]);
    state.isAllowed = false;
    const error = await failureOf(ask());
    expect(error.message).toContain('403 "denied: [redacted]"');
    expect(error.remedy).toMatch(platforms[name].denied);
    expect(state.issued).toBe(2);
  });

  test('reports why the login was refused, without the secret', async () => {
    const { ask, state, backend } = await connect(name);
    state.secret = 'another';
    const error = await failureOf(ask());
    expect(error.message).toMatch(/login failed: .*not trusted/);
    expect(inspect(error)).not.toContain('S3cret');
    expect(backend.requests).toEqual([]);
  });

  test('logs in through the proxy', async () => {
    const proxy = await startProxy(() => 403);
    const { ask, service } = await connect(name, { 'proxy-url': proxy.url });
    expect((await failureOf(ask())).remedy).toContain('that the login service can be reached');
    expect(proxy.seen[0]).toBe(`CONNECT 127.0.0.1:${service.port}`);
    expect(service.requests).toEqual([]);
  });
});

test('the clients of the service share one login', async () => {
  const { backend, flags, state } = await connect('OAuth 2.0');
  const clients = (['core', 'peaks', 'extra'] as const).map(
    clientFactory(settingsOf({ url: backend.url }, flags)),
  );
  for (const client of clients) onTestFinished(() => client.close());
  await Promise.all(clients.map((client) => client.instant(QUERY)));
  expect(state.issued).toBe(1);
});

test('renews early, and keeps a valid token while the login service fails', async () => {
  const warn = vi.spyOn(silentLogger, 'warn');
  const { ask, state } = await connect('OAuth 2.0');
  const { secret } = state;
  await ask();
  state.secret = 'another';
  skip(lifetimeMs - 120_000);
  await ask();
  await until(() => expect(warn).toHaveBeenCalledOnce());
  expect(inspect(warn.mock.calls)).not.toContain('S3cret');
  state.secret = secret;
  skip(60_000);
  await ask();
  await until(() => expect(state).toMatchObject({ issued: 2, denied: 0 }));
});

test('a signature for another region is denied', async () => {
  const { ask } = await connect('AWS with the role of a service account', { 'sigv4.region': 'us-east-1' });
  expect((await failureOf(ask())).remedy).toContain('--prometheus.sigv4.region');
});

test.each<[string, Answerer]>([
  ['no answer within 500 ms', () => undefined],
  ['not valid JSON', (response) => response.end('S3cret')],
  ['no valid access token', (response) => sendJson(response, null)],
  ['no valid access token', (response) => sendJson(response, { access_token: 'S3cret\nb' })],
  ['answered 307', (response) => response.writeHead(307, { location: '/other' }).end()],
  ['larger than', (response) => response.end('x'.repeat(2 << 20))],
])('reports a faulty login service: %s', async (text, answer) => {
  const { url, requests } = await startWireServer(answer);
  const { ask } = await connect('OAuth 2.0', {
    'oauth2.token-url': url,
    timeout: text.includes('500 ms') ? '1s' : '30s',
    header: 'X-Key: of-backend',
  });
  const error = await failureOf(ask());
  expect(error).toMatchObject({ kind: 'login_failed', message: expect.stringContaining(text) });
  expect(error.message).not.toContain('S3cret');
  expect(requests.map(({ headers }) => headers['x-key'])).toEqual([undefined]);
});

test('close() ends a login', async () => {
  const silent = await startWireServer(() => undefined);
  const { ask, client } = await connect('OAuth 2.0', { 'oauth2.token-url': silent.url });
  const failure = failureOf(ask());
  await until(() => expect(silent.requests).toHaveLength(1));
  client.close();
  expect((await failure).kind).toBe('canceled');
  await until(() => expect(silent.openConnections()).toBe(0));
});

test.each(['S3cret', 'null', '{}'])(
  'does not replace the Google credentials %s with the default ones',
  async (text) => {
    const { ask, state } = await connect('Google', { 'google-iam.credentials-file': temporaryFile(text) });
    expect((await failureOf(ask())).message).toMatch(/the Google login failed: (?!.*S3cret)/);
    expect(state.issued).toBe(0);
  },
);

test('the source of an impersonated Google account also uses the proxy', async () => {
  const proxy = await startProxy(() => 403);
  const file = temporaryFile('');
  const { ask, service } = await connect('Google', {
    'google-iam.credentials-file': file,
    'proxy-url': proxy.url,
  });
  const impersonated = {
    type: 'impersonated_service_account',
    endpoint: service.url,
    service_account_impersonation_url: `${service.url}/reader:generateAccessToken`,
    source_credentials: JSON.parse(readFileSync(process.env.GOOGLE_APPLICATION_CREDENTIALS ?? '', 'utf8')),
  };
  writeFileSync(file, JSON.stringify(impersonated));
  const warn = vi.spyOn(console, 'warn');
  expect((await failureOf(ask())).kind).toBe('login_failed');
  await until(() => expect(proxy.seen[0]).toBe(`CONNECT 127.0.0.1:${service.port}`));
  expect(service.requests).toEqual([]);
  expect(warn).not.toHaveBeenCalled();
});

test('names what a pod without Azure workload identity lacks', async () => {
  const { ask } = await connect('Azure');
  vi.stubEnv('AZURE_CLIENT_ID', undefined);
  expect((await failureOf(ask())).message).toContain('AZURE_CLIENT_ID is not set');
});

test.each<[Record<string, string>, string]>([
  [
    { 'sigv4.region': region, 'google-iam': 'true' },
    'sigv4.region and --prometheus.google-iam are different logins',
  ],
  [{ 'google-iam': 'true', 'bearer-token-file': 'f' }, 'bearer-token-file are different logins'],
  [{ 'azuread.workload-identity': 'true', header: 'authorization: a' }, 'header are different logins'],
  [{ 'sigv4.role-arn': 'a' }, 'needs --prometheus.sigv4.region'],
  [{ 'sigv4.region': 'Frankfurt' }, 'must be an AWS region'],
  [
    { 'oauth2.token-url': 'http://a', 'oauth2.client-id': 'a' },
    'needs --prometheus.oauth2.client-secret-file',
  ],
  [{ 'oauth2.endpoint-params': 'audience' }, 'must be NAME=VALUE'],
  [{ 'google-iam.credentials-file': 'f' }, 'needs --prometheus.google-iam=true'],
  [{ 'proxy-url': 'http://a:b@c' }, 'use --prometheus.proxy-credentials-file'],
  [{ 'proxy-url': 'socks5://a' }, 'must be an http or https URL'],
  [{ 'proxy-url': 'http://a', 'proxy-from-environment': 'true' }, 'not both'],
  [{ 'no-proxy': 'a' }, 'needs --prometheus.proxy-url'],
])('rejects the settings %j', (flags, problem) => {
  expect(() => settingsOf(flags)).toThrow(problem);
});

test.each<[Record<string, string>, string]>([
  [{ url: 'https://aps-workspaces.eu-west-1.amazonaws.com', 'bearer-token-file': 'f' }, 'sigv4.region'],
  [{ url: 'https://a.b.prometheus.monitor.azure.com' }, 'azuread.workload-identity'],
  [{ url: 'https://monitoring.googleapis.com' }, 'google-iam'],
  [{ 'bearer-token-file': 'f' }, 'has not expired'],
  [{ username: 'a', 'password-file': 'f' }, 'the password'],
  [{}, 'set a login'],
])('the remedy for a denied query fits %j', (flags, remedy) => {
  expect(deniedRemedy(settingsOf(flags))).toContain(remedy);
});

test.skipIf(missingBuild()).each<PlatformName>(['AWS with the role of a service account', 'Azure', 'Google'])(
  `the refresh thread of the built service logs in to %s through a proxy${missingBuild()}`,
  async (name) => {
    const proxy = await startProxy();
    const { flags, environment, state, service } = await startPlatform(name, (response) =>
      sendJson(response, { error: 'logged in' }, 422),
    );
    const all = {
      ...flags,
      'prometheus.proxy-url': proxy.url,
      'web.listen-address': '127.0.0.1:0',
      'log.level': 'debug',
    };
    const child = startProcess(
      ['serve', ...Object.entries(all).map(([flag, value]) => `--${flag}=${value}`)],
      environment,
    );
    const output = await child.outputWhen(/refresh failed.*\n/);
    expect(output).toContain('logged in');
    expect(output).not.toMatch(/S3cret|NodeVersionSupport|socket hang up/);
    expect(state).toMatchObject({ issued: 1, denied: 0 });
    expect(proxy.seen[0]).toBe(`CONNECT 127.0.0.1:${service.port}`);
  },
);
