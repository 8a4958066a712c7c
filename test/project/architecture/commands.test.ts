import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const files = readdirSync('src/show/cli/commands');

it('has one file for each command, named after it', () => {
  const program = readFileSync('src/show/cli/program.ts', 'utf8');
  const rows = [...program.matchAll(/^ {2}'?([\w-]+)'?: \[[^\]]*import\('(.+?)'\)/gm)];
  expect(Object.fromEntries(rows.map(([, name, path]) => [`${name}.ts`, path]))).toEqual(
    Object.fromEntries(files.map((file) => [file, `./commands/${file}`])),
  );
});

it('lets no command import another', () => {
  const importing = files.filter((file) =>
    readFileSync(`src/show/cli/commands/${file}`, 'utf8').includes("from './"),
  );
  expect(importing).toEqual([]);
});
