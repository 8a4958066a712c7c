import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const manual = readdirSync('docs', { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.md'),
);
const pages = ['README.md', ...manual.map((name) => `docs/${name}`)];

/** Blocks marked `console` are a command and everything it prints, notes last; `…` at the end replaces the rest. */
const examples = pages.flatMap((file) =>
  [...readFileSync(file, 'utf8').matchAll(/```console\n\$ evictrank (.*)\n([\s\S]*?)```/g)].map(
    ([, command = '', output = '']) => ({
      file,
      command,
      output,
    }),
  ),
);

const session = startSession({ isTerminal: true, columns: 104, environment: { NO_COLOR: '1' } });
const home = process.cwd();
beforeAll(() => process.chdir('docs/example'));
afterAll(() => {
  process.chdir(home);
  session.end();
});

test('the reference has examples that need no cluster', () => {
  expect(examples.map(({ command }) => command.split(' ')[0])).toEqual(['node', 'admit', 'thresholds']);
});

test.each(examples)('$file shows the output of $command', async ({ command, output }) => {
  const { stdout, stderr } = await session.run(...command.split(' '));
  const printed = stdout + stderr;
  const shown = output.replace(/…\n$/, '');
  expect(shown === output ? printed : printed.slice(0, shown.length)).toBe(shown);
});
