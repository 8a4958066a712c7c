import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { podTableTitle } from '../../dashboards/source/pod-tables.ts';
import { changeTableTitle, workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { rowsAt } from './shown.ts';
import type { Store } from './store.ts';

const cellsOf = (line: string): string[] => line.slice(2, -2).split(' | ');

/** The example tables of docs/dashboards.md are rows of their panels. */
export function guideRows(storeOf: () => Store): void {
  const tables = readFileSync('docs/dashboards.md', 'utf8').match(/(?:^\|.*\n)+/gm) ?? [];
  test.each([
    { title: workloadTableTitle, file: 'workloads.json', index: 0 },
    { title: podTableTitle, file: 'workloads.json', index: 1 },
    { title: changeTableTitle, file: 'workloads.json', index: 2 },
  ])('are in $title', async ({ title, file, index }) => {
    const [titles = [], , ...examples] = (tables[index] ?? '').trim().split('\n').map(cellsOf);
    const shown = (await rowsAt(storeOf(), { file, title })).map((row) =>
      titles.map((column) => row[column]),
    );
    expect(examples).not.toEqual([]);
    expect(examples.map(([name]) => shown.find(([first]) => first === name))).toEqual(examples);
  });
}
