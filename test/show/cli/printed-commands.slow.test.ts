import { execFileSync } from 'node:child_process';
import { dirname } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { requireTool } from '../../../demo/tools.ts';
import { cordon } from '../../../src/explain/advice/remedies/commands.ts';
import { shellWord } from '../../../src/explain/commands/spelling.ts';
import { workloadPatch } from '../../../src/explain/sizing/workload-patch.ts';
import { printedFlags } from '../../../src/show/cli/options/command-target.ts';
import { repeatedSettings } from '../../../src/show/cli/options/repeated-flags.ts';
import { patchFile } from '../../../src/show/report/patch-file.ts';
import type { Source } from '../../../src/sources/source.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { answerRecorded, startRecordedApi } from './recorded-api.ts';
import { startSession } from './session.ts';

const session = startSession({
  environment: { PATH: `${dirname(requireTool('kubectl'))}:${process.env.PATH}` },
});
afterAll(session.end);

test('a cordon and its uncordon are for the context that was read', async () => {
  const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
    if (!request.path?.includes('/configz')) return answerRecorded(response, request, count);
    return sendJson(response, { kubeletconfig: { evictionHard: { 'memory.available': '700Mi' } } });
  });
  const flags = [`--kubeconfig=${kubeconfig}`, '--context=recorded'];
  const { stdout } = await session.run(
    'node',
    'mixed',

    ...flags,
  );
  expect(stdout).toContain(` kubectl cordon mixed ${flags.join(' ')}\n`);
  expect(stdout).toContain(` kubectl uncordon mixed ${flags.join(' ')}\n`);
});

test('a snapshot does not store the options of kubectl', async () => {
  const { kubeconfig } = await startRecordedApi(session);
  const { stdout } = await session.run('snapshot', '-', '--kubeconfig', kubeconfig);
  expect(stdout).toContain('log-shipper');
  expect(stdout).not.toContain(kubeconfig);
});

test('commands repeat no token or password', () => {
  const flags: readonly string[] = [
    '--as=a@example.com',
    '--server=https://me:p@ss@127.0.0.1:6443',
    '--token=secret',
  ];
  expect(printedFlags({ kind: 'live', flags } as Source)).toEqual([
    '--as=a@example.com',
    '--server=https://127.0.0.1:6443',
  ]);
});

const unprintable = /(?!\n)[\p{C}\p{Zl}]/u;

describe.each([
  ['a newline', 'a\n---\nkind: Secret\n'],
  ['a carriage return', "a\rb'\\"],
  ['escape sequences', 'a\u001b[2J\u009b1\u007f'],
  ['Unicode line breaks', 'a\u0085b: c\u2028d: e\u202e'],
  ['shell syntax', 'it\'s $(echo a) "b" *'],
  ['a boolean of YAML 1.1', 'No'],
])('a name with %s', (_what, name) => {
  test('stays one word on one line in a shell', () => {
    expect(shellWord(name)).not.toMatch(/\p{C}/u);
    expect(execFileSync('bash', ['-c', `printf '[%s]' ${shellWord(name)}`]).toString()).toBe(`[${name}]`);
  });

  test('gets no command that changes the cluster', () => {
    expect(cordon({ cluster: undefined, name }, {})).toEqual([]);
  });

  test('stays text in a patch', () => {
    const workload = { cluster: undefined, kind: 'Deployment', namespace: name, name };
    const patch = workloadPatch(workload, { priorityClassName: name });
    const text = patchFile([name], [{ notes: [name], patch }]);
    expect(text).not.toMatch(unprintable);
    expect(parseAllDocuments(text, { version: '1.1' }).map((one) => one.toJS())).toEqual([patch]);
  });
});

test.each(['https://me:p@ss/word@example.org/prom', 'https://example.org/prom?token=secret'])(
  'repeats the URL %s without its secret',
  (url) => {
    expect(repeatedSettings({ 'prometheus.url': url })).toEqual([
      '--prometheus.url=https://example.org/prom',
    ]);
  },
);
