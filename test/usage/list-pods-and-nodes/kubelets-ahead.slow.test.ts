/** On a terminal, the kubelets say what is, and Prometheus what was. The clock is held, so a busy machine misses no deadline. */

import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { deadlineMs } from '../../../src/sources/discovery/patience.ts';
import { randomFor } from '../../long/simulation/random.ts';
import {
  type ClusterState,
  capacityMi,
  type QueryGate,
  startKubelets,
  startScrapes,
  systemMi,
  type TestNode,
  type TestPod,
} from '../../show/cli/scraped-cluster.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

const calmPods: readonly TestPod[] = [
  { name: 'web', node: 'n1', requestMi: 512, usedMi: 700 },
  { name: 'db', node: 'n1', requestMi: 8192, usedMi: 7000 },
  { name: 'import', node: 'n1', requestMi: 2048, usedMi: 500 },
  { name: 'mail', node: 'n2', requestMi: 768, usedMi: 200, limitMi: 1024 },
  { name: 'api', node: 'n2', requestMi: 512, usedMi: 600 },
  { name: 'jvm', node: 'n2', requestMi: 1000, usedMi: 950, limitMi: 1000 },
];
/** The node n3 fills up, a container grows into its limit, and the disk of n2 fills up. The node n4 has little left, but is steady. */
const scraped: ClusterState = {
  nodes: [{ name: 'n1' }, { name: 'n2', freeGi: 14, fillingGi: 0.25 }, { name: 'n3' }, { name: 'n4' }],
  pods: [
    ...calmPods,
    { name: 'feed', node: 'n3', requestMi: 1024, usedMi: 14_000, risingMi: 100 },
    { name: 'leak', node: 'n2', requestMi: 2048, usedMi: 1700, limitMi: 2048, risingMi: 25 },
    { name: 'cache', node: 'n4', requestMi: 15_500, usedMi: 15_280 },
  ],
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startScrapes(scraped);
});
afterAll(() => prometheus?.stop());
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  return () => vi.useRealTimers();
});

const withPod = (name: string, change: Partial<TestPod>, state = scraped): ClusterState => ({
  ...state,
  pods: state.pods.map((pod) => (pod.name === name ? { ...pod, ...change } : pod)),
});
const withNode = (name: string, change: Partial<TestNode>): ClusterState => ({
  ...scraped,
  nodes: scraped.nodes.map((node) => (node.name === name ? { ...node, ...change } : node)),
});
const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

const nodeGrowth = /^in ~18 min +n3 /m;
const containerGrowth = /^in ~14 min +shop\/leak +348Mi left until an OOM kill/m;
const diskGrowth = /^in ~16 min +n2 .*disk/m;

describe('the list', () => {
  it.each([[[]], [['--labels.cluster=cluster']]])(
    'has all growth in at most 25 queries, with %j',
    async (flags) => {
      let queries = 0;
      const run = await startKubelets(scraped, prometheus, (_query, answer) => {
        queries += 1;
        answer();
      });
      const { stdout } = await run(...flags);
      expect(stdout).toMatch(/^3 dangers/);
      for (const growth of [nodeGrowth, containerGrowth, diskGrowth]) expect(stdout).toMatch(growth);
      expect(queries).toBeLessThanOrEqual(25);
      expect((await run('shop/feed', ...flags)).stdout).toMatch(
        /^AT RISK: its node has .*\n(?:.*\n)*2 days .*peak 13\.7Gi/m,
      );
    },
  );

  it("doesn't take the difference between a kubelet and an exporter for growth", async () => {
    const run = await startKubelets(scraped, prometheus);
    expect((await run('n4')).stdout).toMatch(/^STEADY: n4 has 504Mi of memory left/);
  });

  it('does not call a node steady that has just become tight', async () => {
    const run = await startKubelets(withPod('import', { usedMi: 7400 }), prometheus);
    expect((await run()).stdout).toMatch(/^tight +n1 +684Mi of memory left/m);
  });

  it.each([
    ['uses the amount of the kubelet', { usedMi: 1874 }, /^in ~7 min +shop\/leak +174Mi left/m],
    ['ends when the pod is replaced', { usedMi: 100, isNew: true }, /^2 dangers/],
    ['ends when the limit is raised', { limitMi: 4096 }, /^2 dangers/],
  ])('the danger of a growing container %s', async (_name, change, expected) => {
    const run = await startKubelets(withPod('leak', change), prometheus);
    expect((await run()).stdout).toMatch(expected);
  });

  it('keeps the last danger of a node whose kubelet does not answer', async () => {
    const run = await startKubelets(withNode('n3', { isSilent: true }), prometheus);
    expect((await run()).stdout).toMatch(/^in ~\d+ min +n3 /m);
    expect((await run('shop/feed-0')).stdout).toMatch(/^AT RISK/);
  });

  it('drops the danger of such a node if the pod that caused it was deleted', async () => {
    const silent = withNode('n3', { isSilent: true });
    const pods = [
      ...silent.pods.filter(({ name }) => name !== 'feed'),
      { name: 'log', node: 'n3', requestMi: 64, usedMi: 50, isNew: true },
    ];
    const { stdout } = await (await startKubelets({ ...silent, pods }, prometheus))();
    expect(stdout).not.toContain('shop/feed');
    expect(stdout).toContain('Too little data: n3.');
  });

  it('forgets the growth of a node that has just freed what grew', async () => {
    const run = await startKubelets(withPod('feed', { usedMi: 11_800, isNew: true }), prometheus);
    expect((await run()).stdout).toMatch(/^2 dangers/);
  });

  it('does not call a container steady that has just lost most of its room', async () => {
    expect(
      (await (await startKubelets(withNode('n2', { freeGi: 80 }), prometheus))('shop/jvm-0')).stdout,
    ).toMatch(/^STEADY/);
    const run = await startKubelets(
      withPod('jvm', { usedMi: 996 }, withNode('n2', { freeGi: 80 })),
      prometheus,
    );
    expect((await run('shop/jvm-0')).stdout).toMatch(/^AT RISK: it has 4Mi left/);
  });

  it('does not call a node fine whose kubelet does not answer', async () => {
    const run = await startKubelets(withNode('n1', { isSilent: true }), prometheus);
    expect((await run()).stdout).toContain('Too little data: n1.');
    expect((await run('n1')).stdout).toMatch(/^UNKNOWN/);
    expect((await run('shop/web-0')).stdout).toMatch(/^UNKNOWN/);
  });
});

describe("a name's screen", () => {
  it('has a kill that was not scraped, and lowers nothing', async () => {
    expect((await (await startKubelets(scraped, prometheus))('shop/mail')).stdout).toMatch(
      /^Lower the request/,
    );
    const run = await startKubelets(withPod('mail', { isKilled: true }), prometheus);
    expect((await run()).stdout).toMatch(/shop\/mail +OOM-killed/);
    for (const words of [['shop/mail'], ['shop/mail-0'], ['pod', 'shop/mail-0']]) {
      const { stdout } = await run(...words);
      expect(stdout).toMatch(/^OOM-KILLED: 1 kill/);
      expect(stdout).toContain('Container app was OOM-killed');
      expect(stdout).not.toMatch(/no OOM kills|lower the request/i);
    }
  });

  it.each([
    [80, /^AT RISK: it has 4Mi left until an OOM kill/],
    [
      14,
      /^AT RISK: its node has 4Gi of disk left.*\n(?:.*\n)*also +shop\/mail has 4Mi left until an OOM kill/,
    ],
  ])('has a container that has just reached its limit, with %i GiB of disk', async (freeGi, expected) => {
    const run = await startKubelets(
      withPod('mail', { usedMi: 1020 }, withNode('n2', { freeGi })),
      prometheus,
    );
    expect((await run('shop/mail-0')).stdout).toMatch(expected);
  });

  it('lowers nothing for a workload that has just filled its node', async () => {
    expect((await (await startKubelets(scraped, prometheus))('shop/import')).stdout).toMatch(
      /^Lower the request/,
    );
    const run = await startKubelets(withPod('import', { usedMi: 7950 }), prometheus);
    const { stdout } = await run('shop/import');
    expect(stdout).toMatch(/^AT RISK: its node has 134Mi of memory left/);
    expect(stdout).toContain('peak 7.8Gi');
    expect(stdout).not.toMatch(/lower the request|needs only/i);
  });

  it('advises no request below what a pod uses now', async () => {
    const run = await startKubelets(withPod('import', { usedMi: 1500 }), prometheus);
    const { stdout } = await run('shop/import');
    expect(stdout).toMatch(/^SAFE.*\n(?:.*\n)*do +Nothing\.$/m);
  });

  it("doesn't give a new pod the peak of the one that it replaced", async () => {
    const run = await startKubelets(withPod('web', { usedMi: 256, isNew: true }), prometheus);
    expect(oneLine((await run('shop/web-0')).stdout)).toMatch(
      /This pod peaked at 50% .* its workload at 137%/,
    );
  });

  it('knows a workload whose last pod has ended since the last scrape', async () => {
    const pods = scraped.pods.filter(({ name }) => name !== 'web');
    const { status, stdout } = await (await startKubelets({ ...scraped, pods }, prometheus))('shop/web');
    expect([status, stdout]).toEqual([0, expect.stringContaining('It peaked at 700Mi')]);
    expect(stdout).toMatch(/^pods +It has no pod now\./m);
  });

  it('does not say "no pod now" of a workload whose next pod is not measured yet', async () => {
    const state = withPod('web', { isNew: true, isUnmeasured: true, node: 'n4' });
    const { stdout } = await (await startKubelets(state, prometheus))('shop/web');
    expect(stdout).toContain('It peaked at 700Mi');
    expect(stdout).not.toContain('no pod now');
  });

  const isOfWeek = (query: string): boolean =>
    /working_set.*\[\d+[hd]\]/.test(query) && query.includes('query_range');

  it.each(['shop/web', 'shop/leak'])(
    '%s ends after two timeouts, says so first, and has no amount',
    async (name) => {
      let waitedMs = 0;
      let isDown = false;
      const run = await startKubelets(scraped, prometheus, (query, answer) => {
        isDown ||= isOfWeek(query);
        if (!isDown) return answer();
        if (waitedMs >= 60_000) return;
        waitedMs += 30_000;
        vi.advanceTimersByTime(30_000);
      });
      const { status, stdout, stderr } = await run(name, '--verbose');
      expect(status).toBe(0);
      expect(stdout).toMatch(/^NO HISTORY: .*\n(?:OOM KILL IN ~14 MIN|pod )/);
      expect(stdout).toMatch(/uses (?:700Mi|1\.7Gi)/);
      expect(stdout).not.toMatch(/SAFE|memory=|"memory"/);
      expect(oneLine(stderr)).toContain(
        'this answer has no history, because Prometheus gave no answer for 60 s',
      );
    },
  );

  it.each([
    [403, /^SAFE FOR NOW/],
    [503, /^NO HISTORY/],
  ])('waits for a week only if Prometheus may answer later, after a %i', async (status, verdict) => {
    const run = await startKubelets(
      scraped,
      prometheus,
      (_query, _answer, response) => void response.writeHead(status, { 'retry-after': '0' }).end(),
    );
    vi.useRealTimers();
    expect((await run('shop/web')).stdout).toMatch(verdict);
  });

  it('says so first if only the queries for the week fail', async () => {
    const run = await startKubelets(scraped, prometheus, (query, answer, response) =>
      isOfWeek(query) ? void response.writeHead(400).end() : answer(),
    );
    expect((await run('shop/import')).stdout).toMatch(/^NO HISTORY/);
  });
});

describe('a cut that an earlier peak holds back', () => {
  const lessMi = (minutesAgo: number): number => (Math.abs(minutesAgo - 60 * 60) < 60 ? -2900 : 0);
  const held: ClusterState = {
    nodes: [{ name: 'n1' }],
    pods: [{ name: 'orders', node: 'n1', requestMi: 4096, usedMi: 500, lessMi }],
  };
  let store: TestPrometheus;
  beforeAll(async () => {
    store = await startScrapes(held, 3);
  });
  afterAll(() => store?.stop());

  it('names no amount below what a pod uses now', async () => {
    const screenAt = async (usedMi: number): Promise<string> => {
      const run = await startKubelets(withPod('orders', { usedMi }, held), store);
      return oneLine((await run('shop/orders')).stdout);
    };
    expect(await screenAt(500)).toContain('Lower it to 576Mi');
    expect(await screenAt(3000)).not.toContain('Lower it to');
  });
});

describe('the deadline', () => {
  /** Answers all waiting queries at once, and moves the clock, when no new one has come for a while. */
  function roundTrips(tripMs: number, quietMs = 700): QueryGate {
    let waiting: (() => void)[] = [];
    let quiet: NodeJS.Timeout | undefined;
    return (_query, answer) => {
      waiting.push(answer);
      clearInterval(quiet);
      quiet = setInterval(() => {
        clearInterval(quiet);
        const round = waiting;
        waiting = [];
        vi.advanceTimersByTime(tripMs);
        for (const one of round) one();
      }, quietMs);
    };
  }

  it('leaves time for all growth if each query takes half a second', async () => {
    const { stdout } = await (await startKubelets(scraped, prometheus, roundTrips(500)))();
    for (const growth of [nodeGrowth, containerGrowth]) expect(stdout).toMatch(growth);
  });

  it('leaves time for the danger of a silent node if each query takes a quarter of a second', async () => {
    const run = await startKubelets(withNode('n3', { isSilent: true }), prometheus, roundTrips(250));
    expect((await run()).stdout).toMatch(/^in ~\d+ min +n3 /m);
  });

  it("leaves time for a node's days with --verbose if each query takes a quarter of a second", async () => {
    const { stdout, stderr } = await (await startKubelets(scraped, prometheus, roundTrips(250, 300)))(
      'n1',
      '--verbose',
    );
    expect(oneLine(stdout)).toContain('Lowest measured headroom');
    expect(stderr).not.toContain('this answer');
  });

  it('ends the wait for a Prometheus that answers each query after 1.5 seconds', async () => {
    const run = await startKubelets(withPod('import', { usedMi: 7950 }), prometheus, roundTrips(1500));
    const { stdout, stderr } = await run();
    expect(stdout).toMatch(/^tight +n1 +134Mi/m);
    expect(oneLine(stderr)).toContain('Prometheus needs more than 5 s');
  });

  it.each([
    [[], nodeGrowth],
    [['nodes'], /^n3 +tight/m],
    [['n3'], /^FULL IN ~18 MIN/],
  ])('%j keeps the parts that have answered', async (words, growth) => {
    const expire = roundTrips(deadlineMs, 3000);
    const run = await startKubelets(scraped, prometheus, (query, answer, response) => {
      // The comparison of all containers hangs, and the time is up once the other parts have nothing left to ask.
      if (!query.includes('topk(10000')) answer();
      expire(query, () => undefined, response);
    });
    const { stdout, stderr } = await run(...words);
    expect(stdout).toMatch(growth);
    expect(stdout).not.toContain('shop/leak  ');
    expect(oneLine(stderr)).toContain(
      'this answer lacks the growth of containers, because Prometheus needs more than 5 s',
    );
  });
});

describe('with kubelets that are ahead of the last scrape', () => {
  /** A kill, a jump in usage, a new pod, a deleted pod, and a node that was never scraped. */
  function moveAhead(seed: number): ClusterState {
    const random = randomFor(seed, 'kubelets');
    const leftMi = (): number => random.between(110, 900);
    const fillerOf = (node: string, others: readonly TestPod[]): number =>
      Math.round(
        others.reduce(
          (left, pod) => left - (pod.node === node ? pod.usedMi : 0),
          capacityMi - systemMi - leftMi(),
        ),
      );
    const deleted = random.pick(scraped.pods);
    const kept = scraped.pods.filter((pod) => pod !== deleted);
    const killed = random.pick(kept);
    const jumped = random.pick(kept.filter((pod) => pod !== killed));
    const added = { name: 'added', node: random.pick(['n1', 'n2']), requestMi: 64, usedMi: 900, isNew: true };
    const others = [...kept.filter((pod) => pod !== jumped), added].map((pod) =>
      pod === killed ? { ...pod, isKilled: true, usedMi: 50 } : pod,
    );
    const usedMi = jumped.limitMi ? jumped.limitMi - 4 : fillerOf(jumped.node, others);
    const onNewNode = { name: 'fresh', node: 'n5', requestMi: 64, usedMi: fillerOf('n5', []), isNew: true };
    return {
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => ({ name })),
      pods: [...others, { ...jumped, usedMi }, onNewNode],
    };
  }

  const orderOf = (screen: string): string[] => screen.match(/^ *\d+=? +shop\/.*/gm) ?? [];

  it.each([1, 2, 3, 4, 5, 6])(
    'seed %i has their order, and each danger on the screen of its names',
    async (seed) => {
      const state = moveAhead(seed);
      const run = await startKubelets(state, prometheus);
      for (const { name } of state.nodes.filter((node) => state.pods.some((pod) => pod.node === node.name))) {
        const [own, plain] = await Promise.all([run(name), run(name, '--prometheus.service=none')]);
        expect(own.stderr).not.toContain('this answer');
        expect(orderOf(own.stdout).length).toBeGreaterThan(0);
        expect(orderOf(own.stdout)).toEqual(orderOf(plain.stdout));
      }
      const { stdout } = await run('--verbose');
      const entries = [
        ...stdout.matchAll(/^\S.*? {2,}(n\d|shop\/\w+) {2,}(\S.*)((?:\n {2,}\S.*)*)/gm),
      ].filter(([, , problem]) => /left|OOM-killed/.test(problem ?? ''));
      expect(entries.length).toBeGreaterThanOrEqual(2);
      for (const [line = '', subject = '', problem = '', explanation = ''] of entries) {
        if (line.startsWith('steady')) continue;
        for (const name of new Set([subject, ...(explanation.match(/shop\/[\w-]+/g) ?? [])])) {
          const screen = oneLine((await run(name)).stdout);
          expect(screen.toLowerCase(), `${name} in\n${stdout}`).toContain(
            problem.includes('OOM kill') ? 'oom kill' : problem.toLowerCase(),
          );
          if (name === subject || explanation.includes(`Cause: ${name}`))
            expect(screen).not.toMatch(/lower the request/i);
        }
      }
    },
  );
});
