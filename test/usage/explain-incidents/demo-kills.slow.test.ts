import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { weekMs } from '../../../demo/cluster/units.ts';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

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
  expect(explained).toContain('It reached its memory limit of 512Mi: it used 511Mi just before.');
  const [, limit] = /Raise the limit of app to (\d+)Mi\./.exec(explained) ?? [];
  expect(await run('review -n media --patch --raise-limits')).toContain(`limit 512Mi → ${limit}Mi`);
});

it('says how often a workload was killed', async () => {
  expect(await run('evictions media/transcoder')).toMatch(
    /^OOM-KILLED: media\/transcoder\S*, container app, 8 times, last at \d/,
  );
});

it('advises no higher limit for a leak', async () => {
  const explained = await run('evictions search/indexer');
  expect(explained).toMatch(/It keeps growing by \d+Mi an hour/);
  expect(explained).not.toMatch(/raise/i);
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
  const review = await run('review --verbose');
  expect(review).toContain(`OOM-killed ${causesOf('indexer').length} times in the window`);
  expect(causesOf('transcoder')).toEqual(Array(8).fill('limit'));
  expect(review).toContain('killed 8 times at its limit of 512Mi;');
  expect(causesOf('sessions')).toEqual(['node']);
  expect(review).toContain('killed once without a limit, because its node ran out of memory');
});

const terminal = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
afterAll(terminal.end);
const screen = (...words: string[]) => terminal.run(...words, `--prometheus.url=${prometheus.url}`);

it('names the period in which the review counts kills', async () => {
  const { stdout } = await screen('review', '--raise-limits', '--verbose');
  expect(stdout).toMatch(/^ +media\/transcoder .* 8 OOM kills in 7 days$/m);
  expect(stdout).toMatch(/^Findings: \d+ in 7 days$/m);
});

it('answers a name with its kills, its week and the limit to set', async () => {
  const { stdout, status } = await screen('transcoder');
  expect(status).toBe(0);
  expect(stdout.split('\n')[0]).toBe('OOM-KILLED: 8 kills of this workload in the last 7 days.');
  expect(stdout).toMatch(/^7 days +[▁-▇]{28} {2}request 384Mi, limit 512Mi/m);
  expect(stdout).toContain('to 1024Mi, and the limit with it.\nIt peaked at 511Mi');
  expect(stdout).toMatch(
    /^May its limit be raised\?\nYes [\s\S]*^ +kubectl evictrank review -n media transcoder --raise-limits --patch/m,
  );
  expect((await screen('pod', 'deploy/transcoder')).stdout).toMatch(
    /^do +kubectl set resources -n media deployment transcoder .*--limits=memory=1Gi$/m,
  );
});

it('has a step for a leak, and for a kill of an earlier pod', async () => {
  expect((await screen('indexer')).stdout).toMatch(
    /keeps growing by \d+Mi an hour[\s\S]*^do [\s\S]*heap dump/m,
  );
  expect((await screen('sessions')).stdout).toMatch(
    /^killed +Container app of sessions-[\s\S]* The\s+node\s+ran\s+out\s+of\s+memory[\s\S]*^do +Find and limit the system service/m,
  );
});

it('has the kills of the last hour among the dangers', async () => {
  const { kills }: KillList = JSON.parse(await run('evictions --kills --since=1h -o json'));
  const { dangers }: DangerList = JSON.parse(await run('-o json'));
  const listed = dangers.flatMap(({ workload, ends }) => Array<string>(ends).fill(workload?.name ?? ''));
  expect(listed).toContain('transcoder');
  expect(listed.sort(compareText)).toEqual(
    kills.map(({ workload }) => workload?.name ?? '').sort(compareText),
  );
});

it('folds the kills of a workload on a terminal', async () => {
  expect((await screen('evictions', '--kills')).stdout).toMatch(
    /^media\/transcoder +8 .* its limit +512Mi$/m,
  );
});

it.each([[[]], [['--raise-limits']]])(
  'heads the review with the changes that it makes: %j',
  async (flags) => {
    const { stdout } = await screen('review', ...flags);
    const patchesWith = async (...given: string[]) =>
      parseAllDocuments((await screen('review', '--patch', ...given)).stdout).flatMap(
        (one) => one.toJS() ?? [],
      );
    const { length } = await patchesWith(...flags);
    expect(stdout).toMatch(new RegExp(`\\nPOOL [^]*\\n\\nChange ${length} of 3 workloads\\.`));
    for (const { metadata, spec } of await patchesWith('--raise-limits')) {
      const { memory } = spec.template.spec.containers[0].resources.requests;
      const mebibytes = quantityToNumber(parseQuantity(memory)) / 2 ** 20;
      expect(stdout).toMatch(new RegExp(`/${metadata.name} +\\S+ +→ ${mebibytes}Mi `));
    }
    expect(stdout).toContain(
      `apply    kubectl evictrank ${['review', ...flags].join(' ')} --write FOLDER --prometheus.url=${prometheus.url}\n`,
    );
    expect(stdout.includes('Add --raise-limits for ')).toBe(flags.length === 0);
  },
);
