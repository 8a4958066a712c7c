/** Blocks of the manual that are marked `demo` show real output for the cluster of `npm run demo`. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { writeHistory } from '../../../demo/history.ts';
import { priorityClassesFlag } from '../../../demo/service.ts';
import { buildShownCluster } from '../../../demo/shown-cluster.ts';
import { projectFiles } from '../../../scripts/project-files.ts';
import { repositoryWith } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { startBrowser } from '../../show/web/browser.ts';
import { runProcess } from '../../support/process.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt } from '../../support/service.ts';

interface Example {
  readonly page: string;
  readonly command: string;
  readonly shown: string;
}

const pages = projectFiles(/\.md$/);

function examplesOf(program: string): Example[] {
  const block = new RegExp(`\`\`\`console demo\\n\\$ ${program} ?(.*)\\n([^\`]*)\`\`\``, 'g');
  return pages.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(block)].map(([, command = '', shown = '']) => ({
      page,
      command,
      shown,
    })),
  );
}

/** Examples name dates and weekdays, so the day is fixed too. */
const nowMs = Date.parse('2026-06-17T10:30:00Z');
const cluster = buildShownCluster({ nowMs });
const classesFlag = priorityClassesFlag(cluster);

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([]);
  await writeHistory(prometheus.url, cluster, () => undefined);
  prometheus = await remembering(prometheus);
});
afterAll(() => prometheus?.stop());

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: { name: fraud-scorer, namespace: payments }
spec:
  template:
    spec:
      containers:
        - name: app
          image: fraud-scorer
          resources:
            requests:
              memory: 256Mi
`;

/** An example may leave out lines, marked by `…`, and may wrap them differently. */
function expectExcerpt(printed: string, shown: string): void {
  const unwrapped = (text: string): string => ` ${text} `.replaceAll(/\s+/g, ' ');
  let rest = unwrapped(printed);
  for (const part of shown.split(/^ *…$/m).map(unwrapped)) {
    expect(rest.includes(part), `"${part}" is not in:\n${printed}`).toBe(true);
    rest = rest.slice(rest.indexOf(part) + part.length - 1);
  }
}

async function outputOf(command: string, columns: number): Promise<string> {
  const environment = {
    NO_COLOR: '1',
    PATH: process.env.PATH ?? '',
    EVICTRANK_PROMETHEUS_URL: prometheus.url,
    EVICTRANK_PRIORITY_CLASSES: classesFlag.replace('--priority-classes=', ''),
  };
  const session = startSession({ nowMs, isTerminal: true, columns, environment });
  onTestFinished(() => session.end());
  const inRepository = (folder: string): string =>
    join(repositoryWith({ [`${folder}/fraud-scorer.yaml`]: manifest }), folder);
  const words = (command.match(/(?:'[^']*'|[^ '])+/g) ?? []).map((word) => word.replaceAll("'", ''));
  const { stdout, stderr } = await session.run(
    ...words.map((word, i) => (words[i - 1] === '--write' ? inRepository(word) : word)),
  );
  return stdout + stderr;
}

test.each(examplesOf('(?:kubectl )?evictrank'))(
  '$page shows the output of $command',
  async ({ command, shown }) => {
    expectExcerpt(await outputOf(command, 100), shown);
  },
);

test('the README opens with rows of the table of pods', async () => {
  const rows = /^POD [^`]+(?=\n```)/m.exec(readFileSync('README.md', 'utf8'))?.[0].split('\n') ?? [];
  expect(rows).toHaveLength(5);
  expectExcerpt(await outputOf('pods --node ip-10-0-1-8', 100), rows.join('\n…\n'));
});

test('the manual shows real metrics, and a real response of the API', async () => {
  const service = await startServiceAt(nowMs, prometheus.url, [classesFlag, '--extras.disable=true']);
  onTestFinished(() => service.stop());
  await vi.waitUntil(
    async () => /^evictrank_peak_coverage_ratio 1$/m.test((await service.get('/metrics')).body),
    { timeout: 240_000, interval: 500 },
  );
  const examples = examplesOf('curl');
  expect(examples).not.toEqual([]);
  for (const { command, shown } of examples) {
    const { body } = await service.get(/:9896([^' ]+)/.exec(command)?.[1] ?? '');
    if (command.endsWith('| jq')) expect(JSON.parse(body)).toMatchObject(JSON.parse(shown));
    else
      expect(body.split('\n')).toEqual(
        expect.arrayContaining(shown.split('\n').filter((line) => line !== '…')),
      );
  }
});

test('the guides take all their examples from the demo', () => {
  const guides = pages.filter((page) => /^(README|docs\/[^/]+)\.md$/.test(page));
  expect(guides.filter((page) => /```console(?! demo)/.test(readFileSync(page, 'utf8')))).toEqual([]);
  expect(examplesOf('(?:kubectl )?evictrank').length).toBeGreaterThanOrEqual(12);
});

test('protect mentions new requests only if it makes any', async () => {
  const text = await outputOf('protect -n ingress --loss 100Mi', 100);
  expect(text).toMatch(/^If a node loses 100Mi/);
  expect(text).not.toContain('new requests');
});

test('the command of each alert in the guide repeats its amount', async () => {
  const alerts = [
    ...readFileSync('docs/ratio-alerts.md', 'utf8').matchAll(
      /request to (\d+Mi)\.[^`]+`kubectl evictrank (\S+)`/g,
    ),
  ];
  expect(alerts).toHaveLength(2);
  for (const [, amount, name = ''] of alerts) expect(await outputOf(name, 100)).toContain(amount);
});

test('the demo has a patch for a job between its runs', async () => {
  expect(await outputOf('review batch/nightly-report --patch', 100)).toMatch(
    /frees .* in each pod.*kind: CronJob/s,
  );
});

test("the report's first sheet of A4 has the savings, the risks and the decisions", async () => {
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  // Only the built program has the report's styles.
  const source = [`--prometheus.url=${prometheus.url}`, classesFlag, `--at=${new Date(nowMs).toISOString()}`];
  const { output } = await runProcess(['review', '--price-per-gib=4EUR', '--output=html', ...source]);
  await page.setContent(/<!doctype.*<\/html>/s.exec(output)?.[0] ?? output);
  const margin = { top: '15mm', right: '15mm', bottom: '15mm', left: '15mm' };
  const printedSheets = async (): Promise<number | undefined> =>
    (await page.pdf({ format: 'A4', margin })).toString('latin1').match(/\/Type \/Page\b/g)?.length;
  expect(await printedSheets()).toBeGreaterThan(1);
  // What precedes the page break is on the first sheet if it needs no second one.
  await page.addStyleTag({ content: '.page-end, .page-end ~ * { display: none !important; }' });
  expect(await printedSheets()).toBe(1);
  const text = await page.locator('main').innerText();
  expect(text).toMatch(/What can be saved\s+You can remove \d+ of \d+ nodes.* EUR a month.*That frees/s);
  expect(text).toMatch(/What is at risk.*OOM kills: .*media\/Deployment\/transcoder \(\d+\)/s);
  expect(text).toMatch(/Open decisions.*batch\/CronJob\/nightly-report: Will the peak of .* come back\?/s);
  expect(text).not.toMatch(/ --[a-z]|\{workload|evictrank /);
});
