import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { program } from '../../../demo/service.ts';
import { clusterFiles } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const files = clusterFiles(session, [{ namespace: 'shop', name: 'web-0', stats: {} }]);
const interrupt = session.file(
  'interrupt.cjs',
  `require('node:fs/promises').rename = () => new Promise((done) => {
    process.kill(process.pid, 'SIGINT');
    setTimeout(done, 60_000);
  });
  require('node:module').syncBuiltinESMExports();`,
);

it.each([
  ['runs out of room', 'ulimit -f 1;', [], 1],
  ['is interrupted', '', [`--require=${interrupt}`], 130],
])('a snapshot that %s keeps the old file, and leaves no other', (_how, limit, nodeFlags, status) => {
  const target = session.file('cluster.json', 'the old snapshot');
  const before = readdirSync(dirname(target));
  const words = [process.execPath, ...nodeFlags, program, 'snapshot', target, ...files];
  const result = spawnSync('sh', ['-c', `${limit} exec "$@"`, 'sh', ...words], { encoding: 'utf8' });
  expect(result.status, result.stderr).toBe(status);
  expect(readFileSync(target, 'utf8')).toBe('the old snapshot');
  expect(readdirSync(dirname(target))).toEqual(before);
});
