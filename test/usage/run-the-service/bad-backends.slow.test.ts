import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startQuickService } from '../../show/service/quick-service.ts';
import { hasProc } from '../../support/proc.ts';
import { startTestService } from '../../support/service.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { json, smallCluster, vector } from '../../support/wire-cluster.ts';

const hasEnded = ({ lastRefresh }: { lastRefresh: { outcome: string | null } }): boolean =>
  lastRefresh.outcome !== null;

const beginning = '{"status":"success","data":{"resultType":"vector","result":[';
const row = '{"metric":{"namespace":"a","pod":"x"},"value":[1,"1"]},';

/** More than a gibibyte, compressed to a few mebibytes: a gzip file may have several members. */
const packedRows = Buffer.concat([
  gzipSync(beginning),
  ...Array<Buffer>(64).fill(gzipSync(row.repeat(2 ** 24 / row.length))),
]);
const bomb: RequestListener = (_request, response) =>
  response.writeHead(200, { 'Content-Encoding': 'gzip' }).end(packedRows);

const endlessRow: RequestListener = (_request, response) => {
  response.write(`${beginning}{"metric":{"pod":"`);
  const write = (): void => {
    if (!response.destroyed) response.write('x'.repeat(10_000), () => setImmediate(write));
  };
  write();
};

/** Peak resident memory of the process. Without /proc, only the current value is known. */
function peakMebibytes(pid: number): number {
  if (!hasProc) return Number(execFileSync('ps', ['-o', 'rss=', '-p', `${pid}`])) / 1024;
  const [, kibibytes] = /^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return Number(kibibytes) / 1024;
}

describe('the service with a faulty backend', () => {
  it.each<[string, RequestListener, RegExp]>([
    [
      'answers HTML',
      (_request, response) => response.setHeader('Content-Type', 'text/html').end('<html>login</html>'),
      /query \w+ .*not from a query API/,
    ],
    [
      'cuts off its answer',
      (_request, response) =>
        response
          .setHeader('Content-Type', 'application/json')
          .end('{"status":"success","data":{"resultType":"vec'),
      /query \w+ .*the answer is cut off/,
    ],
    [
      'closes the connection during its answer',
      (_request, response) => {
        response.writeHead(200, { 'Content-Length': 5_000 });
        response.write('{"status":"success","data":{"resultType":"vec', () => response.destroy());
      },
      /query \w+ .*(aborted|ECONNRESET|PREMATURE)/,
    ],
    ['answers 500', (_request, response) => response.writeHead(500).end('boom'), /query \w+ .*500/],
    [
      'answers 422',
      (_request, response) =>
        response
          .writeHead(422, { 'Content-Type': 'application/json' })
          .end('{"status":"error","errorType":"execution","error":"too many samples"}'),
      /query \w+ .*422 "too many samples"/,
    ],
    ['answers 429', (_request, response) => response.writeHead(429).end('later'), /query \w+ .*429/],
    [
      'answers 503 with a Retry-After beyond the timeout',
      (_request, response) => response.writeHead(503, { 'Retry-After': '3600' }).end('later'),
      /query \w+ .*503/,
    ],
    ['is too slow', () => undefined, /query \w+ .*no complete answer within 1000 ms/],
    ['has no pods', json(vector([])), /has no current Kubernetes metrics/],
    [
      'has NaN as usage',
      smallCluster(undefined, { usage: 'NaN' }),
      /query pod_usage .*"pod":"x".* is NaN \(find the exporter/,
    ],
  ])('that %s reports the failed query, exports source_up 0 and no ranks', async (name, listener, error) => {
    const backend = await startWireBackend(listener);
    const flags =
      { 'is too slow': ['--prometheus.timeout=1s'], 'answers 429': ['--prometheus.timeout=3s'] }[name] ?? [];
    const service = await startQuickService(backend.url, flags, hasEnded);
    const status = await service.statusWhen(hasEnded);
    expect(status).toMatchObject({ ready: false, lastRefresh: { outcome: 'failed' }, data: null });
    expect(status.lastRefresh.error).toMatch(error);
    const { body } = await service.get('/metrics');
    expect(body).toContain('evictrank_source_up 0');
    expect(body).not.toContain('evictrank_pod_eviction_risk_rank{');
    expect((await service.get('/-/ready')).status).toBe(503);
    expect((await service.get('/api/v1/nodes')).status).toBe(503);
    expect((await service.get('/-/healthy')).status).toBe(200);
  });

  it('keeps serving the last good data, marks it stale in time, and recovers', async () => {
    const backend = await startWireBackend(smallCluster());
    const service = await startQuickService(backend.url);
    const good = await service.statusWhen(({ ready }) => ready);
    backend.become((_request, response) => response.writeHead(503).end());
    const failed = await service.statusWhen(({ lastRefresh }) => lastRefresh.outcome === 'failed');
    expect(failed.data?.pods).toBe(good.data?.pods);
    const { body } = await service.get('/metrics');
    expect(body).toContain('evictrank_source_up 0');
    expect(body).toMatch(/evictrank_pod_eviction_risk_rank\{.*pod="x".*basis="now"\} 1/);
    await service.statusWhen(({ stale }) => stale);
    // It stays in its Service, so that the page can say what is wrong.
    expect((await service.get('/-/ready')).status).toBe(200);
    backend.become(smallCluster());
    await service.statusWhen(({ stale }) => !stale);
    expect((await service.get('/metrics')).body).toContain('evictrank_source_up 1');
  });

  it('does not run out of memory because of endless answers, and recovers', async () => {
    const backend = await startWireBackend(smallCluster());
    const service = await startTestService(backend.url, {
      flags: ['--refresh.interval=5s', '--prometheus.timeout=1m', '--prometheus.max-body-bytes=16777216'],
    });
    onTestFinished(() => service.stop());
    // The first snapshot is replaced as soon as the history has been read.
    const good = await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    for (const [name, endless] of Object.entries({ bomb, endlessRow })) {
      const before = (await service.statusWhen(() => true)).lastRefresh.finishedAt;
      backend.become(endless);
      const { lastRefresh, data } = await service.statusWhen(
        (status) => status.lastRefresh.outcome === 'failed' && status.lastRefresh.finishedAt !== before,
      );
      expect(lastRefresh.error, name).toMatch(
        /query \w+ .*(larger than 16777216 bytes|more than 4194304 characters)/,
      );
      expect(data?.evaluatedAt, name).toBe(good.data?.evaluatedAt);
      expect((await service.get('/metrics')).body).toContain('evictrank_source_up 0');
    }
    expect(peakMebibytes(service.pid)).toBeLessThan(600);
    backend.become(smallCluster());
    await service.statusWhen(({ lastRefresh }) => lastRefresh.outcome === 'ok');
    expect((await service.get('/metrics')).body).toContain('evictrank_source_up 1');
  });

  it('omits a series without a required label, and reports it', async () => {
    const unnamed = smallCluster(({ pod, ...rest }) =>
      pod === 'y' ? rest : { ...rest, ...(pod === undefined ? {} : { pod }) },
    );
    const backend = await startWireBackend(unnamed);
    const service = await startQuickService(backend.url);
    const { data } = await service.statusWhen(({ ready }) => ready);
    expect(data?.pods).toBe(1);
    expect(data?.problems).toContainEqual(
      expect.objectContaining({
        kind: 'label_missing',
        subject: 'pods',
        remedy: expect.stringContaining('--labels.'),
      }),
    );
  });
});
