import { writeFile } from 'node:fs/promises';
import { describeError } from '../src/base/foundation/errors.ts';
import type { Verdict } from './budgets.ts';
import { type PartName, readSuiteOptions } from './options.ts';
import { type PartResult, parts } from './parts.ts';
import { describeMachine, verdictTable } from './report.ts';

/** See `readSuiteOptions`. */
export async function run(args: string[]): Promise<void> {
  const options = readSuiteOptions(args);
  const machine = describeMachine();
  const figures: Partial<Record<PartName, object>> = {};
  const verdicts: Verdict[] = [];
  console.log(machine);
  for (const name of options.only) {
    const startedMs = performance.now();
    const say = (line: string): void =>
      console.error(`${name}, after ${Math.round((performance.now() - startedMs) / 1000)} s: ${line}`);
    say('starting');
    const result = await parts[name](options, say).catch((error: unknown) => failureOf(name, error));
    say('done');
    console.log(`\n${result.text}\n`);
    figures[name] = result.figures;
    verdicts.push(...result.verdicts);
  }
  if (verdicts.length > 0) console.log(verdictTable(verdicts));
  if (options.json !== undefined)
    await writeFile(options.json, `${JSON.stringify({ machine, ...figures, verdicts }, null, 2)}\n`);
  if (verdicts.some(({ isMet }) => !isMet)) process.exitCode = 1;
}

/** The other parts still run. */
function failureOf(name: PartName, error: unknown): PartResult {
  return {
    figures: { error: describeError(error) },
    text: `The part "${name}" failed: ${describeError(error)}`,
    verdicts: [{ name: `errors in the part "${name}"`, unit: '', gate: 0, measured: 1, isMet: false }],
  };
}
