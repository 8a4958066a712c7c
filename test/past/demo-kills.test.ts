import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { weekMs } from '../../demo/cluster/units.ts';
import type { KillList } from '../../src/answers/kills.ts';
import { startSession } from '../cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { remembering } from '../support/remembering-proxy.ts';

const whole = buildDemoCluster({ nowMs: fixedMoment() });
const pods = whole.pods.filter(({ name }) => /^(transcoder|indexer|sessions)-/.test(name));
const cluster = {
  ...whole,
  pods,
  nodes: whole.nodes.filter(({ name }) => pods.some(({ node }) => node === name)),
};
const { nowMs } = cluster;
const session = startSession({ nowMs });

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(seriesOf(cluster, { startMs: nowMs - weekMs, endMs: nowMs })).then(
    remembering,
  );
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

async function run(command: string): Promise<string> {
  const { stdout } = await session.run(...command.split(' '), `--prometheus.url=${prometheus.url}`);
  return stdout.replaceAll(/\s+#?\s*/g, ' ');
}

it('leads from the command in the alert to the limit to set', async () => {
  const pod = pods.find(({ name }) => name.startsWith('transcoder'))?.name;
  const explained = await run(`evictions media/${pod}`);
  expect(explained).toContain('It reached its memory limit of 512 MiB: it used 511 MiB just before.');
  const [, next = ''] = /For the amount, run evictrank (.+?)\.( |$)/.exec(explained) ?? [];
  const [, limit] = /limit 512Mi → (\d+)Mi/.exec(await run(next)) ?? [];
  expect(Number(limit)).toBeGreaterThan(600);
});

it('says how often a workload was killed', async () => {
  expect(await run('evictions media/transcoder')).toMatch(/Not evicted, but OOM-killed 8 times, last at \d/);
});

it('says that a patch keeps a limit that killed', async () => {
  expect(await run('review -n media --patch')).toMatch(
    /OOM-killed: media\/Deployment\/transcoder \(512Mi; it needs \d+Mi per pod: add --raise-limits\)/,
  );
});

it('gives the same number and cause in the list and the review', async () => {
  const { kills }: KillList = JSON.parse(await run('evictions --kills -o json'));
  const causesOf = (name: string) =>
    kills.filter(({ workload }) => workload?.name === name).map(({ cause }) => cause);
  const review = await run('review');
  expect(review).toContain(`OOM-killed ${causesOf('indexer').length} times in the window`);
  expect(causesOf('transcoder')).toEqual(Array(8).fill('limit'));
  expect(review).toContain('killed 8 times at its limit of 512 MiB;');
  expect(causesOf('sessions')).toEqual(['node']);
  expect(review).toContain('killed once without a limit, because its node ran out of memory');
});
