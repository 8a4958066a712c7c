import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { budgets } from '../../bench/budgets.ts';
import { systemBudgets } from '../../bench/system/verdicts.ts';

const page = readFileSync(new URL('../../bench/README.md', import.meta.url), 'utf8');

it.each([...budgets, ...systemBudgets])(
  'the manual has the budget that the benchmark enforces: $name',
  ({ name, limit, unit }) => {
    expect(page).toContain(`| ${name} | ${`${limit} ${unit}`.trim()} |`);
  },
);
