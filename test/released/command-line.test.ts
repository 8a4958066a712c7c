import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { afterAll, expect, it, vi } from 'vitest';
import { environmentName } from '../../src/base/config/load.ts';
import { options } from '../../src/base/config/options.ts';
import { startSession } from '../show/cli/session.ts';
import { dropped, isWithin } from './dropped.ts';
import { missingFields } from './fields.ts';
import { cases, lastRelease, missing, recorded, surface } from './releases.ts';

const session = startSession();
afterAll(() => session.end());

/** `--compare` refuses a review from the future, and the newest recorded one is from January 9. */
const laterSession = startSession({ nowMs: Date.parse('2027-01-10T00:00:00Z') });
afterAll(() => laterSession.end());

/** The command as the program defines it, with the options that its help hides. */
async function commandNamed(name: string) {
  const parse = vi.spyOn(Command.prototype, 'parseAsync');
  await session.run(name, '--help');
  const program = parse.mock.contexts[0] as Command | undefined;
  parse.mockRestore();
  return program?.commands.find((one) => one.name() === name);
}

it.each(Object.entries(surface.commands))('%s keeps its names, flags and choices', async (name, released) => {
  const command = await commandNamed(name);
  expect(
    missing(
      [name, ...released.aliases],
      [command?.name(), ...(command?.aliases() ?? []), ...dropped.aliases],
    ),
  ).toEqual([]);
  expect(command?.registeredArguments.length).toBeGreaterThanOrEqual(released.arguments?.length ?? 0);
  const lost = Object.entries(released.flags).flatMap(([flag, { short, choices = [] }]) => {
    const option = command?.options.find(({ long }) => long === flag);
    if (option === undefined || (short !== undefined && option.short !== short)) return [flag];
    const isRefused = (choice: string) => {
      try {
        option.parseArg?.(choice, undefined);
        return false;
      } catch {
        return true;
      }
    };
    return choices.filter(isRefused).map((choice) => `${flag}=${choice}`);
  });
  expect(
    missing(
      lost.map((flag) => `${name} ${flag}`),
      dropped.flags,
    ),
  ).toEqual([]);
});

it('keeps the settings as keys and variables', () => {
  const keys = Object.values(options).map(({ flag }) => flag);
  expect(missing(surface.configKeys, keys)).toEqual([]);
  expect(missing(surface.environment, [...keys, 'config.file'].map(environmentName))).toEqual([]);
});

it.each(cases)('keeps the exit code, fields and columns of $name', async (released) => {
  const args = released.args.map((word) =>
    word.startsWith('inputs/') || word.startsWith(`${lastRelease}/`) ? `${recorded}/${word}` : word,
  );
  const { status, stdout, stderr } = await (args.includes('--compare') ? laterSession : session).run(...args);
  expect(status, stderr).toBe(released.exit);
  expect(stderr).toContain(released.stderr ?? '');
  const gone = args[0] === 'review' ? dropped.reviewFields : dropped.fields;
  const fields = (released.fields ?? []).filter((field) => !isWithin(field, gone));
  if (fields.length > 0) expect(missingFields(fields, JSON.parse(stdout))).toEqual([]);
  const columns = missing(released.columns ?? [], dropped.columns);
  const header = stdout.split(/\r?\n/)[0]?.split(',') ?? [];
  expect(header.slice(0, columns.length)).toEqual(columns);
});

it.each(['a9cf021', lastRelease])('compares a review with the one that %s wrote', async (commit) => {
  const review = JSON.parse(readFileSync(`${recorded}/${commit}/review.json`, 'utf8'));
  const args = ['review', '--snapshot', `${recorded}/${commit}/snapshot-peaks.json.gz`, '-o', 'json'];
  const { stdout } = await laterSession.run(...args, '--compare', `${recorded}/${commit}/review.json`);
  const requested = review.workloads.map(
    (one: { requestBytes: number | null; replicas: number }) => (one.requestBytes ?? 0) * one.replicas,
  );
  expect(JSON.parse(stdout).trend).toMatchObject({
    since: review.evaluatedAt,
    compared: review.workloads.length,
    requestedBeforeBytes: requested.reduce((sum: number, bytes: number) => sum + bytes),
    new: [],
    gone: [],
  });
});

it('notices a lost field, but not one below an unknown value', () => {
  expect(missingFields(['.a[].b', '.a[].c', '.d.e'], { a: [{ b: 1 }], d: null })).toEqual(['.a[].c']);
});
