import { afterAll, expect, test } from 'vitest';
import { seedFiles } from '../cli/kubectl-output.ts';
import { startSession } from '../cli/session.ts';

const session = startSession();
afterAll(session.end);

test('pod and protect both advise the usage of 780Mi plus the margin of 15%', async () => {
  const files = seedFiles(session);
  const pod = await session.run('pod', 'ingress/ingress-nginx', '--verbose', ...files);
  const protect = await session.run('protect', '-n', 'ingress', '-o', 'json', ...files);
  expect(pod.stdout).toContain('A memory request of 897Mi');
  expect(JSON.parse(protect.stdout).changes).toMatchObject([{ newRequestBytes: 897 * 2 ** 20 }]);
});
