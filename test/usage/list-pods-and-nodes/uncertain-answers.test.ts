import { afterAll, expect, test } from 'vitest';
import { clusterFlags, containers, workload } from '../../show/cli/placement-cluster.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const using = (usage: number) =>
  clusterFlags(session, [{ name: 'worker', pods: [{ name: 'a', request: 100, usage }] }]);

test.each([
  ['True', 500, 'fine'],
  ['False', 500, 'unknown'],
  ['Unknown', 500, 'unknown'],
  ['False', 3750, 'evicting'],
])('a node with Ready=%s and %i MiB in use is %s', async (ready, usage, state) => {
  const status = { allocatable: { memory: '3996Mi' }, conditions: [{ type: 'Ready', status: ready }] };
  const nodes = session.file('ready.json', { items: [{ metadata: { name: 'worker' }, status }] });
  const flags = [`--nodes=${nodes}`, ...using(usage).slice(1)];
  const [row] = JSON.parse((await session.run('nodes', '-o', 'json', ...flags)).stdout).nodes;
  expect(row.state).toBe(state);
  for (const text of [row.sentence, (await session.run('nodes', ...flags)).stdout])
    expect(text.includes(`Ready=${ready}`)).toBe(ready !== 'True');
});

test.each([
  ['simulate', ['1Gi']],
  ['protect', ['-n', 'default']],
  ['admit', ['-f', session.file('new.json', workload('new', { containers: containers(64) }))]],
])('%s says when the memory threshold is assumed', async (command, own) => {
  const words = [command, ...own, ...using(500)];
  expect((await session.run(...words)).stderr).toContain('assumed to be the default, 100Mi, on worker');
  expect(await session.run(...words, '--kubelet.memory-threshold=100Mi')).toMatchObject({
    status: 0,
    stderr: '',
  });
});
