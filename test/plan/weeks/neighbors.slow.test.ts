/** The second table of weeks. CONTRIBUTING.md says how to read and update it. */

import { beforeAll, expect, test } from 'vitest';
import { sentences } from '../../../src/base/foundation/words.ts';
import { mi } from '../review/sample-review.ts';
import { type Path, pathsIn } from './follow-steps.ts';
import {
  commandText,
  idOf,
  type Neighborhood,
  neighborhoods,
  type Outcome,
  plainReview,
  poolOf,
} from './neighborhood.ts';

interface Row extends Neighborhood {
  readonly paths: readonly Path[];
}

let rows: readonly Row[];
beforeAll(() => {
  rows = neighborhoods().map((neighborhood) => ({ ...neighborhood, paths: pathsIn(neighborhood) }));
});

function rowName({ week, neighbors: { name, nodes } }: Row): string {
  return `${name.padEnd(16)}  ×${nodes}  ${week.size.request ? 'request   ' : 'no request'}`;
}

const advisesNode = (text = ''): boolean => /\badd (?:a node|\d* ?nodes)/.test(text);

function statusText({ entries, asked }: Outcome, id: string): string {
  const { status = 'stays', requestBytes, note } = entries.get(id) ?? {};
  if (asked.includes(id)) return 'asks';
  if (requestBytes !== undefined) return `patch ${requestBytes / mi(1)}`;
  return sentences(status, advisesNode(note) && '(node)').join(' ');
}

/** Shows the status in the plain review, and then each other status that a step leads to. */
function rowText(row: Row): string {
  const first = row.run(plainReview);
  const statuses = [row.week, ...row.neighbors.weeks].map(({ id = '' }) => {
    const followed = row.paths.filter((path) => path.id === id && path.commands.at(-1)?.flags.length);
    const ends = new Set(
      followed.map(({ commands }) => statusText(row.run(commands.at(-1) ?? plainReview), id)),
    );
    return `${id.split('/')[1]}: ${sentences(statusText(first, id), [...ends].join(' or ') || undefined).join(' → ')}`;
  });
  const remedy = poolOf(first).pool.failureRemedy?.kind;
  return [rowName(row), ...statuses, ...sentences(remedy && `pool: ${remedy}`)].join('  ');
}

test('the advice for each week and its neighbors is that of neighbors.txt', async () => {
  const tables = [...Map.groupBy(rows, ({ week }) => week.kind.name)].map(([kind, own]) =>
    [`# ${kind}`, ...own.map(rowText), ''].join('\n'),
  );
  await expect(tables.join('\n')).toMatchFileSnapshot('neighbors.txt');
});

function deadEnds({ paths }: Row): string[] {
  return paths.flatMap(({ id, commands, deadEnd }) =>
    deadEnd ? `${id}: ${commands.map(commandText).join(', then ')}: ${deadEnd}` : [],
  );
}

function needlessNodes(row: Row): string[] {
  const first = row.run(plainReview);
  const forPool = first.asked
    .filter((id) => advisesNode(poolOf(first).advice) && poolOf(row.answer(id)).pool.plannedSpareNodes)
    .map((id) => `the pool has room for a failure if ${id} is answered`);
  const forWorkloads = row.paths.flatMap(({ id, commands }) => {
    const command = commands.at(-1) ?? plainReview;
    if (!advisesNode(row.run(command).entries.get(id)?.note)) return [];
    return first.asked
      .filter((asked) => row.answer(asked).entries.get(id)?.requestBytes !== undefined)
      .map((asked) => `${commandText(command)}: ${id} gets a patch if ${asked} is answered`);
  });
  return [...forPool, ...forWorkloads];
}

function foreignDecisions(row: Row): string[] {
  const commands = row.paths.flatMap((path) => path.commands);
  return commands.flatMap((command) => {
    const { review, asked } = row.run(command);
    const chosen = review.workloads.map(idOf);
    return row
      .run(plainReview)
      .asked.filter((id) => !chosen.includes(id) && !asked.includes(id))
      .map((id) => `${commandText(command)} decides for ${id}`);
  });
}

test.each([
  { name: 'each step ends in a patch, or in a reason that names no step that was taken', faultsOf: deadEnds },
  { name: 'no node is advised if answering an open question makes the room', faultsOf: needlessNodes },
  {
    name: 'a flag with a name or a namespace decides nothing for other workloads',
    faultsOf: foreignDecisions,
  },
])('$name', ({ faultsOf }) => {
  const faults = rows.flatMap((row) =>
    [...new Set(faultsOf(row))].map((fault) => `${row.week.kind.name}, ${rowName(row)}: ${fault}`),
  );
  expect(faults).toEqual([]);
});
