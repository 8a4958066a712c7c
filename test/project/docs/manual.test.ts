import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { projectFiles } from '../../../scripts/project-files.ts';
import { allInputs } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import { startSession } from '../../show/cli/session.ts';

const pages = projectFiles(/\.md$/);
const session = startSession();
afterAll(() => session.end());

const proseOf = (page: string) => readFileSync(page, 'utf8').replaceAll(/```[\s\S]*?```/g, '');

function linksOf(page: string) {
  return [...proseOf(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].map(([, path, anchor]) => ({
    page,
    target: path ? join(dirname(page), path) : page,
    anchor,
  }));
}

function anchorsOf(page: string) {
  return [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

it('every link leads to an existing file and heading', () => {
  const broken = pages
    .flatMap(linksOf)
    .filter(({ target, anchor }) => !existsSync(target) || (anchor && !anchorsOf(target).includes(anchor)));
  expect(broken).toEqual([]);
});

const guides = pages.filter((page) => /^docs\/(?!architecture|evidence|upgrading)[\w-]+\.md$/.test(page));
const targetsOf = (page: string) => linksOf(page).map(({ target }) => target);

it('the README links to every guide, and to a page that links to each other page', () => {
  const linked = targetsOf('README.md').filter((target) => pages.includes(target));
  expect(linked).toEqual(expect.arrayContaining(guides));
  const reached = ['README.md', ...linked, ...linked.flatMap(targetsOf)];
  expect(pages.filter((page) => !page.startsWith('test/') && !reached.includes(page))).toEqual([]);
});

it('the index of the reference links to each of its pages', () => {
  const index = 'docs/reference/README.md';
  const unlisted = pages.filter(
    (page) => page.startsWith('docs/reference/') && !targetsOf(index).includes(page),
  );
  expect(unlisted).toEqual([index]);
});

it('the README quotes its ratio alert from the guide, whose examples have their own test', () => {
  const [section = ''] = /^## Ratio alerts.+?^## /ms.exec(readFileSync('README.md', 'utf8')) ?? [];
  const quotes = [...section.matchAll(/```\w+\n(.+?)(?:…\n)?```/gs)];
  expect(quotes).toHaveLength(1);
  for (const [, quote] of quotes) expect(readFileSync('docs/ratio-alerts.md', 'utf8')).toContain(quote);
});

it('lists every input', () => {
  const text = proseOf('docs/reference/input-tables.md');
  expect(Object.keys(allInputs).filter((id) => !text.includes(`| \`${id}\` |`))).toEqual([]);
});

it('lists every alert with its severity and duration', () => {
  type Rule = { alert?: string; for?: string; labels?: { severity: string } };
  const groups: { rules: Rule[] }[] = parse(readFileSync('alerts/evictrank.rules.yaml', 'utf8')).groups;
  const shipped = groups
    .flatMap(({ rules }) => rules.filter(({ alert }) => alert))
    .map((rule) => [rule.alert, rule.labels?.severity, rule.for ?? '0m']);
  const rows = [
    ...proseOf('docs/reference/alerts.md').matchAll(/^\| `(Evictrank\w+)` \| (\w+) \|.+\| (\w+) \|$/gm),
  ];
  expect(new Set(rows.map((row) => row.slice(1)))).toEqual(new Set(shipped));
});

it.each(['evictions', 'backtest'])('the help of %s names the default of --since', async (command) => {
  expect((await session.run(command, '--help')).stdout).toMatch(/--since .*default: 7d/);
});
