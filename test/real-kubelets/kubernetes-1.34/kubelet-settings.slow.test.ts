import { afterAll, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson } from './recordings.ts';

const environment = { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` };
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

// The kubelet evicted a third: its stats showed 100 MiB available both before and after the second eviction.
it('evicts the two pods that free a minimum reclaim of 45Mi, and does not call that a bound', async () => {
  const shown = await run('imagefs/hard', 'simulate 6Mi --signal imagefs.available --node imagefs');
  expect(shown.match(/^imagefs\/\S+/gm)).toEqual(['imagefs/layer-30', 'imagefs/layer-20']);
  expect(shown).toContain('the kubelet evicts about 2 pods.');
  expect(shown).toMatch(/layer-20 .* ≥ 3Mi/);
});

it('applies the minimum reclaim of memory, also from a snapshot', async () => {
  const settings = {
    evictionHard: { 'memory.available': '100Mi' },
    evictionMinimumReclaim: { 'memory.available': '50%' },
  };
  const snapshot = session.file('snapshot.json', await run('imagefs/hard', 'snapshot -', settings));
  const evicted = async (...flags: string[]) => {
    const { stdout } = await session.run('simulate', '263Mi', `--snapshot=${snapshot}`, '-ojson', ...flags);
    return JSON.parse(stdout).evictions;
  };
  expect(await evicted()).toHaveLength(5);
  expect(await evicted('--minimum-reclaim=0')).toHaveLength(1);
});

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
