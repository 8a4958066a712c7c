import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from 'vitest';
import {
  mayReadSeveralClusters,
  selectedCluster,
  unnamedClusterWarnings,
} from '../../../src/base/config/cluster-selector.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { flagsWithoutLabel, fleetFlags, full, only, startFleetStore } from './store.ts';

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
const runByDefault = (line: string, ...flags: string[]) =>
  session.run(...line.split(' '), `--prometheus.url=${store.url}`, ...flagsWithoutLabel, ...flags);

describe('without --labels.cluster', () => {
  it.each(['nodes', 'evictions', 'alerts --preview -o json'])('%s tells the clusters apart', async (line) => {
    expect(await runByDefault(line)).toEqual(await run(line));
  });

  it('ranks the pods, with a note, if the earlier names of clusters cannot be read', async () => {
    const { url } = await startWireBackend(async (request, response) => {
      const body = new URLSearchParams(await text(request));
      if (body.get('query')?.includes('* time())[')) return void response.writeHead(504).end();
      const answer = await fetch(store.url + request.url, { method: 'POST', body });
      response.writeHead(answer.status, { 'content-type': 'application/json' }).end(await answer.text());
    });
    const failed = await session.run('nodes', '-o', 'csv', `--prometheus.url=${url}`, ...flagsWithoutLabel);
    expect(failed.stderr).toContain('a cluster that was renamed lacks its earlier hours');
    expect([failed.status, failed.stdout]).toEqual([0, (await runByDefault('nodes -o csv')).stdout]);
  });

  it('a given label wins', async () => {
    const { stdout } = await runByDefault('nodes -o csv', '--labels.cluster=site');
    expect(stdout).not.toMatch(/north|south/);
  });

  it('a selection of one cluster has no column for it', async () => {
    expect((await runByDefault('nodes -o csv', only('north'))).stdout).not.toContain('north');
  });

  it.each([
    ['nodes --cluster south', 'nodes'],
    [`node south/${full}`, `node ${full}`],
    [`lose-node south/${full}`, `lose-node ${full}`],
    [`simulate 1Gi --node south/${full}`, `simulate 1Gi --node ${full}`],
    ['south/shop/api', 'shop/api'],
    ['pod south/shop/api', 'pod shop/api'],
    ['pods --workload south/shop/api', 'pods --workload shop/api'],
    ['protect south/shop/api', 'protect shop/api'],
    ['review south/shop/api south/shop/web', 'review shop/api shop/web'],
    ['evictions south/shop/batch', 'evictions shop/batch'],
  ])('%s reads that cluster', async (line, selected) => {
    const plain = (text: string) =>
      text.replaceAll(
        / '?--(?:labels\.)?(?:cluster|context|prometheus.selector)=[^\s";]+(?:"south\\?"')?/g,
        '',
      );
    const [named, expected] = [
      await runByDefault(`${line} -o json`),
      await run(`${selected} -o json`, only('south')),
    ];
    expect(named.stdout, named.stderr).toContain('south');
    expect(named.stdout).not.toContain('north');
    expect([named.status, plain(named.stdout)]).toEqual([expected.status, plain(expected.stdout)]);
  });

  it('a node with its cluster is shown alone, and its kubectl commands name that as their context', async () => {
    expect((await runByDefault(`south/${full}`)).stdout).not.toContain('north');
    expect((await runByDefault(`${full} --cluster south`)).stdout).toMatch(
      /kubectl cordon \S+ --context=south\n/,
    );
  });

  it.each([
    ['nodes --cluster west', /no cluster named west.*it has north and south/s],
    ['review north/shop/api --cluster south', /names several clusters: south and north/],
    ['review north/shop/api shop/web', /only some of the names/],
  ])('%s is refused', async (line, message) => {
    expect(await runByDefault(line)).toMatchObject({ status: 2, stderr: expect.stringMatching(message) });
  });
});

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

  it('review --patch judges a workload in both clusters', async () => {
    // With the default margin, the pods would not fit on their nodes, and get no patch.
    const { status, stdout, stderr } = await run('review --patch --review.margin=5%');
    expect(status, stderr).toBe(0);
    expect(stdout).toContain('# Measured in north and south.');
    for (const cluster of ['north', 'south'])
      expect(stdout).toMatch(new RegExp(`Left out: ${cluster}/shop/\\w+/api needs`));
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
    expect(stderr).toMatch(/north and south.*choose a\s+cluster with --cluster/s);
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

  it('of a cluster can be read without its matcher', () => {
    expect(selectedCluster({ prometheusSelector: 'env!="a,b", cluster_id = "north"' })).toEqual({
      label: 'cluster_id',
      name: 'north',
      otherMatchers: 'env!="a,b"',
    });
    expect(selectedCluster({ prometheusSelector: 'cluster="north"', clusterLabel: 'site' })).toBeUndefined();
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
