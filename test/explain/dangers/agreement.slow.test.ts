import * as fc from 'fast-check';
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { headlines, states } from '../../../dashboards/source/look.ts';
import { dangerKinds } from '../../../src/explain/dangers/danger.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import type { NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import { createPodChooser } from '../../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { scrapedSeries } from '../../dashboards/exported-history.ts';
import { startSession } from '../../show/cli/session.ts';
import { startApi } from '../../show/service/api/api-server.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { servePage } from '../../show/web/page-server.ts';
import { seriesInPanel } from '../../show/web/threat-views.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { arbitraryCluster } from './sample-clusters.ts';

const session = startSession();
afterAll(session.end);
const browser = await startBrowser();
afterAll(() => browser.close());

const clusters = await fc.sample(arbitraryCluster, { seed: 5, numRuns: 40 });
const urgencies = ['steady', 'past', 'any_time', 'soon', 'now'];

function seriesOf(text: string, name: string): { labels: Record<string, string>; value: number }[] {
  return [...text.matchAll(new RegExp(`^${name}\\{(.*)\\} (\\S+)$`, 'gm'))].map(([, labels = '', value]) => ({
    labels: Object.fromEntries([...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map((one) => one.slice(1))),
    value: Number(value),
  }));
}

function exported(snapshot: Snapshot, isCompact: boolean): string[][] {
  const text = [...renderSnapshot(snapshot, 0, [], isCompact ? createPodChooser() : undefined)].join('');
  const idOf = (labels: Record<string, string>) =>
    [labels.kind, labels.node, labels.namespace, labels.workload_kind, labels.workload].join();
  const levels = seriesOf(text, 'evictrank_danger_urgency');
  const urgency = new Map(levels.map(({ labels, value }) => [idOf(labels), value]));
  expect(urgency.size, 'distinct series').toBe(levels.length);
  return seriesOf(text, 'evictrank_danger_position')
    .sort((a, b) => a.value - b.value)
    .map(({ labels }) => [
      labels.kind ?? '',
      labels.node ?? `${labels.namespace}/${labels.workload}`,
      urgencies[urgency.get(idOf(labels)) ?? -1] ?? '',
      labels.cause ?? '',
      labels.step ?? '',
    ]);
}

test('command, API and metrics have the same dangers in the same order', async () => {
  const seen = new Set<string>();
  for (const snapshot of clusters) {
    const api = await startApi(snapshot);
    const { dangers } = (await api.get('/api/v1/dangers')).body as DangerList;
    const file = session.file('snapshot.json', serializeSnapshot(snapshot, 'test'));
    const printed = await session.run('--snapshot', file, '-o', 'json');
    expect(JSON.parse(printed.stdout.replaceAll(` --snapshot=${file}`, '')).dangers).toEqual(dangers);
    const rows = dangers.map((one) => [
      one.kind,
      one.subject,
      one.when,
      one.cause.name,
      one.step?.command ?? '',
    ]);
    expect(exported(snapshot, false)).toEqual(rows);
    expect(exported(snapshot, true)).toEqual(rows);
    for (const { kind } of dangers) seen.add(kind);
  }
  // The generated clusters count no inodes, and a snapshot file has no ends.
  expect(dangerKinds.filter((kind) => !seen.has(kind))).toEqual(['inodes', 'evicted', 'oom_killed']);
});

test.each([false, true])(
  'the dashboards have the dangers and states of the API; compact: %s',
  async (isCompact) => {
    const timeMs = fixedMoment();
    const prometheus = await startPrometheusWith(
      clusters.flatMap((snapshot, i) => {
        const texts = [...renderSnapshot(snapshot, 0, [], isCompact ? createPodChooser() : undefined)];
        return scrapedSeries([{ timeMs, texts }]).map((one) => ({
          ...one,
          labels: { ...one.labels, cluster: `c${i}` },
        }));
      }),
    );
    onTestFinished(() => prometheus.stop());
    for (const [i, snapshot] of clusters.entries()) {
      const shown = async (title: string, query = 0) => {
        const store = { prometheus, endSeconds: Math.ceil(timeMs / 1000) };
        const series = await seriesInPanel(store, title, { cluster: `c${i}` }, query);
        return series.map(({ metric, samples }) => ({ metric, value: Number(samples[0]?.[1]) }));
      };
      const api = await startApi(snapshot);
      const { dangers, dangerCounts, unknownNodes } = (await api.get('/api/v1/dangers')).body as DangerList;
      const { nodes } = (await api.get('/api/v1/nodes')).body as NodeList;
      const first = dangers
        .slice(0, 4)
        .map(({ when, subject, cause }) => [
          when.replace('any_time', 'any spike'),
          expect.stringMatching(`^${subject} .*Cause: ${cause.name}`),
        ]);
      expect(
        (await shown('First 4 dangers')).map(({ metric, value }) => [
          headlines[value]?.text.toLowerCase(),
          metric.text,
        ]),
      ).toEqual(
        first.length > 0 ? first : [[unknownNodes.length > 0 ? 'unknown' : 'fine', expect.any(String)]],
      );
      const all = [...(await shown('Dangers of nodes', 4)), ...(await shown('Dangers of workloads', 3))];
      expect(
        all
          .sort((a, b) => a.value - b.value)
          .map(({ metric: { node, namespace, workload, cause, step } }) => [
            node ?? `${namespace}/${workload}`,
            cause,
            step,
          ]),
      ).toEqual(dangers.map(({ subject, cause, step }) => [subject, cause.name, step?.command ?? '–']));
      for (const [title, count] of [
        ['Critical now', dangerCounts.now],
        ['At risk', dangerCounts.soon + dangerCounts.any_time],
      ] as const) {
        const isUnknown = count === 0 && unknownNodes.length === nodes.length;
        expect((await shown(title))[0]?.value, title).toBe(isUnknown ? undefined : count);
      }
      const rows = (await shown('Nodes')).sort((a, b) => a.value - b.value);
      const listed = [...new Set(dangers.flatMap(({ node, workload }) => (workload ? [] : [node])))];
      for (const state of Object.keys(states).map(Number)) {
        const names = rows
          .filter(({ value }) => Math.floor(value) === state)
          .map(({ metric }) => metric.node);
        const ordered = listed.filter((node) => names.includes(node ?? ''));
        expect(names.slice(0, ordered.length)).toEqual(ordered);
      }
      const wanted = nodes.map(
        ({ node, state }) =>
          [node, unknownNodes.some((one) => one.node === node) ? 'unknown' : state] as const,
      );
      expect(
        new Map(
          rows.map(({ metric, value }) => [metric.node, states[Math.floor(value)]?.text.toLowerCase()]),
        ),
      ).toEqual(new Map(wanted));
      for (const [query, { text }] of Object.values(states).entries()) {
        const [count] = await shown('Nodes by state', query);
        expect(count?.value ?? 0).toBe(wanted.filter(([, state]) => state === text.toLowerCase()).length);
      }
    }
  },
);

/** Opens every row of the overview. */
async function shownOn(page: Page): Promise<string[][]> {
  await page.getByRole('region', { name: 'Dangers' }).waitFor();
  const more = page.getByRole('button', { name: /^\d+ (more|past|steady)/ });
  while ((await more.count()) > 0) await more.dispatchEvent('click');
  await page.locator('.danger > button').evaluateAll((all: HTMLElement[]) => {
    for (const button of all) button.click();
  });
  const parts = ['.danger__name strong', '.danger__name a', '.when', '.danger__step > p', 'code'];
  return page
    .locator('.danger')
    .evaluateAll(
      (rows, selectors) =>
        rows.map((row) => selectors.map((one) => row.querySelector(one)?.textContent?.trim() ?? '')),
      parts,
    );
}

const limitTitle = (when: string): string => (when === 'soon' ? 'OOM kill' : 'Near memory limit');

test('the page has the dangers of the API in the same order', async () => {
  // The week needs a Prometheus, which these services don't have.
  const { page } = await openPage(browser, 'about:blank', { mayComplain: true });
  let compared = 0;
  for (const snapshot of clusters) {
    const server = await servePage(() => snapshot);
    onTestFinished(() => server.close());
    const { dangers } = (await (await fetch(`${server.url}/api/v1/dangers`)).json()) as DangerList;
    await page.goto(server.url);
    expect(await shownOn(page)).toEqual(
      dangers.map(({ kind, when, problem, subject, whenText, cause, step }) => [
        kind === 'memory_limit' ? limitTitle(when) : problem.replace(/^./, (first) => first.toUpperCase()),
        ...[subject, whenText, cause.sentence, step?.command ?? ''],
      ]),
    );
    compared += dangers.length;
  }
  expect(compared).toBeGreaterThan(clusters.length);
});

test("a pod's page leads with the verdict and the step of the command", async () => {
  const { page } = await openPage(browser, 'about:blank');
  const words = new Set<string>();
  const plain = (text: string): string => text.replaceAll(/[\s:\\]|(?<=[KMG]i)B/g, '').toLowerCase();
  for (const snapshot of clusters.slice(0, 12)) {
    const server = await servePage(() => snapshot);
    onTestFinished(() => server.close());
    const file = session.file('snapshot.json', serializeSnapshot(snapshot, 'test'));
    for (const { pod } of snapshot.nodes.slice(0, 2).flatMap(({ pods }) => pods.slice(0, 1))) {
      const name = `${pod.namespace}/${pod.name}`;
      const { stdout } = await session.run('pod', name, '--snapshot', file);
      await page.goto(`${server.url}/#/pods/${name}`);
      await page.getByRole('heading', { level: 1, name: pod.name, exact: true }).waitFor();
      const lead = page.getByRole('region', { name: 'Verdict' });
      words.add(`${await lead.locator('.when').textContent()}`);
      const [verdict = '', command] = await lead.locator('h2, code').allTextContents();
      expect(plain(stdout)).toContain(plain(verdict));
      if (command !== undefined)
        expect(plain(stdout).replace(/onlyasalastresort.*?undone/, '')).toContain(plain(`do ${command}`));
    }
  }
  expect(words.size).toBeGreaterThan(2);
});
