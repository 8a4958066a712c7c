import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { dropped, isWithin } from './dropped.ts';
import { alertLinks, missing } from './releases.ts';

const read = (file: string) => readFileSync(file, 'utf8');
const found = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, part = '']) => part);

// test/usage/use-the-web-ui/views.slow.test.ts opens the page of each section, and each view that today's alerts link to.
const runbook = read('alerts/RUNBOOK.md');
const sections = found(runbook, /^## (\w+)$/gm);
const views = found(read('alerts/evictrank.rules.yaml'), /dashboard_url: \S+(#\/\w+\/?)/g);

const addresses = [...sections.map((name) => `/runbook/${name}`), ...views.map((view) => `/${view}`)];

it('the alerts of the last release link to runbook sections and views that still exist', () => {
  const released = alertLinks
    .map((link) => link.replace(/^\w+:\/\/[^/]+/, '').replace(/[?{].*/, ''))
    .filter((link) => !isWithin(link, dropped.links));
  expect(released).not.toEqual([]);
  expect(missing(released, addresses)).toEqual([]);
});
