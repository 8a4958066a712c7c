import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';

test.each(['recording', 'standalone'])('promtool passes the cases of the %s rules', (name) => {
  const args = ['test', 'rules', `test/show/alerts/${name}.test.yaml`];
  const { status, stdout, stderr } = spawnSync(requireTool('promtool'), args, { encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
});
