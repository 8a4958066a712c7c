import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { missingBuild } from '../../support/build.ts';
import { startProcess } from '../../support/process.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { smallCluster } from '../../support/wire-cluster.ts';

/** `reply` is everything received until the server closes the connection. */
function send(port: number, head: string) {
  const socket = connect(port, '127.0.0.1');
  const chunks: unknown[] = [];
  socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => undefined);
  socket.write(`${head}\r\nHost: localhost\r\n\r\n`);
  return { socket, reply: new Promise((resolve) => socket.on('close', () => resolve(chunks.join('')))) };
}

it.skipIf(missingBuild() !== '')(
  `applies the tenant, log format, web limits and window file${missingBuild()}`,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-settings-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const tenants = new Set<unknown>();
    const cluster = smallCluster();
    const { url } = await startWireBackend((request, response) => {
      tenants.add(request.headers['x-scope-orgid']);
      cluster(request, response);
    });
    const file = join(folder, 'window');
    const start = () =>
      startProcess(
        [
          'serve',
          `--prometheus.url=${url}`,
          '--prometheus.dialect=mimir',
          '--web.listen-address=127.0.0.1:0',
          '--web.max-connections=1',
          '--web.response-timeout=3s',
          `--window.file=${file}`,
        ],
        { EVICTRANK_PROMETHEUS_TENANT: 'team-a', EVICTRANK_LOG_FORMAT: 'logfmt', EVICTRANK_COLOR: 'red' },
      );
    const service = start();
    const log = await service.outputWhen(/msg=refreshed/);
    expect([...tenants]).toEqual(['team-a']);
    expect(log).toMatch(/^level=warn time=\S+ msg="EVICTRANK_COLOR is not a setting/m);

    const port = Number(/url=\S+:(\d+)/.exec(log)?.[1]);
    // The body never arrives. Node's own timeout would send 408.
    const unfinished =
      'POST /api/v1/simulations HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 9\r\nExpect: 100-continue';
    const held = send(port, unfinished);
    await once(held.socket, 'data');
    expect(await send(port, unfinished).reply).toBe('');
    expect(await held.reply).toBe('HTTP/1.1 100 Continue\r\n\r\n');

    rmSync(file, { force: true });
    process.kill(service.pid, 'SIGTERM');
    expect(await service.ended).toBe(0);
    expect(existsSync(file), service.output()).toBe(true);
    // A refresh waits only a second for the file.
    expect(await start().outputWhen(/msg="window loaded"|peakCoverageRatio=1/)).toContain(
      'msg="window loaded"',
    );
  },
);
