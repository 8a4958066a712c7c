import { afterAll, expect, it } from 'vitest';
import { chooseSource } from '../../../src/show/cli/reading/choose-source.ts';
import { startSession } from './session.ts';

const session = startSession();
afterAll(() => session.end());

const token = session.file('token', 'made-up');
const login = { 'prometheus.bearerTokenFile': token };
const variable = { EVICTRANK_PROMETHEUS_BEARER_TOKEN_FILE: token };
const url = 'http://127.0.0.1:1';
const file = session.file('settings.yaml', { 'prometheus.bearer-token-file': token });

it.each([
  ['the running cluster', true, login, {}],
  ['a Service', true, { ...login, 'prometheus.service': 'auto' }, {}],
  ['a snapshot', true, { ...login, snapshot: 'x' }, {}],
  ['a URL that --context overrides', true, { ...login, context: 'x' }, { EVICTRANK_PROMETHEUS_URL: url }],
  ['only a variable', true, {}, variable],
  ['only a settings file', true, { 'config.file': file }, {}],
  ['a URL', false, { ...login, 'prometheus.url': url }, {}],
  ['a URL in the environment', false, login, { EVICTRANK_PROMETHEUS_URL: url }],
  [
    'variables that --context overrides',
    false,
    { context: 'x' },
    { ...variable, EVICTRANK_PROMETHEUS_URL: url },
  ],
])('warns of an unused login with %s: %s', (_name, isWarned, given, environment) => {
  const notes: string[] = [];
  const withTimeout = { ...given, 'prometheus.timeout': '5s', priorityClasses: [] };
  chooseSource(withTimeout, { terminal: { environment }, note: (text) => void notes.push(text) });
  expect(notes).toEqual(
    isWarned ? ['ignoring --prometheus.bearer-token-file: only used with --prometheus.url'] : [],
  );
});

it('gives the same answer, and prints no value', async () => {
  const words = ['nodes', '--pods=docs/example/pods.json', '--summary=docs/example/node-7.json'];
  const plain = await session.run(...words);
  expect(await session.run(...words, '--prometheus.header=X-Key: made-up')).toEqual({
    status: 0,
    stdout: plain.stdout,
    stderr: `evictrank: ignoring --prometheus.header: only used with --prometheus.url\n${plain.stderr}`,
  });
});

it.each([
  ['review.exception:\n\t- workload: shop/api\n', 'line 2'],
  ['review.exceptions: []\n', 'unknown setting "review.exceptions"'],
  ['review.exception: [\n', 'not valid YAML'],
])('refuses the settings file %j with a snapshot', async (text, problem) => {
  const { status, stderr } = await session.run(
    'review',
    '--snapshot=x',
    '--config.file',
    session.file('broken.yaml', text),
  );
  expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining(problem) });
});
