import { expect, it } from 'vitest';
import { keptOpen } from '../../../src/base/foundation/kept-open.ts';

function recorded() {
  const events: string[] = [];
  const kept = keptOpen<string>();
  const open = (key: string) =>
    kept.open(key, async (use) => {
      events.push(`open ${key}`);
      await use(key);
      events.push(`close ${key}`);
    });
  return { events, kept, open };
}

it('opens each resource once, and again after a reset', async () => {
  const { events, kept, open } = recorded();
  expect(await Promise.all([open('a'), open('a'), open('b')])).toEqual(['a', 'a', 'b']);
  await kept.reset();
  await open('a');
  expect(events).toEqual(['open a', 'open b', 'close a', 'close b', 'open a']);
});

it('opens nothing for a reader that comes after the end', async () => {
  const { events, kept, open } = recorded();
  await open('a');
  await kept.close();
  await expect(open('a')).rejects.toThrow('closed');
  expect(events).toEqual(['open a', 'close a']);
});

it('gives a failure to each reader, and still closes', async () => {
  const kept = keptOpen<string>();
  const open = () => kept.open('a', () => Promise.reject(new Error('no login')));
  await expect(open()).rejects.toThrow('no login');
  await expect(open()).rejects.toThrow('no login');
  await expect(kept.close()).resolves.toBeUndefined();
});
