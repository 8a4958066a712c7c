import { afterAll, describe, expect, it } from 'vitest';
import { mayReadSeveralClusters, unnamedClusterWarnings } from '../../../src/base/config/cluster-selector.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { fleetFlags, full, only, startFleetStore } from './store.ts';

const nowMs = fixedMoment();
const store = await startFleetStore(nowMs);
const session = startSession({ nowMs, columns: 200 });
afterAll(async () => {
  session.end();
  await store.stop();
});

const manifest = session.file('pod.json', {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'new' },
  spec: { containers: [{ name: 'app', resources: { requests: { memory: '10Mi' } } }] },
});
const run = (line: string, ...flags: string[]) =>
  session.run(
    ...line.replace('FILE', manifest).split(' '),
    `--prometheus.url=${store.url}`,
    ...fleetFlags,
    ...flags,
  );

describe('with one cluster of a shared store', () => {
  it.each([
    ['nodes', ['csv']],
    [`node ${full}`, ['csv']],
    ['pods', ['csv']],
    ['pod shop/api', []],
    ['pod shop/batch', []],
    ['simulate 1Gi', ['csv']],
    [`simulate 1Gi --node ${full}`, ['csv']],
    ['protect -n shop', ['markdown', 'patch']],
    [`lose-node ${full}`, ['markdown']],
    ['admit -f FILE', ['markdown']],
    ['review', ['csv', 'markdown', 'html']],
    ['evictions', ['csv', 'markdown']],
    ['evictions shop/batch', ['csv', 'markdown']],
    ['backtest', []],
    ['check', ['csv']],
  ])('%s names it, and no other', async (line, formats) => {
    for (const format of ['table', 'json', ...formats]) {
      const { stdout, stderr } = await run(`${line} -o ${format}`, only('north'));
      expect(stdout, `${format}: ${stderr}`).toContain('north');
      expect(stdout, format).not.toContain('south');
    }
  });
});

describe('with several clusters', () => {
  it.each(['nodes', 'pods -o wide', 'pod shop/api', 'simulate 1Gi', 'backtest'])(
    '%s never names a node without its cluster',
    async (line) => {
      const { stdout, stderr } = await run(line);
      const text = (stdout + stderr).replaceAll(/kubectl .*/g, '');
      expect(text).toContain('south/ip-');
      expect(text).not.toMatch(/(?<!north\/|south\/)ip-10/);
    },
  );

  it('opens a name that starts with its cluster, as tables print it', async () => {
    const terminal = startSession({ nowMs, columns: 200, isTerminal: true });
    const { stdout, stderr } = await terminal
      .run('south/shop/api', `--prometheus.url=${store.url}`, ...fleetFlags)
      .finally(terminal.end);
    expect(stdout, stderr).toContain('south');
    expect(stdout).not.toContain('north');
  });

  it('review writes no patches that overwrite each other', async () => {
    // With the default margin, the pods would not fit on their nodes, and get no patch.
    const { status, stdout, stderr } = await run('review --patch --review.margin=5%');
    expect([status, stdout]).toEqual([2, '']);
    expect(stderr).toContain('choose a cluster with --prometheus.selector');
  });
});

describe('--context next to a URL', () => {
  it('is added to every printed command', async () => {
    const { stdout, stderr } = await run(`north/${full} --context=prod`, only('north'));
    expect(stdout).toContain(`kubectl cordon ${full} --context=prod`);
    expect(stdout.match(/kubectl (?!.*--context=prod).*/g)).toBeNull();
    expect(stderr).toContain('--context: only used in printed kubectl commands');
  });

  it('gets a warning for several clusters with pod specs', async () => {
    const { status, stderr } = await run('nodes --context=prod --kubernetes.pod-specs=true --at=-1m');
    expect(stderr).toMatch(/north and south: check the\s+cluster of each printed command/);
    expect(status).toBe(0);
  });

  it('is rejected for an answer about several clusters', async () => {
    const { status, stdout, stderr } = await run('nodes --context=prod');
    expect([status, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/north and south.*choose a\s+cluster with --prometheus.selector/s);
  });
});

it.each(['evictions shop/batch', 'backtest'])(
  '%s says that it assumes the signal without a counter',
  async (line) => {
    expect((await run(line, only('north'))).stderr).toContain('Memory is assumed');
  },
);

describe('a selector', () => {
  it.each([
    ['env="prod", cluster = "north"', false],
    ['cluster=~"north|south"', true],
    ['cluster!="north"', true],
    ['my_cluster="north"', true],
    [String.raw`note="cluster=\"north\""`, true],
  ])('%s may match several clusters: %s', (prometheusSelector, expected) => {
    expect(mayReadSeveralClusters({ clusterLabel: 'cluster', prometheusSelector })).toBe(expected);
  });

  it('of a cluster without --labels.cluster gets a warning', () => {
    const prometheusSelector = 'cluster_id="north"';
    expect(unnamedClusterWarnings({ prometheusSelector })).toEqual([
      expect.stringContaining('--labels.cluster=cluster_id'),
    ]);
    expect(unnamedClusterWarnings({ prometheusSelector, clusterLabel: 'cluster_id' })).toEqual([]);
    expect(unnamedClusterWarnings({ prometheusSelector: 'env="prod"' })).toEqual([]);
  });
});
