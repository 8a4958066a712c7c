import { once } from 'node:events';
import { get } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { options } from '../../../src/base/config/options.ts';
import { kubectlFlags, repeatedSettings } from '../../../src/show/cli/options/repeated-flags.ts';
import { startSession } from '../../show/cli/session.ts';
import { runProcess } from '../../support/process.ts';
import { startTestService } from '../../support/service.ts';

const session = startSession();
afterAll(session.end);

const secret = 'made-up-secret-9f8e7d6c5b4a';
/** Stands for Prometheus, the proxy and the login services. No request gets that far. */
const server = createServer((socket) => socket.destroy());
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
const closed = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
const someFile = session.file('some', 'text');

/** What else each option needs before its file is read. */
const companions: Readonly<Record<string, readonly string[]>> = {
  'prometheus.password-file': ['username=reader'],
  'prometheus.cert-file': [`key-file=${someFile}`],
  'prometheus.key-file': [`cert-file=${someFile}`],
  'prometheus.proxy-credentials-file': [`proxy-url=${closed.replace('https', 'http')}`],
  'prometheus.oauth2.client-secret-file': [`oauth2.token-url=${closed}`, 'oauth2.client-id=id'],
  'prometheus.google-iam.credentials-file': ['google-iam=true'],
  'prometheus.azuread.workload-identity.token-file-path': [
    'azuread.workload-identity=true',
    'azuread.workload-identity.client-id=id',
    'azuread.workload-identity.tenant-id=id',
  ],
};
const fileFlags = Object.values(options)
  .filter(({ flag, value }) => value === 'FILE' && flag.startsWith('prometheus.'))
  .map(({ flag }) => flag);

it.each([...fileFlags, 'config.file'])('a secret in --%s is not shown, but the option is', async (flag) => {
  const others = (companions[flag] ?? []).map((one) => `--prometheus.${one}`);
  for (const command of ['pods', 'check']) {
    const words = [command, `--prometheus.url=${closed}`, `--${flag}=${secret}`, ...others];
    const { stdout, stderr } = await session.run(...words);
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain(`--${flag} cannot be read (no such file)`);
    expect(stdout + stderr).not.toContain(secret);
  }
});

it('a printed command repeats only the name of a file that exists', () => {
  const given = { 'prometheus.url': closed, 'prometheus.keyFile': secret, 'prometheus.certFile': someFile };
  expect(repeatedSettings(given).slice(1)).toEqual([
    `--prometheus.cert-file=${someFile}`,
    '--prometheus.key-file=FILE',
  ]);
});

it('kubectl, whose errors are shown, gets no secret in place of its kubeconfig', () => {
  const given = (kubeconfig: string) => ({ 'prometheus.url': closed, kubeconfig });
  expect(kubectlFlags(given(secret))).toEqual(['--kubeconfig=MISSING-FILE']);
  expect(kubectlFlags(given(someFile))).toEqual([`--kubeconfig=${someFile}`]);
});

it.each<[string, readonly string[], Readonly<Record<string, string>>]>([
  ['--web.config.file', ['serve', `--prometheus.url=${closed}`, `--web.config.file=${secret}`], {}],
  [
    'bearer_token_files',
    ['serve', `--prometheus.url=${closed}`],
    { EVICTRANK_WEB_CONFIG_FILE: session.file('web.yaml', `bearer_token_files: [${secret}]`) },
  ],
  [
    'GOOGLE_APPLICATION_CREDENTIALS',
    ['pods', `--prometheus.url=${closed}`, '--prometheus.google-iam=true'],
    { GOOGLE_APPLICATION_CREDENTIALS: secret, METADATA_SERVER_DETECTION: 'none' },
  ],
])('a secret in %s is not shown', async (_where, words, environment) => {
  const { output } = await runProcess(words, environment);
  expect(output).toMatch(/no such file|does not exist/);
  expect(output).not.toContain(secret);
});

it('the default service shows no such secret, and refuses an unknown host name', async () => {
  const environment = { EVICTRANK_PROMETHEUS_BEARER_TOKEN_FILE: secret };
  const service = await startTestService(closed, { environment, until: '/-/healthy' });
  onTestFinished(service.stop);
  await expect.poll(async () => (await service.get('/api/v1/status')).body).toContain('cannot be read');
  const answers = await Promise.all(
    ['/api/v1/status', '/-/ready', '/api/v1/pods'].map((path) => service.get(path)),
  );
  expect([...answers.map(({ body }) => body), service.output()].join()).not.toContain(secret);

  const status = await new Promise((resolve) =>
    get(`${service.url}/api/v1/status`, { headers: { host: 'other.example' }, agent: false }, (answer) =>
      resolve(answer.resume().statusCode),
    ),
  );
  expect(status).toBe(403);
});
