import { afterAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { Action } from '../../../src/explain/advice/remedies/commands.ts';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson } from './recordings.ts';

const session = startSession();
afterAll(session.end);
const files = ['pods', 'nodes', 'summary'].flatMap((name) => [
  `--${name}`,
  session.file(`${name}.json`, recordedJson(`advice/before/${name}.json`)),
]);

const request = (memory: string) => ({ resources: { requests: { memory } } });

async function actionsOf(pod: string): Promise<Action[]> {
  const { stdout } = await session.run('pod', `shop/${pod}`, '-o', 'json', ...files);
  return JSON.parse(stdout).explanation.actions;
}

test('protect raises the request where the memory is used, within limits', async () => {
  const { stdout } = await session.run('protect', '-n', 'shop', '--loss', '1500Mi', '-o', 'patch', ...files);
  const patches = parseAllDocuments(stdout).map((document) => document.toJS());
  expect(
    Object.fromEntries(patches.map(({ metadata, spec }) => [metadata.name, spec.template.spec])),
  ).toEqual({
    podlevel: request('256Mi'),
    side: { initContainers: [{ name: 'side-0', ...request('254Mi') }] },
    db: {
      containers: [
        { name: 'main', ...request('189Mi') },
        { name: 'more-0', ...request('99Mi') },
      ],
    },
    web: { containers: [{ name: 'main', ...request('200Mi') }] },
    besteffort: { containers: [{ name: 'main', ...request('152Mi') }] },
    restarts: { containers: [{ name: 'main', ...request('224Mi') }] },
  });
});

test('pod resizes a sidecar that uses 171Mi with a margin', async () => {
  const spec = { initContainers: [{ name: 'side-0', ...request('254Mi') }] };
  expect((await actionsOf('side-68f4696866-klswx')).map(({ command }) => command)).toEqual([
    `kubectl patch -n shop deployment side --patch '${JSON.stringify({ spec: { template: { spec } } })}'`,
    `kubectl patch pod -n shop side-68f4696866-klswx --subresource resize --patch '${JSON.stringify({ spec })}'`,
  ]);
});

test('pod says if a resize restarts a container', async () => {
  const [, resize] = await actionsOf('restarts-d4dccd976-wlbws');
  expect(resize?.effect).toMatch(/; restarts main because of the resizePolicy$/);
});

test.each(['podlevel-68c447494c-9dxjl', 'besteffort-dddb78f5c-hgqjq'])(
  'pod changes only the workload of %s, because a resize would be rejected',
  async (pod) => {
    expect(await actionsOf(pod)).toMatchObject([{ command: expect.stringContaining('-n shop deployment') }]);
  },
);
