import { describe, expect, test } from 'vitest';
import { quantityOfBytes } from '../../../src/base/foundation/quantity.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { tallyText } from '../../../src/base/foundation/tally.ts';
import { planProtection } from '../../../src/explain/advice/planner/protection.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { PoolCapacity } from '../../../src/rank/cluster/pools/pool-figures.ts';
import { withoutSeries } from '../../../src/rank/inputs/facts/catalogue.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { reviewMarkdown, reviewText } from '../../../src/show/cli/review/text.ts';
import { layoutOf } from '../../../src/show/cli/terminal/terminal.ts';
import { findingList } from '../../../src/show/report/finding-list.ts';
import { firstChanges } from '../../../src/show/report/first-changes.ts';
import { groupTable, groupTotals } from '../../../src/show/report/group-totals.ts';
import { reviewHead } from '../../../src/show/report/head.ts';
import { reviewHtml } from '../../../src/show/report/html.tsx';
import { moneyText, parsePrice } from '../../../src/show/report/price.ts';
import type { Report } from '../../../src/show/report/report.ts';
import { tradeOffInSteps } from '../../../src/show/report/trade-off.ts';
import { windowSection } from '../../../src/show/report/window-events.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, settings } from './sample-review.ts';

const sizes = {
  api: ['payments', 1024, 2000],
  ledger: ['payments', 1150, 1000],
  cart: ['shop', 3072, 1000],
  search: ['shop', 2000, 2100],
} as const;
const pods = Object.entries(sizes).map(([name, [namespace, request, usage]]) =>
  podOf({ namespace, name, requestBytes: mi(request), usageBytes: mi(usage) }),
);
const memory = { capacityBytes: mi(8192), allocatableBytes: mi(8000), workingSetBytes: mi(6200) };
// The node has the headroom for what `cart` frees.
const measured = snapshotOf([nodeOf({ ...memory, podsWorkingSetBytes: mi(6050), pods })], {
  peaks: Object.fromEntries(pods.map(({ name, usageBytes = 0 }) => [name, usageBytes])),
});
const gpuPool: PoolCapacity = {
  pool: 'gpu',
  nodes: 1,
  allocatableBytes: mi(8000),
  requestedBytes: mi(7246),
  usageBytes: mi(6050),
  unknownRequests: 0,
  plannedBytes: undefined,
  busiest: undefined,
  peakRatio: undefined,
  peakAccuracy: undefined,
  spareNodes: 0,
  plannedSpareNodes: 0,
  evictions: 0,
  fillsFirst: 'devices',
  isAutoscaled: false,
  verdict: 'balanced',
};
const snapshot = { ...measured, workloads: measured.workloads.map((one) => ({ ...one, oomKills: 0 })) };
const review = reviewCapacity(
  snapshot,
  { ...noFacts, source: 'prometheus', unchecked: [], specOf: (pod) => app((pod.requestBytes ?? 0) / mi(1)) },
  settings,
);
const evicted = (namespace: string, name: string, signal = 'memory.available') =>
  ({
    ...{ cluster: undefined, namespace, name: `${name}-0`, uid: undefined, node: 'n1', signal },
    ...{ workload: { kind: 'Deployment', name }, afterMs: 0, beforeMs: 1 },
    ...({ cause: 'evicted', isScraped: true, evidence: 'status' } as const),
  }) as const;
const none = { evictions: [], unattributed: [], unchecked: [] };
const evictions = {
  ...none,
  evictions: [
    evicted('shop', 'search'),
    evicted('shop', 'search'),
    evicted('payments', 'gone', 'nodefs.available'),
  ],
};
const reportOf = (options = {}, facts: Partial<Report> = {}): Report => ({
  ...chooseWorkloads(review, { ...choiceOf(options), teamOf: facts.teamOf }),
  windowSeconds: 7 * 86_400,
  evictions,
  ...facts,
});
const terminal = layoutOf({ isOutputTerminal: false, environment: {}, columns: 100 });

describe('what went wrong', () => {
  const linesOf = (...given: Parameters<typeof reportOf>) => windowSection(reportOf(...given)).lines;
  const counted = {
    cluster: undefined,
    node: 'n1',
    signal: 'memory.available',
    count: 4,
    afterMs: 0,
    beforeMs: 1,
  };

  test('includes workloads of the namespace that no longer exist', () => {
    expect(linesOf()[0]).toMatch(/^Evictions: 3, of shop\/Deployment\/search \(2\) and payments/);
    expect(linesOf({ namespace: ['payments'] })[0]).toBe(
      'Evictions: 1, of payments/Deployment/gone (1). 1 was not for memory.',
    );
    expect(linesOf({ workload: ['api'] })[0]).toBe('Evictions: none.');
  });

  test.each<{ history: Report['evictions']; wantText: string }>([
    { history: undefined, wantText: 'Evictions: unknown.' },
    {
      history: { ...none, unchecked: withoutSeries('evictions', ['kube_pod_status_reason']) },
      wantText: 'Evictions: none found, but some can be missed.',
    },
    {
      history: { ...evictions, unchecked: withoutSeries('evictions', ['kubelet_evictions']) },
      wantText: 'Evictions: at least 3,',
    },
    {
      history: { ...none, unattributed: [counted] },
      wantText: 'missed. Kubelets also counted 4 that no pod matches.',
    },
  ])('does not call unknown evictions none: %#', ({ history, wantText }) => {
    expect(linesOf({}, { evictions: history })[0]).toContain(wantText);
  });

  test('does not call unknown kills or days none', () => {
    const unknown = chooseWorkloads(reviewCapacity(measured, noFacts, settings), choiceOf({}));
    expect(windowSection(unknown).lines.slice(1)).toEqual([
      'OOM kills: unknown.',
      'Nodes at their memory threshold: unknown.',
    ]);
    expect(reviewDocument(unknown, 0)).toMatchObject({
      window: { evictions: { count: null }, oomKills: { count: null }, nodesAtThreshold: { count: null } },
      groups: [{ evictions: null, oomKills: null }, {}],
      capacity: null,
    });
  });

  test('names the nodes that reached their threshold', () => {
    const days = {
      days: 7,
      daysWithData: 7,
      daysAtThreshold: 3,
      lowestHeadroomBytes: -1,
      isUpperBound: false,
    };
    const rankedNodes = review.rankedNodes.map((node) => ({ ...node, days }));
    expect(linesOf({}, { rankedNodes })[2]).toMatch(/threshold: 1 of 1, namely \S+ \(3 days\)\.$/);
  });
});

test('what ended pods is changed first, and the largest saving last', () => {
  expect(firstChanges(reportOf()).map(({ subject, evictions: times }) => [subject, times])).toEqual([
    ['shop/Deployment/search', 2],
    ['payments/Deployment/api', 0],
    ['shop/Deployment/cart', 0],
  ]);
});

describe('totals', () => {
  const teamOf = ({ name }: { name: string }) => ({ api: 'blue', cart: 'blue', search: '<b>' })[name];

  test('by namespace add up to those of the report, also if rows are folded', () => {
    expect(reviewDocument(reportOf(), 0).groups).toMatchObject([
      { name: 'shop', requestedBytes: mi(5072), freedBytes: mi(1922), evictions: 2 },
      { name: 'payments', requestedBytes: mi(2174), addedBytes: mi(1276), evictions: 1 },
    ]);
    expect(groupTotals(reportOf(), 1)).toMatchObject([reviewDocument(reportOf(), 0).totals]);
  });

  test('by team keep the workloads without a label', () => {
    const report = reportOf({}, { teamOf, teamLabel: 'team' });
    expect(groupTotals(report).map(({ name, workloads }) => [name, workloads])).toEqual([
      ['blue', 2],
      ['<b>', 1],
      [null, 1],
    ]);
    expect(reviewHtml(report, 0)).not.toContain('<b>');
    const blue = chooseWorkloads(review, { ...choiceOf({ sort: 'name' }), teams: ['blue'], teamOf });
    expect(blue.workloads.map(({ workload }) => workload.name)).toEqual(['api', 'cart']);
    expect(reviewHead(blue).gain).toContain('(team blue)');
  });

  test('are also money', () => {
    const report = reportOf({ workload: ['cart'] }, { price: parsePrice('$4') });
    expect(reviewHead(report).state).toEqual([
      'Requested now: 3 GiB ($12.00 a month), by 1 workload with 1 pod.',
    ]);
    expect(reviewDocument(report, 0).costs).toEqual({
      perGibMonth: 4,
      currency: '$',
      requested: 12,
      freed: 7.51,
      added: 0,
      saved: 7.51,
    });
    expect(reviewHead(report).gain).toContain('(at most $7.51 a month)');
  });

  test('are no money in a pool that devices fill', () => {
    const pool = { ...gpuPool, nodeNames: ['n1'] } as const;
    const report = reportOf(
      { workload: ['cart'] },
      { price: parsePrice('$4'), capacity: [{ ...pool, pools: [pool] }] },
    );
    const { gain, state } = reviewHead(report);
    expect(gain).toMatch(/frees 1.9 GiB\./);
    expect(state).toContain('Devices fill gpu before memory does, so the changes there have no price.');
    expect(findingList(report).first[0]?.statements[0]?.text).not.toContain('a month');
    expect(reviewDocument(report, 0).costs).toMatchObject({ freed: 7.51, saved: 0 });
  });

  // Four pods request 7246 of 8000 MiB, and 1 CPU each.
  test.each([
    { cores: 40, wantBinding: '10% of the CPU: memory fills the nodes.', wantSaved: 7.51 },
    {
      cores: 5,
      wantBinding: '80% of the CPU: memory fills the nodes until 846 MiB is freed, then CPU does.',
      wantSaved: 3.3,
    },
    {
      cores: 4,
      wantBinding: '100% of the CPU: CPU fills the nodes, so freed memory saves none.',
      wantSaved: 0,
    },
  ])(
    'promise money only for memory that fills nodes with $cores CPUs',
    ({ cores, wantBinding, wantSaved }) => {
      const specOf = ({ requestBytes = 0 }: Pod) => ({
        containers: [
          { name: 'app', requests: { memory: quantityOfBytes(requestBytes), cpu: quantityOfBytes(1) } },
        ],
        initContainers: [],
      });
      const facts = {
        ...noFacts,
        source: 'prometheus' as const,
        unchecked: [],
        specOf,
        nodeCpuCores: () => cores,
      };
      const chosen = chooseWorkloads(
        reviewCapacity(snapshot, facts, settings),
        choiceOf({ sort: 'name', workload: ['cart'] }),
      );
      const report = { ...chosen, price: parsePrice('$4') };
      const { gain, state } = reviewHead(report);
      expect(state).toContain(`Pods request 91% of the memory and ${wantBinding}`);
      expect(reviewDocument(report, 0).costs?.saved).toBe(wantSaved);
      for (const text of [
        gain,
        findingList(report)
          .first.flatMap(({ statements }) => statements[0]?.text)
          .join(),
      ])
        expect(/\$([\d.]+) a month/.exec(text ?? '')?.[1]).toBe(
          wantSaved === 0 ? undefined : wantSaved.toFixed(2),
        );
      // Cuts that the plan leaves out take no share of the saving.
      const withHeldCuts = { ...report, cluster: { ...report.cluster, freedBytes: 2 ** 40 } };
      expect(reviewHead(withHeldCuts)).toMatchObject({ gain, state });
      expect(reviewDocument(withHeldCuts, 0).plan?.costs?.saved).toBe(wantSaved);
    },
  );
});

test.each([
  { price: '4.5', wantMoney: '1,234' },
  { price: '€4.50', wantMoney: '€1,234' },
  { price: '4.50 eur', wantMoney: '1,234 EUR' },
  { price: 'CHF .5', wantMoney: '1,234 CHF' },
])('the price $price is accepted', ({ price, wantMoney }) => {
  expect(moneyText(1234, parsePrice(price))).toBe(wantMoney);
});

test.each(['', '0', '-1', '4,50', '$4EUR', '1e3', '4GiB', '4/GiB'])('the price "%s" is refused', (text) => {
  expect(() => parsePrice(text)).toThrow('--price-per-gib must be');
});

test("a team's report holds back a raise that needs another team's room", () => {
  expect(reviewMarkdown(reportOf({ namespace: ['payments'] }), 0)).toContain(
    'It needs 2300Mi, but pool worker-8Gi may have no room',
  );
});

test("a team's report has the trade-off of its patches, and the answer of protect", () => {
  const rankedNodes = [...snapshot.nodes, ...snapshotOf([nodeOf({ ...memory, name: 'n2' })]).nodes];
  const chosen = reportOf({ namespace: ['payments'] }, { rankedNodes });
  const text = reviewMarkdown({ ...chosen, tradeOff: finishAtOnce(tradeOffInSteps(chosen, snapshot)) }, 0);
  expect(text).toContain(planProtection(snapshot, ({ namespace }) => namespace === 'payments').summary);
  // The node has 754Mi left to request, and api needs 1276Mi more.
  expect(text).toMatch(
    /save no pod\.[\s#]+Evicted instead: shop\/search\.[\s#]+With the new request, payments\/api would no longer fit/,
  );
  expect(finishAtOnce(tradeOffInSteps(reportOf(), snapshot))).toBeUndefined();
});

test('a raise saves its pod if a cut in the same patches makes room for it', () => {
  const chosen = reportOf({ namespace: ['payments', 'shop'] });
  const text = reviewMarkdown({ ...chosen, tradeOff: finishAtOnce(tradeOffInSteps(chosen, snapshot)) }, 0);
  expect(text).toMatch(/save payments\/api\./);
  expect(text).not.toContain('no longer fit');
});

test('the terminal lists only changes, keeps their amount at 80 columns, and ends with the notes', () => {
  const text = reviewText(reportOf(), { asked: ['workloads'] }, { ...terminal, width: 80, isVerbose: true });
  expect(text).toMatch(/^WORKLOAD .* RECOMMENDED .*STATUS$/m);
  expect(text).not.toContain('ledger');
  expect(text.split('\n\n').at(-1)).toMatch(/^Notes\n.*\n {2}- Not listed: 1 workload/s);
  expect(reviewText(reportOf(), {}, { ...terminal, isWide: true })).toContain('ledger');
  expect(reviewText(reportOf({ workload: ['ledger'] }), { asked: ['workloads'] }, terminal)).toMatch(
    /^payments\/ledger /m,
  );
});

describe('the kills of the history', () => {
  const owner = { cluster: undefined, namespace: 'training', kind: 'PyTorchJob', name: 'tuning' };
  const cart = { ...owner, namespace: 'shop', kind: 'Deployment', name: 'cart' };
  const kills = [
    { owner, count: 1 },
    { owner: cart, count: 2 },
  ];
  const workloads = review.workloads.map((one) =>
    one.workload.name === 'cart' ? { ...one, oomKills: 2 } : one,
  );
  const reportOn = (choice: object): Report => ({
    ...chooseWorkloads({ ...review, workloads }, choiceOf(choice)),
    kills,
  });

  test.each([
    [{}, '3, in 2 workloads, including training/PyTorchJob/tuning (1)'],
    [{ namespace: ['training'] }, '1, in 1 workload, namely training/PyTorchJob/tuning (1)'],
    [{ namespace: ['payments'] }, 'none'],
    [{ workload: ['search'] }, 'none in these workloads'],
  ])('count once, also for a finished run, in a review of %j', (choice, wantText) => {
    expect(windowSection(reportOn(choice)).lines).toContain(`OOM kills: ${wantText}.`);
  });

  test('are a bound in the table of groups, too, if those of a workload are unknown', () => {
    const report = reportOn({});
    const workloads = report.workloads.map((one) => ({ ...one, oomKills: one.oomKills || undefined }));
    const table = groupTable({ ...report, workloads, matching: workloads });
    const column = table?.columns.find(({ title }) => title === 'OOM kills');
    const cells = table?.rows.map((row) => [row.name, column?.text(row)]) ?? [];
    expect(Object.fromEntries(cells)).toEqual({ payments: '?', shop: '≥ 2', training: '1' });
  });

  test('give a namespace without workloads its row', () => {
    const rows = groupTotals(reportOn({})).map(({ name, oomKills }) => [name, tallyText(oomKills)]);
    expect(Object.fromEntries(rows)).toEqual({ payments: '0', shop: '2', training: '1' });
  });
});
