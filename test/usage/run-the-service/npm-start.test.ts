import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { startWireBackend } from '../../support/wire-backend.ts';

it.each([
  ['SIGTERM to npm', 'SIGTERM', 1],
  ['Ctrl-C, which reaches both npm and the service,', 'SIGINT', -1],
] as const)('%s stops npm start with exit code 0', async (_name, signal, sign) => {
  const backend = await startWireBackend(() => undefined);
  const npm = spawn(
    'npm',
    ['start', '--', `--prometheus.url=${backend.url}`, '--web.listen-address=127.0.0.1:0'],
    {
      cwd: fileURLToPath(new URL('../../..', import.meta.url)),
      env: { PATH: process.env.PATH, npm_config_update_notifier: 'false' },
      detached: true,
    },
  );
  const { pid } = npm;
  if (pid === undefined) throw new Error('npm did not start');
  let output = '';
  for (const stream of [npm.stdout, npm.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  // The output closes when the service has ended too.
  const closed = once(npm, 'close');
  onTestFinished(() => void (npm.stdout.closed || process.kill(-pid, 'SIGKILL')));
  await expect.poll(() => output).toContain('"msg":"listening"');
  process.kill(sign * pid, signal);
  expect(await closed).toEqual([0, null]);
  expect(output).toContain('"msg":"stopping"');
});
