import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../../src/base/foundation/logger.ts';
import { watchWebConfig } from '../../../../../src/show/service/access/web-config.ts';
import { startApi } from '../api-server.ts';
import { folderWith } from './web-config-files.ts';

const token = 'made-up-token-0123';
const tokens = 'bearer_token_files: [token]\n';
const users = `basic_auth_users:\n  me: $2b$04$${'a'.repeat(53)}\n`;

async function serve(text: string) {
  const file = join(folderWith({ 'web.yaml': text, token }), 'web.yaml');
  const errors: unknown[] = [];
  const logger = { ...silentLogger, error: (fields: unknown) => void errors.push(fields) };
  const access = await watchWebConfig({ file, logger, onChange: () => undefined, intervalMs: 20 });
  onTestFinished(access.stop);
  const api = await startApi(undefined, { access: access.current });
  const statusWith = async (headers = {}) => (await api.send('/metrics', { headers })).status;
  return { errors, statusWith, write: (next: string) => writeFileSync(file, next) };
}

it.each([
  ['is emptied', tokens, ''],
  ['is cut off after a comment', users, '# Logins\n'],
  ['lists no users', users, 'basic_auth_users: {}'],
  ['lists no tokens', tokens, 'bearer_token_files: []'],
])('keeps the login if the file %s, and logs why', async (_name, before, after) => {
  const { errors, statusWith, write } = await serve(before);
  write(after);
  await expect
    .poll(() => errors)
    .toMatchObject([{ error: expect.stringContaining('restart to turn the login off') }]);
  expect(await statusWith()).toBe(401);
});

it('turns the login on, and revokes the last token if a user remains', async () => {
  const { statusWith, write } = await serve('');
  const bearer = { Authorization: `Bearer ${token}` };
  write(tokens + users);
  await expect.poll(statusWith).toBe(401);
  expect(await statusWith(bearer)).toBe(200);
  write(users);
  await expect.poll(() => statusWith(bearer)).toBe(401);
});
