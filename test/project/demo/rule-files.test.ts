import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

it('the rules of the demo are the current ones, with teams and a shorter interval (npm run build:alerts)', async () => {
  const session = startSession();
  onTestFinished(session.end);
  const { stdout } = await session.run('alerts', '--team-label=team');
  expect(readFileSync('deploy/compose/demo.rules.yaml', 'utf8')).toBe(
    stdout.replace('interval: 5m', 'interval: 15s'),
  );
});
