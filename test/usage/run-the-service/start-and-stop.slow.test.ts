import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { getPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { findFreePort } from '../../../demo/loopback.ts';
import { stages, startUntil } from '../../show/service/stages.ts';
import { hasProc } from '../../support/proc.ts';
import { startProcess } from '../../support/process.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { smallCluster } from '../../support/wire-cluster.ts';

const main = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));

function run(...args: string[]) {
  // Without settings that the shell may have, such as those that the demo prints.
  const env = { PATH: process.env.PATH };
  return spawnSync(process.execPath, [main, ...args], { encoding: 'utf8', timeout: 120_000, env });
}

describe('the service as a process', () => {
  it('lists all invalid settings at once and exits with 2, without starting anything', () => {
    const { status, stderr, stdout } = run('serve', '--refresh.interval=1', '--review.margin=x');
    expect(status).toBe(2);
    expect(stdout).toBe('');
    expect(stderr).toMatch(/--prometheus.url is missing.*=http:\/\/localhost:9090.*npm run demo/s);
    expect(stderr).toContain('--refresh.interval must be');
    expect(stderr).toContain('--review.margin must be');
  });

  it('reports an address in use and exits with 1', async () => {
    const taken = createServer();
    await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve));
    const { port } = taken.address() as { port: number };
    const { status, stderr } = run(
      'serve',
      '--prometheus.url=http://127.0.0.1:9',
      `--web.listen-address=127.0.0.1:${port}`,
    );
    taken.close();
    expect(status).toBe(1);
    expect(stderr).toContain(`cannot listen on 127.0.0.1:${port} (EADDRINUSE)`);
  });

  it('logs one line for an unreachable Prometheus', async () => {
    const url = `http://127.0.0.1:${await findFreePort()}`;
    const service = startProcess(['serve', `--prometheus.url=${url}`, '--web.listen-address=127.0.0.1:0']);
    await service.outputWhen(/refresh failed/);
    await service.stop();
    expect(service.output().match(/"level":"(warn|error)".*/g)).toEqual([
      expect.stringMatching(/nothing listens at http.*kubectl port-forward/),
    ]);
  });

  it('gives scrapes priority over the refresh', async ({ skip }) => {
    skip(!hasProc, '/proc is missing');
    const backend = await startWireBackend(smallCluster());
    const args = ['serve', `--prometheus.url=${backend.url}`, '--web.listen-address=127.0.0.1:0'];
    const { pid, outputWhen } = startProcess(args);
    await outputWhen(/"msg":"refreshed"/);
    const threads = readdirSync(`/proc/${pid}/task`).map(Number);
    // A lower number goes first.
    const others = threads.filter((thread) => thread !== pid).map((thread) => getPriority(thread));
    expect(Math.min(...others)).toBeGreaterThan(getPriority(pid));
  });

  it.each(stages)('exits with 0 after SIGTERM while it %s', async (_name, morePods, moment) => {
    const service = await startUntil(moment, morePods);
    await service.stop();
    expect(await service.ended).toBe(0);
    expect(service.output()).toContain('"msg":"stopping"');
    expect(service.output()).not.toMatch(/"level":"(warn|error|fatal)"(?!.*"problem":"input_empty")/);
  });
});
