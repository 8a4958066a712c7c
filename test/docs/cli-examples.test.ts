import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSession } from '../cli/session.ts';

/** Blocks marked `console` are a command and everything it prints, notes last; `…` at the end replaces the rest. */
const examples = ['README.md', 'docs/reference/commands.md', 'docs/how-evictions-work.md'].flatMap((file) =>
  [...readFileSync(file, 'utf8').matchAll(/```console\n\$ evictrank (.*)\n([\s\S]*?)```/g)].map(
    ([, command = '', output = '']) => ({ file, command, output }),
  ),
);

const session = startSession();
const home = process.cwd();
beforeAll(() => process.chdir('docs/example'));
afterAll(() => {
  process.chdir(home);
  session.end();
});

test('the docs have examples', () => {
  expect(examples.length).toBeGreaterThanOrEqual(6);
});

test.each(examples)('$file shows the output of $command', async ({ command, output }) => {
  const { stdout, stderr } = await session.run(...command.split(' '));
  const printed = stdout + stderr;
  const shown = output.replace(/…\n$/, '');
  expect(shown === output ? printed : printed.slice(0, shown.length)).toBe(shown);
});
