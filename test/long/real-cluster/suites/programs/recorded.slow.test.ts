/** Real programs and three runs of the suite `live`. The truth is from the logs of the kernel and the kubelets. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { compareText } from '../../../../../src/base/foundation/text.ts';
import { replayLimitAlert } from '../../../../../src/show/alerts/replay-limits.ts';
import type { KillList } from '../../../../../src/show/answers/incidents/kills.ts';
import { createLimitScanner } from '../../../../../src/sources/outlook/limit-scan.ts';
import { readNearLimits } from '../../../../../src/sources/outlook/near-limits.ts';
import { clientFor } from '../../../../base/prometheus/settings.ts';
import { nodeOf, podOf, snapshotOf } from '../../../../rank/ranking/sample-snapshot.ts';
import { startSession } from '../../../../show/cli/session.ts';
import { plainScope } from '../../../../support/plain-scope.ts';
import { priorityFlag } from '../../observers.ts';
import { serveSeries } from '../live/answers.ts';
import { seriesIn } from '../live/recording.ts';

const folder = mkdtempSync(join(tmpdir(), 'evictrank-programs-'));
const at = (time: string) => `2026-12-26T23:${time}Z`;
const session = startSession({ nowMs: Date.parse('2026-12-27T08:44:00Z'), columns: 500 });

function unpack(name: string, into: string): void {
  mkdirSync(into, { recursive: true });
  execFileSync('tar', [
    '-C',
    into,
    '-xzf',
    fileURLToPath(new URL(`recorded/${name}.tar.gz`, import.meta.url)),
  ]);
}

type Server = Awaited<ReturnType<typeof serveSeries>>;
let programs: Server;
let live: Server;
let storms: Server;
let restarts: Server;
beforeAll(async () => {
  unpack('objects', folder);
  for (const name of ['programs', 'live', 'storms', 'restarts'])
    unpack(`${name}-series`, seriesIn(join(folder, name)));
  programs = await serveSeries(join(folder, 'programs'));
  storms = await serveSeries(join(folder, 'storms'));
  restarts = await serveSeries(join(folder, 'restarts'));
  live = await serveSeries(join(folder, 'live'));
});
afterAll(async () => {
  session.end();
  await Promise.all([programs?.stop(), live?.stop(), storms?.stop(), restarts?.stop()]);
  rmSync(folder, { recursive: true });
});

const text = async (time: string, words: string, { url } = programs) =>
  (await session.run(...words.split(' '), `--at=${at(time)}`, `--prometheus.url=${url}`, priorityFlag))
    .stdout;
const json = async (time: string, words: string, server = programs) =>
  JSON.parse(await text(time, `${words} -ojson`, server));
async function fromFiles(node: string, words: string): Promise<string> {
  const files = ['pods', 'nodes', 'summary'].map((kind) => `--${kind}=${join(folder, node, `${kind}.json`)}`);
  return (await session.run(...words.split(' '), ...files)).stdout;
}

describe('shared memory', () => {
  it.each([
    ['53:20', 'deploy/spool'],
    ['54:45', 'postgres-0'],
  ])('leaves a few MiB at %s, seconds before the kill of %s', async (time, pod) => {
    expect(await text(time, `pod -n shop ${pod} --verbose`)).toMatch(/ 9\d% +9\d% +[1-5]\.\dMi\n/);
  });

  it('is announced when it leaks, unlike page cache and a steady JVM', async () => {
    const range = { sinceMs: Date.parse(at('30:00')), nowMs: Date.parse(at('53:00')) };
    const alerts = await replayLimitAlert({ client: clientFor(programs.url), scope: plainScope }, range);
    expect(alerts.map(({ pod }) => pod.replace(/-\d.*/, '')).sort(compareText)).toEqual([
      'jvm-leak',
      'nodejs',
      'postgres',
      'spool',
    ]);
  });

  it('is followed with one query between two scans, with the same result', async () => {
    const pods = [podOf({ namespace: 'shop', name: 'postgres-0' })];
    const { nodes } = snapshotOf([nodeOf({ pods }), nodeOf({ name: 'other', pods: [] })]);
    const client = clientFor(programs.url);
    const question = (minute: number) => ({
      client,
      scope: plainScope,
      nodes,
      timeMs: Date.parse(at(`${minute}:00`)),
    });
    const scans = createLimitScanner();
    for (const minute of [48, 49, 50, 51]) await readNearLimits(question(minute), scans);
    const queries = [vi.spyOn(client, 'instant'), vi.spyOn(client, 'range')];
    const followed = [...(await readNearLimits(question(52), scans)).values()];
    expect(queries.map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
    expect(followed).toEqual([...(await readNearLimits(question(52))).values()]);
    // It was killed at 23:55:01.
    expect((followed[0]?.[0]?.secondsLeft ?? 0) / 60).toBeCloseTo(3.3, 0);
  });

  it('is known in a volume, and otherwise a range, in the summary of a kubelet', async () => {
    expect(await fromFiles('limits', 'pod -n shop deploy/spool')).toMatch(
      /AT RISK: it has 5.4Mi to 10.1Mi left/,
    );
    expect(await fromFiles('limits', 'pod shop/postgres-0 --verbose')).toMatch(
      / 1?\d(\.\d)?Mi–\d\d(\.\d)?Mi\n/,
    );
  });

  it('makes PostgreSQL a victim of the kernel', async () => {
    expect(await text('38:50', 'node kernel --verbose')).toContain('killed data/orders-0 or data/search-');
    expect(await fromFiles('kernel', 'node kernel --verbose')).toContain('or data/orders-0 first');
  });

  it('is freed by an eviction', async () => {
    expect(await fromFiles('evict', 'node evict --verbose')).toContain('kubectl delete pod -n web queue-');
  });
});

describe('kills', () => {
  it('have the cause in the log of the kernel, or both causes', async () => {
    const { kills } = (await json('58:00', 'evictions --kills')) as KillList;
    expect(
      [...new Set(kills.map(({ pod, cause }) => `${pod.replace(/-\d.*/, '')} ${cause}`))].sort(compareText),
    ).toEqual([
      'billing unknown',
      'jvm-leak limit',
      'orders node',
      'postgres limit',
      'redis limit',
      'search node',
      'small limit',
      'spool limit',
    ]);
  });

  it.each([
    ['56:50', 'small', '128Mi'],
    ['38:30', 'redis', '416Mi'],
  ])('lead to a higher limit in their first minute: %s, %s', async (time, name, limit) => {
    expect(await text(time, `review -n shop deployment/${name} --patch --raise-limits`)).toMatch(
      new RegExp(`limits:\\s+memory: ${limit}`),
    );
    const then = startSession({ nowMs: Date.parse(at(time)), columns: 500 });
    const { stdout } = await then.run(
      'pod',
      '-n',
      'shop',
      `deploy/${name}`,
      `--prometheus.url=${programs.url}`,
    );
    then.end();
    expect(stdout).toContain(`--limits=memory=${limit}`);
  });

  it('do not make a need of a limit that was never reached', async () => {
    expect(await text('45:05', 'review -n data')).toMatch(/search-7d8cf5cbf .* needs 352Mi,/);
  });
});

describe('evictions', () => {
  it('do not include a rejected pod that was pending for one scrape', async () => {
    const list = await text('49:00', 'evictions --node node1-5352', live);
    expect(list).not.toContain('index17166');
    expect(list).toContain('billing3381/api11408-6f986d4678-m6ppq');
  });

  it.each([
    [
      'store3779/web10668-tjwvt',
      'used at least 585 MiB',
      /^It used at least 585 MiB with a request of 32 MiB/,
    ],
    ['billing3381/api11408-6f986d4678-hpjbr', 'probably grew', /^Its rank is unknown/],
    ['billing3381/api11408-6f986d4678-m6ppq', 'probably grew', /^Its rank is unknown/],
  ])('are not explained by an old sample: %s', async (pod, cause, why) => {
    const answer = await json('49:00', `evictions ${pod}`, live);
    expect(answer.memory.cause).toContain(`Pod ${pod} ${cause}`);
    expect(answer.why).toMatch(why);
  });

  it.each([
    ['a large neighbor had just started', 'billing10435-nlffd'],
    ['it lived between two scrapes', 'feed34183-bcc8bcbdb-rksdm'],
    ['two signals are possible', 'mail11102-66c7df9c9c-k2b8f'],
  ])('are blamed on the pod that grew, although %s', async (_name, pod) => {
    const { stdout } = await session.run('evictions', pod, '-ojson', `--prometheus.url=${storms.url}`);
    expect(JSON.parse(stdout).memory.causingPod).toContain(pod);
  });

  it('are not blamed on a neighbor that grew less, and 90 seconds later', async () => {
    const source = ['--at=2027-01-04T17:08:29Z', `--prometheus.url=${restarts.url}`];
    const later = startSession({ nowMs: Date.parse('2027-01-05T00:00:00Z') });
    onTestFinished(later.end);
    const { stdout } = await later.run('evictions', 'shop3130/queue12848-0', '-ojson', ...source);
    expect(JSON.parse(stdout).memory.causingPod).toBe('shop3130/queue12848-0');
  });

  it('are not blamed on a warm-up that had ended', async () => {
    const { memory, remedies } = await json('58:00', 'evictions data/orders');
    expect(memory.cause).toMatch(/^System services used at least/);
    expect(remedies.join()).not.toContain('No growth');
  });
});
