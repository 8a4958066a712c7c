import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { budgets } from '../../bench/budgets.ts';

const page = readFileSync(new URL('../../bench/README.md', import.meta.url), 'utf8');

it.each(budgets)('the manual has the budget that the benchmark enforces: $name', ({ name, limit, unit }) => {
  expect(page).toContain(`| ${name} | ${`${limit} ${unit}`.trim()} |`);
});
