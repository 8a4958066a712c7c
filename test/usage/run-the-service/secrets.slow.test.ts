import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { hashSync } from 'bcryptjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findFreePort } from '../../../demo/loopback.ts';
import { createAuthority, issueCertificate } from '../../base/prometheus/certificates.ts';
import { folderWith } from '../../show/service/api/access/web-config-files.ts';
import { hasProc } from '../../support/proc.ts';
import { runProcess, startProcess } from '../../support/process.ts';
import { smallCluster } from '../../support/wire-cluster.ts';

const token = 'Tok3n-of-the-backend+/with~signs==';
const password = 'Passw0rd "quoted" \\ of the backend';
const headerSecret = 'H3ader:value;with,signs&more';
const urlSecret = 'Key1nTheUrlOfTheBackend';
const webPassword = 'WebPassw0rdOfAlice';
const webToken = 'WebTok3nOfTheScraper';
const webHash = hashSync(webPassword, 4);

const authority = await createAuthority('test authority');
const server = await issueCertificate('127.0.0.1', authority);
const client = await issueCertificate('service', authority);

const files = {
  token: `${token}\n`,
  password: `${password}\n`,
  'ca.crt': authority.cert,
  'client.crt': client.cert,
  'client.key': client.private,
  webtoken: webToken,
  'web.yaml': `basic_auth_users: { alice: "${webHash}" }\nbearer_token_files: [webtoken]\n`,
  'settings.yaml': `prometheus.header:\n  - "X-Key: ${headerSecret}"\n  - 'X-Other: harmless'\n`,
};

interface Case {
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly query?: string;
  /** Secrets as sent to the backend. They must not appear anywhere. */
  readonly sent: readonly string[];
}

/** Ways to pass secrets. */
const cases = (at: (name: string) => string): Readonly<Record<string, Case>> => ({
  'a token file, headers in the settings file and a key in the URL': {
    flags: [`--prometheus.bearer-token-file=${at('token')}`],
    environment: { EVICTRANK_CONFIG_FILE: at('settings.yaml') },
    query: `?key=${urlSecret}`,
    sent: [token, headerSecret, urlSecret],
  },
  'a password file and headers in the environment': {
    flags: ['--prometheus.username=reader', `--prometheus.password-file=${at('password')}`],
    environment: { EVICTRANK_PROMETHEUS_HEADER: `X-Key: ${headerSecret}\nX-Second: ${token}` },
    sent: [Buffer.from(`reader:${password}`).toString('base64'), headerSecret, token],
  },
});

/** Escaped forms of a secret. */
function formsOf(secret: string): string[] {
  return [
    secret,
    encodeURIComponent(secret),
    Buffer.from(secret).toString('base64').replaceAll('=', ''),
    JSON.stringify(secret).slice(1, -1),
    ...(secret.match(/[A-Za-z0-9]{8,}/g) ?? []),
  ];
}

type Mode = 'warn' | 'fail' | 'page' | 'redirect';

/** A backend that repeats the whole request, as proxies do in error messages. */
async function startEcho() {
  let mode: Mode = 'warn';
  const heard = new Set<string>();
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    // A warning with the word "store" means that the answer is partial.
    const echo = `${request.url} ${JSON.stringify({ ...request.headers, 'cache-control': undefined })}`;
    for (const value of [request.url, ...Object.values(request.headers)]) heard.add(String(value));
    if (mode === 'warn') {
      const end = response.end.bind(response);
      response.end = ((body: string) =>
        end(JSON.stringify({ ...JSON.parse(body), warnings: [echo] }))) as never;
      smallCluster()(request, response);
      return;
    }
    request.resume();
    const failure = JSON.stringify({ status: 'error', errorType: 'execution', error: `denied: ${echo}` });
    if (mode === 'fail') response.writeHead(422).end(failure);
    else if (mode === 'page') response.writeHead(502).end(`<html>${echo}</html>`);
    else response.writeHead(302, { Location: `https://127.0.0.1:9/${encodeURIComponent(echo)}` }).end();
  };
  const tls = { key: server.private, cert: server.cert, ca: authority.cert };
  const backend = createServer({ ...tls, requestCert: true, rejectUnauthorized: true }, answer);
  await new Promise<void>((resolve) => backend.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    backend.closeAllConnections();
    backend.close();
  });
  return {
    url: `https://127.0.0.1:${(backend.address() as AddressInfo).port}/base/`,
    heard,
    become: (next: Mode) => {
      mode = next;
    },
  };
}

const paths =
  '/ /metrics /-/healthy /-/ready /openapi.json /api/v1/status /api/v1/nodes /api/v1/nodes/n1 /api/v1/pods /api/v1/pods/a/x /api/v1/workloads?format=csv /api/v1/nodes/gone /api/v1/pods?unknown=1';

/** Everything the service answers, headers included. */
async function everything(url: string): Promise<string> {
  const wrong = `Basic ${Buffer.from('alice:WrongPassw0rd').toString('base64')}`;
  const asked = [...paths.split(' ').map((path) => [path, `Bearer ${webToken}`]), ['/metrics', wrong]];
  const answers = asked.map(async ([path, authorization = '']) => {
    const response = await fetch(`${url}${path}`, { headers: { authorization } });
    return `${path} ${JSON.stringify([...response.headers])} ${await response.text()}`;
  });
  return (await Promise.all(answers)).join('\n');
}

/** All output of a service and of commands, for every answer of the backend. */
async function seenWith({ flags, environment, query = '', sent }: Case, at: (name: string) => string) {
  const echo = await startEcho();
  const settings = [
    `--prometheus.ca-file=${at('ca.crt')}`,
    `--prometheus.cert-file=${at('client.crt')}`,
    `--prometheus.key-file=${at('client.key')}`,
    '--window.duration=1h',
    ...flags,
  ];
  const surroundings = { ...environment, EVICTRANK_PROMETHEUS_URL: `${echo.url}${query}` };
  const port = await findFreePort();
  const url = `http://127.0.0.1:${port}`;
  const own = ['--log.level=debug', '--refresh.interval=5s', '--prometheus.timeout=2s'];
  const web = [`--web.listen-address=127.0.0.1:${port}`, `--web.config.file=${at('web.yaml')}`];
  const service = startProcess(['serve', ...settings, ...own, ...web], surroundings);
  await service.outputWhen(/"msg":"refreshed"/);
  const commandLine = hasProc
    ? readFileSync(`/proc/${service.pid}/cmdline`, 'utf8')
    : execFileSync('ps', ['-ww', '-o', 'args=', '-p', `${service.pid}`], { encoding: 'utf8' });
  const seen = [commandLine, await everything(url)];
  // The backend received and repeated the secrets, so they must be replaced in the output.
  for (const secret of sent) expect([...echo.heard].join('\n')).toContain(secret);
  expect(seen.join('\n')).toContain('[redacted]');
  for (const mode of ['fail', 'page', 'redirect'] as const) {
    const before = service.output().length;
    echo.become(mode);
    await service.outputWhen(new RegExp(`^[\\s\\S]{${before},}"msg":"refresh failed"`));
    seen.push(await everything(url));
  }
  for (const [mode, ...command] of [
    ['fail', 'check'],
    ['fail', 'pod', 'a/x'],
    ['warn', 'check'],
    ['warn', 'snapshot', '-'],
  ] as const) {
    echo.become(mode);
    seen.push((await runProcess([...command, ...settings], surroundings)).output);
  }
  await service.stop();
  return [...seen, service.output()].join('\n');
}

it('secrets never appear in any output', async () => {
  const folder = folderWith(files);
  const at = (name: string): string => join(folder, name);
  const keys = [client.private.split('\n')[1] ?? '', server.private.split('\n')[1] ?? ''];
  const secrets = [password, webPassword, webToken, webHash, 'WrongPassw0rd', ...keys];
  // Concurrently, because they mostly wait.
  const check = async ([name, given]: [string, Case]): Promise<void> => {
    const seen = await seenWith(given, at);
    for (const secret of [...given.sent, ...secrets]) {
      expect(secret.length).toBeGreaterThan(10);
      for (const form of formsOf(secret)) expect(seen, name).not.toContain(form);
    }
  };
  await Promise.all(Object.entries(cases(at)).map(check));
});

describe('an invalid setting', () => {
  it.each([
    ['a password in the URL', ['--prometheus.url=http://reader:Passw0rdInUrl@host:9090'], ''],
    ['a header without a colon', ['--prometheus.url=http://x'], 'Passw0rdInHeader'],
    ['a header with a control character', ['--prometheus.url=http://x'], 'X: Passw0rd\u0001'],
    [
      'two ways to authenticate',
      ['--prometheus.url=http://x', '--prometheus.username=u', '--prometheus.password-file=/p'],
      'Authorization: Passw0rd',
    ],
  ])('%s is reported without the secret', async (_name, flags, header) => {
    const environment = header === '' ? {} : { EVICTRANK_PROMETHEUS_HEADER: header };
    const { status, output } = await runProcess(['serve', ...flags], environment);
    expect(status).toBe(2);
    expect(output).not.toContain('Passw0rd');
  });

  it.each([
    ['is not YAML', 'prometheus.header: ["X-Key: Passw0rd\n', 'is not valid YAML: line 2'],
    [
      'begins with text that YAML warns about',
      '%Passw0rd\n---\nprometheus.url: x\n',
      'must be an http or https URL',
    ],
    ['has a tag that YAML warns about', 'prometheus.url: !Passw0rd x\n', 'must be an http or https URL'],
  ])('a settings file that %s is reported without its text', async (_name, text, message) => {
    const file = join(folderWith({}), 'damaged.yaml');
    writeFileSync(file, text);
    const { status, output } = await runProcess(['serve', `--config.file=${file}`]);
    expect(status).toBe(2);
    expect(output).toContain(message);
    expect(output).not.toContain('Passw0rd');
  });
});
