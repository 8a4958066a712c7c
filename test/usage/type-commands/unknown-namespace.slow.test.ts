import { afterAll, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { answerRecorded, startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({ environment: { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` } });
afterAll(session.end);

async function run(command: string) {
  const { kubeconfig } = await startRecordedApi(session, (response, request, ...rest) =>
    request.path?.split('?')[0] === '/api/v1/namespaces'
      ? sendJson(response, { items: ['default', 'staging'].map((name) => ({ metadata: { name } })) })
      : answerRecorded(response, request, ...rest),
  );
  return session.run(...command.split(' '), '--kubeconfig', kubeconfig);
}

it.each(['pods', 'simulate 1Gi', 'protect'])('%s suggests the nearest namespace', async (command) => {
  expect(await run(`${command} -n stage`)).toMatchObject({
    status: command === 'protect' ? 1 : 0,
    stderr: expect.stringMatching(/namespace stage not found.*did you mean staging\?/s),
  });
});

it('an empty namespace is no error', async () => {
  expect(await run('pods -n staging')).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/evictrank: no pods found in namespace staging\n$/),
  });
});
