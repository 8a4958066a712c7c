import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { missing, releases } from './releases.ts';

const read = (file: string) => readFileSync(file, 'utf8');
const found = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, part = '']) => part);

// test/show/web/views.slow.test.ts opens the page of each section, and each view that today's alerts link to.
const runbook = read('alerts/RUNBOOK.md');
const sections = found(runbook, /^## (\w+)$/gm);
const classicSections = found(read('alerts/classic/RUNBOOK.md'), /^## (\w+)$/gm);
const lowercase = (names: string[]) => names.map((name) => name.toLowerCase());
const forwarded = found(runbook, /<a id="(\w+)">/g).filter((id) => lowercase(classicSections).includes(id));
const views = found(read('alerts/evictrank.rules.yaml'), /dashboard_url: \S+(#\/\w+\/?)/g);

const addresses = [
  ...sections.map((name) => `/runbook/${name}`),
  ...[...lowercase(sections), ...forwarded].map((anchor) => `/alerts/RUNBOOK.md#${anchor}`),
  ...lowercase(classicSections).map((anchor) => `/runbook/classic#${anchor}`),
  // The same test opens these two, which only earlier alerts link to.
  '/#/workloads',
  '/#/kills/',
  ...views.map((view) => `/${view}`),
];

describe.each(releases)('the alerts of $commit', ({ alertLinks }) => {
  it('link to runbook sections and views that still exist', () => {
    const released = alertLinks.map((link) => link.replace(/^\w+:\/\/[^/]+/, '').replace(/[?{].*/, ''));
    expect(released).not.toEqual([]);
    expect(missing(released, addresses)).toEqual([]);
  });
});
