import { expect, it } from 'vitest';
import { installPermission } from '../../../demo/tool-install.ts';

it.each([
  [{}, 'denied'],
  [{ ci: 'false' }, 'denied'],
  [{ isTerminal: true }, 'ask'],
  [{ isTerminal: true, isRoot: true }, 'ask'],
  [{ isRoot: true }, 'granted'],
  [{ ci: 'true' }, 'granted'],
  [{ args: ['--yes'] }, 'granted'],
])('the permission to install system packages with %j is %s', (change, permission) => {
  const script = { isRoot: false, isTerminal: false, ci: undefined, args: [] };
  expect(installPermission({ ...script, ...change })).toBe(permission);
});
