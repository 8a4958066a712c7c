import { afterAll, expect, it } from 'vitest';
import { findTool } from '../../demo/tools.ts';
import { startRecordedApi } from '../cli/recorded-api.ts';
import { startSession } from '../cli/session.ts';
import { sendJson } from '../prometheus/wire-server.ts';
import { recordedJson } from './recordings.ts';

const environment = { PATH: `${findTool('kubectl')}/..:${process.env.PATH}` };
const session = startSession({ environment, nowMs: Date.parse('2026-12-25T22:00:00Z'), columns: 500 });
afterAll(session.end);

/** Runs a command on the node as its API server and kubelet showed it. */
async function run(moment: string, words: string, settings = recordedJson('imagefs/settings.json')) {
  const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) => {
    const last = path.replace(/\?.*/, '').split('/').at(-1) ?? '';
    if (last === 'configz') return sendJson(response, { kubeletconfig: settings });
    const isRecorded = ['pods', 'nodes', 'summary'].includes(last);
    sendJson(response, isRecorded ? recordedJson(`${moment}/${last}.json`) : { metadata: {}, items: [] });
  });
  const { stdout, stderr, status } = await session.run(...words.split(' '), '--kubeconfig', kubeconfig);
  expect(status, stderr).toBe(0);
  return stdout;
}

it('lists the headroom until a soft threshold that is met first', async () => {
  expect(await run('imagefs/soft', 'nodes')).toMatch(
    /^imagefs +tight +10(\.0)?Mi .*nodefs.available \(soft\)$/m,
  );
});

it('does not blame the pod with the most processes for the IDs that threads took', async () => {
  const shown = await run('pid/before', 'node pid --signal pid', {
    evictionHard: { 'pid.available': '189770' },
  });
  expect(shown).toMatch(/Next:\spid\/low/);
  expect(shown).toContain('container_threads');
  expect(shown).not.toContain('Largest');
});
