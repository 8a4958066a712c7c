import { afterAll, expect, it } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({});
afterAll(() => session.end());

it.each([
  ['nodes', '--prometheus.oauth2.client-secret'],
  ['serve', '--prometheus.password'],
])('%s names the unknown option %s without its value', async (command, option) => {
  const { stderr, status } = await session.run(command, `${option}=S3cret'\nS3cret`);
  expect(stderr).toContain(`unknown option '${option}'`);
  expect(stderr).not.toContain('S3cret');
  expect(status).toBe(2);
});

it('options takes --help like every command', async () => {
  const asked = await session.run('options', '--help');
  expect(asked.stdout).toContain('--prometheus.url');
  expect(asked).toEqual(await session.run('options'));
});

it.each([[[]], [['pods']], [['serve']], [['review']], [['shop/cart']]])(
  '%j suggests --prometheus.url for its spelling in other tools',
  async (words) => {
    for (const flag of [['--prometheus-url=x'], ['--prometheus_url', 'x']]) {
      const { stderr, status } = await session.run(...words, ...flag);
      expect(stderr).toMatch(/did you mean --prometheus\.url\?/i);
      expect(status).toBe(2);
    }
  },
);
