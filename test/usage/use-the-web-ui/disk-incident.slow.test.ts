import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { diskNode, withDiskIncident } from '../../../demo/cluster/disk-incident.ts';
import type { PastEviction } from '../../../src/show/answers/incidents/past.ts';
import type { NodeDetail, NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import type { Simulation } from '../../../src/show/answers/simulation.ts';
import { scrapedSeries } from '../../dashboards/exported-history.ts';
import { startSession } from '../../show/cli/session.ts';
import {
  agrees,
  dangersInPanel,
  dangersInTable,
  dangersOnPage,
  type ShownDanger,
  seriesInPanel,
} from '../../show/web/threat-views.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { startDemoPage } from './demo-page.ts';
import { blockOf, expectQueue } from './queue-views.ts';

let demo: Awaited<ReturnType<typeof startDemoPage>>;
beforeAll(async () => {
  const whole = withDiskIncident(buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 }));
  const names = [diskNode, 'ip-10-0-1-8', caseNodes.underPressure, 'ip-10-0-3-52'];
  demo = await startDemoPage({
    ...whole,
    nodes: whole.nodes.filter(({ name }) => names.includes(name)),
    pods: whole.pods.filter(({ node = '' }) => names.includes(node)),
  });
});
afterAll(() => demo?.stop());

it('lists the node with the headroom and the next pod for disk', async () => {
  const page = await demo.open('#/nodes', diskNode);
  expect(await page.locator('tbody tr', { hasText: diskNode }).textContent()).toMatch(
    /Disk.5\d\d\sMiB.*batch\/report-scratch/,
  );
});

it('shows the pod that fills the disk, and what is assumed', async () => {
  const page = await demo.open(`#/nodes/${diskNode}`, 'Order for imagefs.available');
  expect(await page.getByRole('region', { name: 'Danger' }).textContent()).toContain('accounts/audit-spool');
  expect(await page.getByRole('table', { name: 'Signals', exact: true }).textContent()).toContain(
    'assumed 15 GiB/ (assumed)',
  );
});

it('offers to delete the pod that fills the disk, and says what that costs', async () => {
  const page = await demo.open(`#/nodes/${diskNode}`, 'What to do');
  expect(await page.getByRole('region', { name: 'Danger' }).textContent()).toMatch(/exec.*audit-spool/);
  await page.getByText('If that is not enough').click();
  expect(await page.getByRole('region', { name: 'What to do' }).textContent()).toMatch(
    /cordon.*exec.*Cannot be undone.*delete pod -n accounts audit-spool.*more important.*NOT come back.*uncordon/,
  );
});

it('shows how the disk filled up, and the pod that fills it in the order', async () => {
  const page = await demo.open(`#/nodes/${diskNode}`, 'evictions begin below 15 GiB');
  expect(await page.getByRole('region', { name: 'Available on /' }).textContent()).toMatch(
    /From [23]\d(\.\d)?\sGiB at \d\d:\d\d to 1\d(\.\d)?\sGiB/,
  );
  const order = page.getByRole('table', { name: 'Order for imagefs.available', exact: true });
  expect(await order.textContent()).toContain('accounts/audit-spool');
});

describe('the queue', () => {
  it.each([
    ['ip-10-0-1-8', 'memory.available'],
    [caseNodes.underPressure, 'memory.available'],
    [diskNode, 'imagefs.available'],
  ])('of %s has the order and proportions of the API for %s', async (name, signal) => {
    const node = await demo.service.json<NodeDetail>(`/api/v1/nodes/${name}`);
    const { capacity, available, headroom } = node.signals.find((one) => one.signal === signal) ?? {};
    const order =
      signal === 'memory.available'
        ? node.pods.map((pod) => ({ ...pod, usage: pod.usageBytes, request: pod.requestBytes }))
        : (node.pressureOrder?.pods ?? []);
    expect(order.length).toBeGreaterThan(5);
    const page = await demo.open(`#/nodes/${name}`, 'evictions start');
    await expectQueue(page.locator('.queue__bar'), {
      pods: order.map(blockOf),
      used: Number(capacity) - Number(available),
      headroom: Number(headroom),
    });
  });

  it('of the simulator pushes pods over the line while the slider is dragged', async () => {
    const node = await demo.service.json<NodeDetail>('/api/v1/nodes/ip-10-0-1-8');
    const page = await demo.open('#/nodes/ip-10-0-1-8/simulate', 'evictions start');
    expect(await page.locator('[data-evicted]').count()).toBe(0);
    const answered = page.waitForResponse((one) => /extraPodUsage/.test(one.request().postData() ?? ''));
    await page.getByRole('slider').hover();
    await page.mouse.down();
    const { evictions } = (await (await answered).json()) as Simulation;
    const added = Number(await page.getByRole('slider').inputValue()) * 2 ** 20;
    expect(evictions.map(({ pod }) => pod)).toEqual(['log-shipper', 'ingress-nginx']);
    await expect.poll(() => page.locator('[data-evicted]').count()).toBe(2);
    await expectQueue(page.locator('.queue__bar'), {
      pods: node.pods.map((pod) => blockOf({ ...pod, usage: pod.usageBytes, request: pod.requestBytes })),
      used: Number(node.capacityBytes) - Number(node.availableBytes) + added,
      headroom: Number(node.headroomBytes) - added,
    });
  });

  it.each(['batch/preview-cache', 'media/thumbnailer'])(
    'of the eviction of %s is that of the last scrape',
    async (name) => {
      const { namespace, pod, pressure, order, lastReading } = await demo.service.json<PastEviction>(
        `/api/v1/evictions/${name}`,
      );
      const listed =
        pressure?.order ?? order.map((one) => ({ ...one, usage: one.usageBytes, request: one.requestBytes }));
      const page = await demo.open(`#/evictions/${name}`, 'evictions start');
      await expectQueue(page.locator('.queue__bar'), {
        pods: listed.map(blockOf),
        used: Number(lastReading.capacity) - Number(lastReading.available),
        headroom: Number(lastReading.headroom),
      });
      expect(await page.locator('[data-evicted]').getAttribute('data-pod')).toBe(`${namespace}/${pod}`);
    },
  );

  it('names the next pod, and then the block that is tapped', async () => {
    const page = await demo.open('#/nodes/ip-10-0-1-8', 'evictions start', { hasTouch: true });
    const named = () => page.locator('.queue__pod').textContent();
    expect(await named()).toBe('#1 logging/log-shipper 300 MiB, no request');
    await page.locator('[data-pod="ingress/ingress-nginx"]').tap();
    await expect.poll(named).toBe('#2 ingress/ingress-nginx 780 MiB, 524 MiB over its request');
  });
});

it('leads the page of a pod that grows into its limit with its curve and step, and offers a restart', async () => {
  const { pods } = await demo.service.json<PodList>('/api/v1/pods?workload=indexer&node=ip-10-0-3-52');
  const page = await demo.open(`#/pods/search/${pods[0]?.pod}`, 'in the hour from');
  const lead = await page.locator('main section').first().textContent();
  expect(lead).toMatch(
    /^OOM KILL IN ~\d+ MIN It is growing into its memory limit.*request 2 GiB.*limit 4.5 GiB/,
  );
  // The plan has not rehearsed a higher limit, so the step is the review that does.
  const [, words = '', amount] =
    /kubectl evictrank (review .* --raise-limits) .* recommended (\d+Mi)/.exec(lead ?? '') ?? [];
  const session = startSession({ nowMs: fixedMoment() });
  const { stdout } = await session.run(...words.split(' '), ...demo.sourceFlags);
  session.end();
  expect(stdout).toMatch(new RegExp(`name: indexer.*limits:\\s+memory: ${amount}`, 's'));
  expect(await page.locator('details', { hasText: 'Other steps' }).textContent()).toContain(
    'kubectl rollout restart -n search deployment/indexer',
  );
});

it('has one row for the evictions that recur on a node, and each row has its cause', async () => {
  const page = await demo.open('#/evictions', 'accounts/audit-spool');
  await expect
    .poll(() => page.locator('.incident__text', { hasText: 'thumbnailer' }).allTextContents())
    .toEqual([expect.stringMatching(/^\d evictions for memory on ip-10-0-1-61: .*system services/i)]);
});

describe('the search box', () => {
  it.each([
    ['0-1-8', '#/nodes/ip-10-0-1-8'],
    ['deploy/indexer', '#/workloads/search/indexer?kind=Deployment'],
    ['Audit-Sp', '#/pods/accounts/audit-spool'],
    ['preview-cache', '#/evictions?search=preview-cache'],
  ])('leads from %s to %s with the keyboard', async (text, hash) => {
    const page = await demo.open('#/nodes', diskNode);
    await page.keyboard.type(`/${text}\n`);
    await expect.poll(() => new URL(page.url()).hash).toBe(hash);
  });

  it('opens the match that is clicked', async () => {
    const page = await demo.open('#/nodes', diskNode);
    await page.getByRole('combobox', { name: 'Find' }).fill('ingress');
    await page.getByRole('option', { name: 'ingress/ingress-nginx pod' }).click();
    await page.getByRole('heading', { level: 1, name: 'ingress-nginx' }).waitFor();
  });
});

it('explains the past eviction by disk', async () => {
  const page = await demo.open('#/evictions/batch/preview-cache', 'Why this pod');
  expect(await page.locator('main').textContent()).not.toMatch(/memory/i);
  const { pressure } = await demo.service.json<PastEviction>('/api/v1/evictions/batch/preview-cache');
  expect(pressure?.cause).toMatch(/16\.\d GiB available.*down from 3\d(\.\d)? GiB.*accounts\/audit-spool/);
  expect(pressure?.why).toContain('rank 1 for disk: it used 3 GiB');
  expect(pressure?.points).toHaveLength(7);
});

it.each([
  ['#/pods/batch/preview-cache', 'This pod was evicted from'],
  ['#/pods?search=preview-cache', 'The search matches'],
  ['#/evictions?search=preview&namespace=batch', '1 eviction for disk space'],
  ['#/evictions/batch/preview-cache', 'What would have prevented it'],
])('finds the evicted pod at %s', async (hash, text) => {
  // The browser logs the 404 of a pod that is gone.
  const page = await demo.open(hash, text, { mayComplain: true });
  expect(await page.locator('main').textContent()).toMatch(/preview-cache|1 eviction/);
});

it('labels the memory values in the row of a node that is short of disk', async () => {
  const page = await demo.open('#/nodes', diskNode);
  for (const label of ['Lowest', 'At threshold', 'System services', 'Over request']) {
    const cells = await page.locator(`td[data-label="${label}"]`).allTextContents();
    expect(
      cells.map((text) => text.endsWith('memory')),
      label,
    ).toEqual([false, true, false, false]);
  }
});

describe('the nearest danger', () => {
  let pods: PodList['pods'];
  let nodes: NodeList['nodes'];
  let nowMs: number;
  beforeAll(async () => {
    const list = await demo.service.json<PodList>('/api/v1/pods?sort=danger&limit=1000');
    const isNear = ({ danger }: { danger: { state: string } | null }) =>
      /evicting|tight/.test(danger?.state ?? '');
    pods = list.pods.filter(isNear);
    nodes = (await demo.service.json<NodeList>('/api/v1/nodes')).nodes.filter(isNear);
    nowMs = Date.parse(list.evaluatedAt);
  });

  async function run(words: readonly string[], terminal = {}) {
    const session = startSession({ nowMs, environment: { NO_COLOR: '1' }, ...terminal });
    const result = await session.run(...words, ...demo.sourceFlags);
    session.end();
    return result;
  }

  const podsThatDiffer = (shown: ReadonlyMap<string, ShownDanger>) =>
    pods
      .map(({ namespace, pod, danger }) => ({ pod, danger, shown: shown.get(`${namespace}/${pod}`) }))
      .filter(
        ({ danger, shown }) => !agrees(shown, danger?.cause ?? '', Number(danger?.distance ?? Number.NaN)),
      );

  /** A table of nodes is about their signals, and limits are listed next to it. */
  const nodesThatDiffer = (shown: ReadonlyMap<string, ShownDanger>) =>
    nodes
      .filter(({ danger }) => !danger.cause.endsWith('_limit'))
      .map(({ node, danger }) => ({ node, danger, shown: shown.get(node) }))
      .filter(({ danger, shown }) => !agrees(shown, danger.cause, danger.distance ?? Number.NaN));

  it('is memory, disk or a limit in the API', () => {
    const causes = new Set(pods.map(({ danger }) => danger?.cause));
    expect(causes).toEqual(new Set(['memory.available', 'imagefs.available', 'memory_limit']));
    expect(pods.find(({ pod }) => pod === 'report-scratch')).toMatchObject({
      danger: { cause: 'imagefs.available', state: 'evicting', rank: 1, distance: 0 },
      distanceBytes: expect.toSatisfy((bytes: number) => bytes > 2 ** 33),
    });
  });

  it('is the same in the commands', async () => {
    expect(podsThatDiffer(dangersInTable((await run(['pods', '-owide'])).stdout, 'EVICTED AFTER'))).toEqual(
      [],
    );
    expect(nodesThatDiffer(dangersInTable((await run(['nodes', '-owide'])).stdout, 'HEADROOM'))).toEqual([]);
    const listed = JSON.parse((await run(['pods', '-ojson'])).stdout).pods;
    expect(listed).toEqual(
      expect.arrayContaining(pods.map(({ pod, danger }) => expect.objectContaining({ pod, danger }))),
    );
  });

  it('is the same on the page', async () => {
    const list = await demo.open('#/pods', 'report-scratch');
    await list.setViewportSize({ width: 1366, height: 6000 });
    await expect.poll(async () => podsThatDiffer(await dangersOnPage(list, 'Nearest danger'))).toEqual([]);
    const page = await demo.open('#/nodes', diskNode);
    expect(nodesThatDiffer(await dangersOnPage(page, 'Headroom'))).toEqual([]);
  });

  it('is the same on the dashboards', async () => {
    const texts = [(await demo.service.get('/metrics')).body];
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: nowMs, texts }]));
    onTestFinished(() => prometheus.stop());
    const store = { prometheus, endSeconds: Math.ceil(nowMs / 1000) };
    for (const { node, danger } of nodes.filter((one) => !one.danger.cause.endsWith('_limit'))) {
      const [left] = await seriesInPanel(store, 'Left until evictions', { node });
      expect(left?.samples[0]?.[1], node).toBe(danger.distance);
    }
    expect(podsThatDiffer(await dangersInPanel(store))).toEqual([]);
  });

  it('leads the page of a pod, which folds memory', async () => {
    const page = await demo.open('#/pods/batch/report-scratch', 'low on imagefs.available');
    expect(await page.locator('main section').first().textContent()).toMatch(
      /^EVICTED NEXT Its node has a full disk.* 1st to be evicted/,
    );
    expect(await page.locator('.queue__pod').textContent()).toContain('#1 batch/report-scratch');
    expect(await page.getByRole('region', { name: 'Now' }).isVisible()).toBe(false);
  });

  it('is all that a terminal shows, and --verbose has memory too', async () => {
    const terminal = { isTerminal: true, columns: 100 };
    for (const words of [
      ['pod', 'batch/report-scratch'],
      ['node', diskNode],
    ]) {
      const folded = (await run(words, terminal)).stdout;
      const whole = (await run([...words, '--verbose'])).stdout;
      expect(folded).toMatch(/has a full disk\.\n(pod .*\n)?cause +accounts\/audit-spool holds/);
      expect(folded).not.toMatch(/Eviction for memory|: memory,/);
      expect(whole.indexOf('imagefs.available')).toBeLessThan(whole.search(/Eviction for memory|: memory,/));
    }
    const { stdout, stderr } = await run(['pods'], terminal);
    expect(stdout).toMatch(/^ip-\S+ .*in danger\. Eviction order:/);
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`${diskNode}: add --signal imagefs.available`);
    expect((await run(['nodes'], terminal)).stdout).toMatch(/report-scratch +(disk|imagefs)/);
  });
});
