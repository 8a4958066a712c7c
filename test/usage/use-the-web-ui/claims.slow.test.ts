/** No view claims what its data can't support, and each link from an old kill leads to the killed pod. */
// cspell:ignore kcfx bhvg requestfinished requestfailed
import { readFileSync } from 'node:fs';
import type { Browser, Page, Request } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { isHistoryKnown } from '../../../src/rank/ranking/window-coverage.ts';
import type { Status } from '../../../src/show/answers/status.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt } from '../../support/service.ts';

const nowMs = fixedMoment();
const ago = (hours: number): number => nowMs - hours * hourMs;
/** Old kills are dated in steps of four minutes, so these fall into each minute of a step. */
const killsMs = [30, 29, 28, 27].map((hours, i) => ago(hours) + i * minuteMs + 10_000);
const evictedMs = ago(5);

function podOf(name: string, end: string, container: ContainerSpec, more: Partial<PodSpec> = {}): PodSpec {
  const owner = { kind: 'ReplicaSet', name: `${name}-7c9d5f6b8` };
  const place = { namespace: 'shop', node: 'n1', name: `${owner.name}-${end}` };
  return { ...place, owner, workload: { kind: 'Deployment', name }, containers: [container], ...more };
}

const cart = { request: mi(256), limit: mi(512), usage: mi(200) };
const killed = podOf(
  'cart',
  '5kcfx',
  {
    ...cart,
    usage: (timeMs) => mi(killsMs.some((atMs) => timeMs < atMs && timeMs > atMs - 2 * minuteMs) ? 508 : 200),
    restarts: killsMs.map((atMs) => ({ atMs, reason: 'OOMKilled' })),
  },
  { deletedMs: ago(20) },
);
const evicted = podOf(
  'index',
  'x7k2p',
  { request: mi(256), usage: (timeMs) => mi(timeMs > evictedMs - 10 * minuteMs ? 1500 : 300) },
  { end: { atMs: evictedMs, phase: 'Failed', reason: 'Evicted' } },
);
/** Each group has a pod of the class `gold`, so no rank is exact without its value. */
const running = [
  podOf('cart', '7bhvg', cart, { createdMs: ago(20) }),
  podOf('index', 'm4qzd', { request: mi(256), usage: mi(300) }, { createdMs: evictedMs }),
  podOf('api', 'f8n2w', { request: mi(512), usage: mi(1100) }, { priorityClass: 'gold' }),
  podOf('search', 'j6t9c', { request: mi(1024), usage: mi(400) }, { priorityClass: 'gold' }),
];

const claims = {
  week: /\b7-day|\b3 days|this week|(?:in|last) 7 days|By day.*(?:, \d+){6}/,
  endCount: /\b(?:\d+|no)\s*(?:OOM kills?|evictions?)\b(?! (?:threshold|of))|Enough memory:/i,
  exactRank: /#\d|\b[Rr]ank:? \d|\b\d+(?:st|nd|rd|th)\b(?!(?: of \d+)? at the earliest)/,
  eviction: /\b(?:is|be|are) evicted|Evicted (?:after|once)|(?:Earliest rank|Rank at peak): \d+$/im,
};

interface State {
  readonly name: string;
  /** The claim that this state can't support. It supports all others, which shows that the test would see them. */
  readonly lacks: keyof typeof claims;
  /** What some view must say in its place. */
  readonly instead: RegExp;
}

const states: readonly State[] = [
  { name: 'two days of data', lacks: 'week', instead: /2-day peak/ },
  { name: 'no series of kills or evictions', lacks: 'endCount', instead: /OOM kills are unknown/ },
  { name: 'unknown priorities', lacks: 'exactRank', instead: /Earliest rank: ≥1/ },
  { name: 'no memory threshold', lacks: 'eviction', instead: /The kernel kills/ },
];

const views: Readonly<Record<string, readonly string[]>> = {
  overview: ['overview'],
  nodes: ['nodes'],
  'nodes/*': ['nodes/n1', 'nodes/n1?basis=peak', 'nodes/n1?at=-2h'],
  'nodes/*/*': ['nodes/n1/simulate?extra-pod-usage=2Gi'],
  pods: ['pods', 'pods?basis=peak'],
  'pods/*/*': [...running, killed].map(({ name }) => `pods/shop/${name}`),
  workloads: ['workloads'],
  'workloads/*/*': ['cart', 'index', 'api', 'search'].map((name) => `workloads/shop/${name}`),
  capacity: ['capacity'],
  evictions: ['evictions'],
  'evictions/*/*': [`evictions/shop/${evicted.name}`],
  message: ['message'],
  data: ['data'],
};

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

async function startService(lacks: State['lacks']): Promise<{ url: string; stop(): Promise<void> }> {
  const evicts = lacks !== 'eviction';
  const node = {
    name: 'n1',
    capacityBytes: gi(4),
    ...(evicts ? { evictedMs: [evictedMs] } : { allocatableBytes: gi(4) }),
  };
  const pods = [...running, killed, ...(evicts ? [evicted] : [])];
  const cluster = clusterOf({ nowMs, nodes: [node], pods, priorityClasses: { gold: 1000 } });
  const range = { startMs: ago(lacks === 'week' ? 48 : 172), endMs: nowMs + 20 * minuteMs };
  const stepMs = (lacks === 'week' ? 1 : 4) * minuteMs;
  const series = [...seriesOf(cluster, { ...range, usageStepMs: stepMs, stateStepMs: stepMs })].filter(
    ({ labels }) =>
      lacks !== 'endCount' ||
      !/terminated_reason|oom_events|pod_status_reason|kubelet_evictions/.test(labels.__name__ ?? ''),
  );
  const prometheus = await startPrometheusWith(series).then(remembering);
  const flags = [
    '--refresh.interval=30m',
    ...(lacks === 'exactRank' ? [] : ['--priority-classes=gold=1000']),
  ];
  const service = await startServiceAt(nowMs, prometheus.url, flags);
  await service.statusWhen((status) => {
    const { data } = status as unknown as Status;
    return (
      data !== null && isHistoryKnown(data) && data.extras.every(({ ageSeconds }) => ageSeconds !== null)
    );
  });
  return { url: service.url, stop: () => service.stop().then(() => prometheus.stop()) };
}

type Visit = (address: string) => Promise<string>;

/** Opens the page. Each visit waits until the view has no request left, and returns its text. */
async function openVisitor(url: string): Promise<{ page: Page; visit: Visit }> {
  // A pod that is gone gets status 404, which the browser logs.
  const { page } = await openPage(browser, `${url}/#/none`, { mayComplain: true });
  onTestFinished(() => page.close());
  await page.getByText(/^Data .* old/).waitFor();
  const pending = new Set<Request>();
  let started = 0;
  page.on('request', (request) => {
    pending.add(request);
    started++;
  });
  page.on('requestfinished', (request) => pending.delete(request));
  page.on('requestfailed', (request) => pending.delete(request));
  // Effects run after a frame, and an answer can lead to the next request.
  async function isSettled(): Promise<boolean> {
    const [before, wasIdle] = [started, pending.size === 0];
    for (let i = 0; i < 3; i++) await page.evaluate(() => new Promise(requestAnimationFrame));
    return wasIdle && started === before && (await page.getByText(/^Loading .*…$/).count()) === 0;
  }
  async function visit(address: string): Promise<string> {
    await page.goto(`${url}/${address}`);
    await expect.poll(isSettled, { interval: 1 }).toBe(true);
    return textOf(page);
  }
  return { page, visit };
}

/** The text in lines, with folded parts and tooltips, and with each cell after its heading. */
function textOf(page: Page): Promise<string> {
  return page.locator('main').evaluate((main: HTMLElement) => {
    for (const fold of main.querySelectorAll('details')) fold.open = true;
    const all = (selector: string) => [...main.querySelectorAll<HTMLElement>(selector)];
    return [
      // biome-ignore lint/performance/useDomNodeTextContent: only the rendered text has lines
      main.innerText,
      ...all('[title], [aria-label]').map((one) => one.title || one.ariaLabel),
      ...all('td[data-label]').map((cell) => `${cell.dataset.label}: ${cell.textContent}`),
    ].join('\n');
  });
}

async function csvCells(url: string, workload: string): Promise<Record<string, string | undefined>> {
  const text = await (await fetch(`${url}/api/v1/workloads?format=csv&workload=${workload}`)).text();
  const [names = [], cells = []] = text.split('\n').map((line) => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/));
  return Object.fromEntries(names.map((name, i) => [name, cells[i]]));
}

/** The lines of a download, without the markup of a report. */
async function downloaded(url: string, format: string): Promise<string[]> {
  const response = await fetch(`${url}/api/v1/workloads?format=${format}`);
  expect(response.status).toBe(200);
  const text = await response.text();
  return text
    .replace(/<style>.*?<\/style>/s, '')
    .replaceAll(/<\/(?:p|li|t[dh]|h\d|div)>/g, '\n')
    .replaceAll(/<[^>]+>/g, '')
    .split('\n');
}

test('the walk has every route of the page', () => {
  const app = readFileSync(new URL('../../../src/show/web/app.tsx', import.meta.url), 'utf8');
  const routes = [...app.matchAll(/\['([\w/*]+)', \w+Page\]/g)].map(([, route]) => route);
  expect(Object.keys(views)).toEqual(routes);
});

describe.each(states)('with $name', ({ lacks, instead }) => {
  let service: Awaited<ReturnType<typeof startService>>;
  beforeAll(async () => {
    service = await startService(lacks);
  });
  afterAll(() => service?.stop());

  test('every view claims only what is known', async () => {
    const { visit } = await openVisitor(service.url);
    const lines: string[] = [];
    for (const view of Object.values(views).flat())
      lines.push(...(await visit(`#/${view}`)).split('\n').map((line) => `${view}: ${line}`));
    for (const format of ['html', 'patch'])
      lines.push(...(await downloaded(service.url, format)).map((line) => `${format}: ${line}`));
    expect(lines.filter((line) => claims[lacks].test(line))).toEqual([]);
    const text = lines.join('\n');
    expect(text).toMatch(instead);
    for (const [name, claim] of Object.entries(claims)) if (name !== lacks) expect(text).toMatch(claim);
  });

  if (lacks === 'exactRank')
    test('the CSV marks a rank as a bound', async () => {
      expect(await csvCells(service.url, 'index')).toMatchObject({ rank: '1', rankIsLowerBound: 'true' });
    });

  if (lacks === 'endCount')
    test('a pod that is gone, the report and the CSV have unknown kills', async () => {
      const { visit } = await openVisitor(service.url);
      expect(await visit(`#/pods/shop/${killed.name}`)).toContain('OOM kills are unknown');
      expect((await downloaded(service.url, 'html')).join('\n')).toContain('OOM kills: unknown');
      expect(await csvCells(service.url, 'cart')).toMatchObject({ oomKills: '' });
    });

  if (lacks !== 'week') return;
  test('a verdict waits for the kills, and leaving its page cancels that request', async () => {
    const { page, visit } = await openVisitor(service.url);
    await page.route('**/api/v1/kills?*', () => undefined);
    await page.goto(`${service.url}/#/workloads/shop/cart`);
    await page.getByText('Earliest rank').waitFor();
    expect(await page.getByRole('region', { name: 'Verdict' }).count()).toBe(0);
    const cancelled = page.waitForEvent('requestfailed', (request) => request.url().includes('/kills?'));
    await visit('#/nodes');
    expect((await cancelled).failure()?.errorText).toBe('net::ERR_ABORTED');
  });

  test('each link from an old kill finds the killed pod', async () => {
    const { page, visit } = await openVisitor(service.url);
    await visit('#/evictions');
    await page.getByRole('listitem').filter({ hasText: 'OOM kills' }).getByRole('button').click();
    const addressesIn = (selector: string): Promise<string[]> =>
      page.locator(selector).evaluateAll((links) => links.map((link) => link.getAttribute('href') ?? ''));
    const nodes = await addressesIn('[aria-label="OOM kills"] [data-label=Node] a');
    const others = await addressesIn('[aria-label="OOM kills"] th a, .incident:has(table) p a');
    expect(new Set(nodes).size).toBe(killsMs.length);
    for (const address of nodes) {
      await visit(address);
      const row = page.getByRole('table', { name: 'Eviction order' }).getByRole('row', { name: killed.name });
      expect(await row.locator('[data-label=Used]').textContent(), address).toMatch(/^508\sMiB$/);
    }
    expect([...new Set(others)]).toEqual(['#/workloads/shop/cart', `#/pods/shop/${killed.name}`]);
    for (const address of new Set(others)) {
      expect(await visit(address)).toContain('OOM-KILLED');
      expect(await page.getByRole('row', { name: killed.name }).count()).toBe(killsMs.length);
    }
  });
});
