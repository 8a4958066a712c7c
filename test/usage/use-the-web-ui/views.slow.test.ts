import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { writeRuleFiles } from '../../../demo/rule-files.ts';
import { count } from '../../../src/base/foundation/words.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import type { EvictionList } from '../../../src/show/answers/incidents/past.ts';
import type { NodeDetail, NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import type { Simulation } from '../../../src/show/answers/simulation.ts';
import type { WorkloadRatios } from '../../../src/show/answers/workloads/workload-ratios.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { tabTo } from '../../show/web/browser.ts';
import { startDemoPage } from './demo-page.ts';

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

let demo: Awaited<ReturnType<typeof startDemoPage>>;
let { service, open } = {} as typeof demo;
beforeAll(async () => {
  demo = await startDemoPage();
  ({ service, open } = demo);
});
afterAll(() => demo?.stop());

const seedNode = `#/nodes/${caseNodes.seed}`;

/** Every view, with a text that it shows once it is rendered. */
const views = {
  'the overview': ['#/', '−7d'],
  'the nodes': ['#/nodes', 'First in line'],
  'a node': [seedNode, 'Evicted after'],
  'a node in danger': [`#/nodes/${caseNodes.underPressure}`, 'evictions begin at'],
  'a scenario': [
    `${seedNode}/simulate?extra-node-usage=2088Mi&pod=prod/api-7d9f,priority=-1000`,
    'evicts 3 pods',
  ],
  'a node without data': [`#/nodes/${caseNodes.scrapeHole}`, 'data is missing'],
  'the pods': ['#/pods', 'QoS class'],
  'a pod': ['#/pods/ingress/ingress-nginx', 'What would change it'],
  'the workloads': ['#/workloads', 'New request'],
  'the capacity': ['#/capacity', 'Can remove'],
  'the history': ['#/evictions', 'evictions for memory'],
  'a workload': ['#/workloads/shop/checkout', 'Peak with cache'],
  'the kills of a workload': ['#/workloads/media/transcoder', 'Raise the limit of app to'],
  'an eviction': ['#/evictions/media/thumbnailer', 'evictions start'],
  'a message': ['#/message', 'Message of an evicted pod'],
  'the data': ['#/data', 'History read'],
} as const;

type Violation = { readonly id: string; readonly nodes: readonly { readonly target: readonly string[] }[] };
type Axe = { run(options: { resultTypes: string[] }): Promise<{ violations: Violation[] }> };

describe('every view', () => {
  const looks = [
    { colorScheme: 'light', viewport: { width: 1280, height: 900 } },
    { colorScheme: 'dark', viewport: { width: 390, height: 800 } },
  ] as const;
  const cases = Object.entries(views).flatMap(([name, [hash, text]]) =>
    looks.map((look) => ({ name, hash, text, look, scheme: look.colorScheme })),
  );

  it.each(cases)('$name, $scheme, is accessible and fits its screen', async ({ hash, text, look }) => {
    const page = await open(hash, text, look);
    await page.evaluate(axeSource);
    const violations = await page.evaluate(async () => {
      const { axe } = window as unknown as { axe: Axe };
      // All rules run. Describing each element that passes would take longer than checking it.
      const { violations } = await axe.run({ resultTypes: ['violations'] });
      return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target).join(', ')}`);
    });
    expect(violations).toEqual([]);
    const overflowPx = await page.evaluate(
      () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
    );
    expect(overflowPx).toBe(0);
  });
});

it("a workload's verdict has its peak next to its step", async () => {
  const page = await open(...views['a workload']);
  expect(await page.getByLabel('Verdict').textContent()).toMatch(/^Raise the request.*It peaked at/);
});

/** Names of the rows, top to bottom. A shortened one is read from its tooltip. */
const names = (page: Page) =>
  page.locator('tbody th a').evaluateAll((links) =>
    links.map((link) => {
      const short = link.querySelector<HTMLElement>('.short-name');
      const text = link.textContent ?? '';
      return short ? text.replace(short.textContent ?? '', short.title) : text;
    }),
  );

describe('a pasted message', () => {
  it.each([
    ['The node was low on resource: memory.', 'What would have helped'],
    ['pods ranked for eviction prod/api-7d9f logging/log-shipper', 'The kubelet ranked prod/api-7d9f 1st'],
  ])('is explained: %s', async (message, text) => {
    const page = await open(...views['a message']);
    await page.getByRole('textbox').fill(message);
    await page.getByRole('button', { name: 'Explain' }).click();
    expect(await page.getByRole('region', { name: 'Explanation' }).textContent()).toContain(text);
  });
});

describe('the overview', () => {
  async function openOverview(): Promise<Page> {
    const page = await open(...views['the overview']);
    await expect.poll(() => page.getByText(/^Loading /).count()).toBe(0);
    await page.locator('.danger [data-pod]').first().waitFor({ state: 'attached' });
    return page;
  }

  it('has the figures of the API, in at most 100 words besides the requests', async () => {
    const { dangerCounts } = await service.json<DangerList>('/api/v1/dangers');
    const { evictions, unattributed } = await service.json<EvictionList>('/api/v1/evictions');
    const { kills } = await service.json<KillList>('/api/v1/kills');
    // The first value of a counter has no time, and may be from before the period.
    const dated = unattributed.filter(({ after }) => after !== null);
    const evicted = dated.reduce((sum, one) => sum + one.count, evictions.length);
    const page = await openOverview();
    expect(await page.locator('.figure').allTextContents()).toEqual([
      `${dangerCounts.now} critical now`,
      `${dangerCounts.soon + dangerCounts.any_time} at risk`,
      `${count(evicted, 'eviction')} in 4 h`,
      `${count(kills.length, 'OOM kill')} in 4 h`,
    ]);
    expect(await page.locator('.dangers__more').textContent()).toBe(`${dangerCounts.steady} steady`);
    expect(await page.locator('.dangers .legend').textContent()).toContain('within request');
    const lanes = await page
      .locator('.timeline__lane')
      .evaluateAll((all) => all.map((lane) => lane.ariaLabel));
    const sum = (end: RegExp) => lanes.reduce((total, text) => total + Number(text?.match(end)?.[1] ?? 0), 0);
    expect([sum(/(\d+) eviction/), sum(/(\d+) OOM kill/)]).toEqual([evicted, kills.length]);
    const { workloads } = await service.json<WorkloadRatios>('/api/v1/workload-ratios?list=overview');
    expect(workloads.filter(({ requestBytes }) => requestBytes === 0)).toHaveLength(5);
    await expect.poll(() => page.locator('.requests tbody tr:has(th)').count()).toBe(workloads.length);
    const sentences = await page.locator('.requests li').allTextContents();
    expect(sentences.join(' ').split(/\s+/).length).toBeLessThanOrEqual(80);
    await page.locator('.requests').evaluate((requests) => requests.remove());
    const words = (await page.locator('main').innerText()).split(/\s+/).filter((word) => /\w/.test(word));
    expect(words.length).toBeLessThanOrEqual(100);
  });

  it('shows the step of a danger with the keyboard only', async () => {
    const [first] = (await service.json<DangerList>('/api/v1/dangers')).dangers;
    const page = await openOverview();
    await tabTo(page, 'Fix');
    await page.keyboard.press('Enter');
    expect((await page.locator('.step code').textContent())?.trim()).toBe(first?.step?.command);
  });

  it('names the node of a cell, and opens it', async () => {
    const page = await openOverview();
    const grid = page.getByRole('region', { name: 'Nodes' });
    expect(await grid.textContent()).toContain('1 unknown');
    await grid.getByText('?', { exact: true }).hover();
    await grid.getByRole('link', { name: caseNodes.scrapeHole }).waitFor();
    await grid.getByText('?', { exact: true }).click();
    await page.getByRole('heading', { level: 1, name: caseNodes.scrapeHole }).waitFor();
  });
});

describe('the nodes', () => {
  it('start with those that need attention, and are sorted by headroom', async () => {
    const { nodes } = await service.json<NodeList>('/api/v1/nodes');
    const evicting = nodes.filter(({ state }) => state === 'evicting');
    expect(evicting.length).toBeGreaterThan(0);
    const page = await open('#/nodes', 'First in line', { viewport: { width: 1280, height: 1600 } });
    expect((await names(page)).slice(0, evicting.length)).toEqual(evicting.map(({ node }) => node));
    expect(await names(page)).toEqual(nodes.map(({ node }) => node));
    await page.getByRole('button', { name: 'Node' }).click();
    await expect.poll(() => names(page)).toEqual(nodes.map(({ node }) => node).sort());
    expect(new URL(page.url()).hash).toBe('#/nodes?sort=Node');
    await page.getByRole('searchbox').fill('10-0-1-8');
    await expect.poll(() => names(page)).toEqual([caseNodes.seed]);
  });
});

describe('a node', () => {
  it.each(['now', 'peak'])('has the order of the API, basis %s', async (basis) => {
    const { nodes } = await service.json<NodeList>('/api/v1/nodes');
    const page = await open('#/nodes', 'First in line');
    for (const { node } of nodes) {
      const { pods } = await service.json<NodeDetail>(`/api/v1/nodes/${node}?basis=${basis}`);
      await page.goto(`${service.url}/#/nodes/${node}?basis=${basis}`);
      await page.getByRole('heading', { level: 1, name: node }).waitFor();
      await expect.poll(() => names(page)).toEqual(pods.map(({ namespace, pod }) => `${namespace}/${pod}`));
    }
  });

  it('in danger shows its entry of the list, with the command to run', async () => {
    const node = caseNodes.underPressure;
    const { dangers } = await service.json<DangerList>('/api/v1/dangers');
    const { cause, hitText, step } = dangers.find(({ subject }) => subject === node) ?? {};
    const page = await open(`#/nodes/${node}`, 'evictions begin at', {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    const state = await page.getByRole('region', { name: 'Danger' }).textContent();
    expect(state).toContain(`now Out of memory${cause?.sentence} First in line: ${hitText}.`);
    await page.getByRole('button', { name: 'Copy' }).first().click();
    await page.getByRole('button', { name: 'Copied' }).waitFor();
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(step?.command);
    expect(await page.locator('del').count()).toBe(0);
  });

  it('links to its own evictions in the history', async () => {
    const page = await open(`#/nodes/${caseNodes.underPressure}`, 'evicted in the last hour');
    await page.getByRole('link', { name: /evicted in the last hour/ }).click();
    await expect.poll(() => page.getByRole('searchbox').inputValue()).toBe(caseNodes.underPressure);
  });

  it('can be shown as it was an hour ago, with its pods, and then as it is now', async () => {
    const page = await open(seedNode, 'Evicted after');
    await page.getByRole('combobox', { name: 'Time' }).selectOption('1 hour ago…');
    await page.getByText('Prometheus does not store them').waitFor();
    expect(new URL(page.url()).hash).toMatch(/\?at=\d{4}-\d\d-\d\dT\d\d:\d\dZ$/);
    await page.getByRole('link', { name: 'logging/log-shipper' }).last().click();
    await page.getByText(/^At that time: .*first/i).waitFor();
    await page.getByRole('link', { name: 'Go to the present' }).click();
    await expect.poll(() => new URL(page.url()).hash).toBe('#/pods/logging/log-shipper');
  });
});

describe('the links of alerts', () => {
  const rules = writeRuleFiles('SERVICE')
    .map((file) => readFileSync(file, 'utf8'))
    .join('');
  const linksOf = (name: string) => new Set(rules.match(new RegExp(`(?<=${name}: SERVICE/).*`, 'g')));
  const labels: Record<string, string> = {
    node: caseNodes.underPressure,
    namespace: 'search',
    workload: 'indexer',
  };
  const targets = {
    [`#/nodes/${caseNodes.underPressure}`]: 'Out of memory',
    '#/evictions': 'thumbnailer',
    '#/workloads/search/indexer?kind=': 'It reached its memory limit of 4.5 GiB',
    '#/nodes': 'First in line',
    '#/data': 'History read',
  };

  it('open views of the present', async () => {
    const { pods } = await service.json<PodList>('/api/v1/pods?namespace=search&workload=indexer');
    const pod = pods[0]?.pod ?? '';
    const values: Record<string, string> = { ...labels, pod };
    const expected = { ...targets, [`#/pods/search/${pod}`]: 'memory limit' };
    const hashes = [...linksOf('dashboard_url')].map((link) =>
      link
        .replace(/\{\{ with .*end \}\}/, '')
        .replace(/\{\{ (?:urlquery )?\$labels\.(\w+) \}\}/g, (_, name) => values[name] ?? ''),
    );
    expect(new Set(hashes)).toEqual(new Set(Object.keys(expected)));
    const page = await open('#/message', 'Message');
    for (const [hash, text] of Object.entries(expected)) {
      await page.goto(`${service.url}/${hash}`);
      await expect.poll(() => page.locator('main').textContent()).toContain(text);
    }
  });

  it('open runbook pages whose own links work', async () => {
    const urls = new Set([...linksOf('runbook_url')].map((path) => `${service.url}/${path}`));
    expect(urls.size).toBe(rules.match(/- alert:/g)?.length);
    for (const url of urls) {
      const response = await fetch(url);
      expect(response.status, url).toBe(200);
      for (const [, link = ''] of (await response.text()).matchAll(/href="([^":]+)"/g)) {
        const found = new URL(link, url);
        if (found.origin === service.url) urls.add(found.href);
      }
    }
  });

  it('lead from a past time to the actions', async () => {
    const page = await open(`#/nodes/${caseNodes.underPressure}?at=-5m`, 'was evicting');
    expect(await page.locator('main').textContent()).not.toContain('evicting now');
    await page.getByRole('link', { name: 'Go to the present' }).click();
    await page.getByRole('button', { name: 'Copy' }).first().waitFor();
  });
});

const evicted = (page: Page) => page.locator('del').allTextContents();
const daemonsField = 'More used by system services';

describe('the simulator', () => {
  it('shows the answer of the API', async () => {
    const page = await open(
      `${seedNode}/simulate?extra-node-usage=2088Mi&threshold=5%25&minimum-reclaim=1Gi&pod=data/redis-cache,request=1Gi`,
      'The kubelet evicts',
    );
    const response = await fetch(`${service.url}/api/v1/simulations`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({
        node: caseNodes.seed,
        extraNodeUsageBytes: '2088Mi',
        threshold: '5%',
        minimumReclaim: '1Gi',
        pods: [{ namespace: 'data', pod: 'redis-cache', requestBytes: '1Gi' }],
      }),
    });
    const { evictions, survivors } = (await response.json()) as Simulation;
    const nameOf = ({ namespace, pod }: Simulation['firstKilled'][number]) => `${namespace}/${pod}`;
    expect(evictions.length).toBeGreaterThan(1);
    expect(await evicted(page)).toEqual(evictions.map(nameOf));
    expect(await names(page)).toEqual([...evictions, ...survivors].map(nameOf));
  });

  it('simulates the values of the form, and keeps them in the address', async () => {
    const page = await open(`${seedNode}/simulate`, 'The kubelet evicts nothing', {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await page.getByLabel(daemonsField).fill('2088Mi');
    await page.getByLabel('Pod with other values').selectOption('prod/api-7d9f');
    await page.getByLabel('Priority').fill('-1000');
    await page.getByRole('button', { name: 'Simulate' }).click();
    const expected = ['logging/log-shipper', 'ingress/ingress-nginx', 'prod/api-7d9f'];
    await expect.poll(() => evicted(page)).toEqual(expected);
    const { hash } = new URL(page.url());
    expect(hash).toBe(`${seedNode}/simulate?extra-node-usage=2088Mi&pod=prod/api-7d9f,priority=-1000`);

    await page.getByRole('button', { name: 'Copy command' }).click();
    await page.getByRole('button', { name: 'Copied' }).waitFor();
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(
      `evictrank simulate --node ${caseNodes.seed} --extra-node-usage 2088Mi --pod prod/api-7d9f,priority=-1000`,
    );

    const second = await open(hash, 'The kubelet evicts');
    expect(await evicted(second)).toEqual(expected);
    await second.getByRole('link', { name: 'Reset' }).click();
    await expect.poll(() => evicted(second)).toEqual([]);
  });

  it('works with the keyboard only', async () => {
    const page = await open('#/nodes', 'First in line');
    await tabTo(page, caseNodes.seed);
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Simulate' }).waitFor();
    await tabTo(page, 'Simulate');
    await page.keyboard.press('Enter');
    await page.getByLabel(daemonsField).waitFor();
    await tabTo(page, daemonsField);
    await page.keyboard.type('888Mi');
    await page.keyboard.press('Enter');
    await expect.poll(() => evicted(page)).toEqual(['logging/log-shipper']);
  });
});

describe('the pods', () => {
  it('can be filtered by group and searched, and the address keeps the filters', async () => {
    const page = await open('#/pods', 'QoS class');
    await page.getByRole('combobox', { name: 'Group' }).selectOption('exceeds_request');
    await page.getByRole('searchbox').fill('ingress');
    await expect.poll(() => names(page)).toEqual(['ingress/ingress-nginx']);
    expect(new URL(page.url()).hash).toBe('#/pods?group=exceeds_request&search=ingress');
  });

  it('can be filtered by namespace, and shows the week in place of the present', async () => {
    const page = await open('#/pods', 'QoS class');
    const titles = () => page.getByRole('columnheader').allTextContents();
    await page.getByRole('combobox', { name: 'Namespace' }).selectOption('ingress');
    await expect
      .poll(async () => new Set((await names(page)).map((name) => name.split('/')[0])))
      .toEqual(new Set(['ingress']));
    expect(await titles()).toHaveLength(10);
    await page.getByRole('combobox', { name: 'Memory use' }).selectOption('peak');
    await expect.poll(async () => (await titles()).join()).toContain('Rank at peak');
    expect((await titles()).join()).not.toMatch(/Used|Nearest danger/);
    expect(await page.locator('[aria-sort=descending]').textContent()).toBe('Peak / request');
  });

  it('shows no peak as the usage', async () => {
    const page = await open('#/pods?sort=-usage&basis=peak', 'Rank at peak');
    expect(await page.getByRole('columnheader').allTextContents()).not.toContain('Used');
  });

  it('that the overview counts are behind its link, which names those that it leaves out', async () => {
    const page = await open('#/', 'more than they request');
    const line = page.locator('.requests li').first();
    const pods = Number.parseInt((await line.textContent()) ?? '', 10);
    await line.getByRole('link').click();
    await page.getByText(`${pods} pods`, { exact: true }).waitFor();
    await page.getByRole('link', { name: 'never evicted' }).click();
    await expect.poll(() => page.locator('td[data-label=Group]').first().textContent()).toBe('never evicted');
  });

  it('can be filtered by priority, and sorted by a heading', async () => {
    const page = await open('#/pods', 'QoS class');
    const { pods } = await service.json<PodList>('/api/v1/pods?sort=-usage&min_priority=100&limit=5');
    await page.getByRole('combobox', { name: 'Priority' }).selectOption('100');
    await page.getByRole('button', { name: 'Used' }).click();
    await expect
      .poll(async () => (await names(page)).slice(0, 5))
      .toEqual(pods.map(({ namespace, pod }) => `${namespace}/${pod}`));
  });
});

it('the history has every OOM kill of the API in a row with its cause', async () => {
  const { kills } = await service.json<KillList>('/api/v1/kills');
  const page = await open('#/evictions', `${kills[0]?.reason}`);
  const rows = await page.locator('.incident__text', { hasText: 'OOM kill' }).allTextContents();
  expect(rows.reduce((sum, row) => sum + Number.parseInt(row, 10), 0)).toBe(kills.length);
});

describe('an eviction', () => {
  it('is explained on one screen', async () => {
    const page = await open(...views['the history']);
    await page.locator('.incident', { hasText: 'for memory' }).getByRole('button').first().click();
    await page.locator('tbody th a').first().click();
    await page.getByRole('heading', { level: 1, name: /^Why was .* evicted/ }).waitFor();
    await page.getByText('Eviction order just before').waitFor();
    await page.getByText('evictions begin at').waitFor();
  });
});

it('a simulation has the same outcome for a killed pod in its headline and its row', async () => {
  const { pods } = await service.json<PodList>('/api/v1/pods?namespace=data&search=redis-cache');
  const [{ node, pod } = { node: '', pod: '' }] = pods;
  const page = await open(`#/nodes/${node}/simulate?pod=data/${pod},usage=3Gi`, 'OOM-killed');
  expect(await page.getByRole('row', { name: `data/${pod}` }).textContent()).toContain('OOM-killed');
});

describe('a pod', () => {
  it('shows its rank, its neighbors, its peaks and what would change it', async () => {
    // If Prometheus is busy, the containers may be queried again at the next refresh.
    const page = await open('#/pods/ingress/ingress-nginx', 'oom_score_adj');
    const text = () => page.locator('main').textContent();
    await expect.poll(text).toMatch(/Above the request of 256 MiB in (\d) of \1 hour/);
    expect(await text()).toContain('Rank 2 of 6');
    expect(await text()).toContain('logging/log-shipper is evicted before ingress/ingress-nginx');
    await page.getByText('Why it has its rank').click();
    await page.getByRole('link', { name: /^Simulate ?: A memory request of .* would cover/ }).click();
    await expect.poll(() => page.getByLabel('Request').first().inputValue()).toMatch(/^\d+Mi$/);
    await page.getByText('ingress/ingress-nginx stays. Without the change, it would be evicted.').waitFor();
  });

  it('links to a shortage with its advised request, which it then survives', async () => {
    const page = await open('#/pods/ingress/ingress-nginx', 'Simulate a shortage');
    const advice = await page.getByText('The review of its workload says').textContent();
    await page.getByRole('link', { name: /^Simulate a shortage/ }).click();
    await expect.poll(() => evicted(page)).toContain('logging/log-shipper');
    expect(await evicted(page)).not.toContain('ingress/ingress-nginx');
    expect(advice).toContain(`to ${await page.getByLabel('Request').first().inputValue()}`);
    await page.getByLabel('Request').first().fill('256Mi');
    await page.keyboard.press('Enter');
    await expect.poll(() => evicted(page)).toContain('ingress/ingress-nginx');
  });

  it('that is gone leads to the other pods, without an error', async () => {
    const page = await open('#/pods/prod/nobody', 'There is no pod prod/nobody', { mayComplain: true });
    await page.getByRole('link', { name: 'See the pods in prod' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });
});

describe('the workloads', () => {
  it('have a bar of peak against request, and the new request next to the request', async () => {
    await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    const page = await open('#/workloads?namespace=ingress', 'New request');
    const [row] = (await service.json<WorkloadList>('/api/v1/workloads?namespace=ingress')).workloads;
    const widths = await page
      .locator('tbody .usage > span')
      .evaluateAll((all) => all.map((part) => part.getBoundingClientRect().width));
    const [request = 0, , over = 0] = widths;
    expect(request / (request + over)).toBeCloseTo(Number(row?.requestBytes) / Number(row?.peakBytes), 2);
    expect(await page.locator('td[data-label=Request] + td').getAttribute('data-label')).toBe('New request');
  });

  it('of a mistyped namespace lead to the nearest one', async () => {
    const page = await open('#/workloads?namespace=Ingress', 'No pods found in namespace Ingress.');
    await page.getByRole('button', { name: 'Show ingress' }).click();
    await expect.poll(() => page.title()).toBe('Workloads in ingress · evictrank');
  });
});
