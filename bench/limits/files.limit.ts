import { afterAll, beforeAll, expect, it } from 'vitest';
import { manyKeys, pods, refusedFiles, run, save } from '../../test/show/cli/large-files.ts';
import { startSession } from '../../test/show/cli/session.ts';

const session = startSession();
afterAll(session.end);

// Machines differ, so the cap is a multiple of a run that reads nothing.
let mostSeconds = 0;
beforeAll(() => {
  mostSeconds = Math.max(2, 8 * run([...pods, save(session, '')]).seconds);
});

it.each(refusedFiles)('refuses %s quickly', (_name, _limit, args, content) => {
  expect(run([...args, save(session, content())]).seconds).toBeLessThan(mostSeconds);
});

it('reads 10,000 YAML keys quickly', () => {
  expect(run([...pods, save(session, manyKeys)]).seconds).toBeLessThan(mostSeconds);
});
