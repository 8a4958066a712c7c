import { afterAll, expect, test } from 'vitest';
import { alertInvariants } from './alert-invariants.ts';
import { answerInvariants } from './answer-invariants.ts';
import { capacityInvariants } from './capacity-invariants.ts';
import { observe } from './observation.ts';
import { describeWeek, weekOf } from './week.ts';

/** Adds a test for each seed. With `mustExercise`, a last one fails if an invariant never had anything to check. */
export function testWeeks(seeds: readonly number[], { mustExercise }: { mustExercise: boolean }): void {
  const tallies = Object.entries({ ...capacityInvariants, ...alertInvariants, ...answerInvariants }).map(
    ([name, check]) => ({
      name,
      check,
      statements: 0,
      brokenBy: [] as number[],
    }),
  );

  test.for(seeds)('week %i keeps every invariant', async (seed) => {
    const seen = await observe(weekOf(seed));
    const lines: string[] = [];
    for (const tally of tallies) {
      const results = tally.check(seen);
      const wrong = results.filter((result) => result !== true);
      tally.statements += results.length;
      if (wrong.length === 0) continue;
      tally.brokenBy.push(seed);
      lines.push(
        `Week ${seed} breaks "${tally.name}" ${wrong.length} times:`,
        ...wrong.slice(0, 4).map((text) => `  ${text}`),
      );
    }
    const repeat = `Repeat it with: EVICTRANK_SEEDS=${seed} npm run test:soak -- weeks`;
    if (lines.length > 0) expect.fail([...lines, ...describeWeek(seen.week), repeat].join('\n'));
  });

  test.runIf(mustExercise)('each invariant had statements to check', () => {
    expect(tallies.filter(({ statements }) => statements === 0).map(({ name }) => name)).toEqual([]);
  });

  afterAll(() => {
    for (const { name, statements, brokenBy } of tallies) {
      const broken = brokenBy.length > 0 ? `; broken by weeks ${brokenBy}` : '';
      process.stdout.write(`${String(statements).padStart(7)} checked: ${name}${broken}\n`);
    }
  });
}
