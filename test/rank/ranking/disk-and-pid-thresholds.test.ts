import { expect, it } from 'vitest';
import { createKubeletThresholdReader } from '../../../src/base/kubernetes/kubelet-thresholds.ts';
import { describeWorstSignal } from '../../../src/explain/advice/nodes/signal-sentences.ts';
import { rankNode } from '../../../src/rank/ranking/rank-node.ts';
import { nodeOf } from './sample-snapshot.ts';

async function rankedWith(kubeletconfig: object) {
  const { values } = await createKubeletThresholdReader(async () => ({ kubeletconfig })).read(['n'], 0);
  const images = { available: 1000, capacity: 2000 };
  const observations = {
    'nodefs.available': { available: 300, capacity: 1000 },
    'imagefs.available': images,
    'containerfs.available': images,
  };
  const node = nodeOf({ pods: [], diskAndPids: { layout: 'dedicated', observations } });
  return rankNode(node, undefined, values.get('n') ?? { threshold: undefined });
}

it('gives containerfs the threshold of its filesystem, and an omitted signal none', async () => {
  const ranked = await rankedWith({
    evictionHard: { 'imagefs.available': '75%', 'containerfs.available': '1%' },
  });
  expect(ranked.diskAndPidThresholds).toMatchObject({ 'nodefs.available': 0, 'containerfs.available': 1500 });
  expect(describeWorstSignal(ranked)).toMatchObject({ state: 'evicting', signal: 'imagefs.available' });
});

it.each([
  ['280', '20 B left until the soft threshold'],
  ['301', 'the soft threshold is met'],
])('is tight with a soft threshold of %s', async (soft, words) => {
  const ranked = await rankedWith({
    evictionHard: { 'nodefs.available': '10%' },
    evictionSoft: { 'nodefs.available': soft },
  });
  expect(describeWorstSignal(ranked)).toEqual({
    state: 'tight',
    signal: 'nodefs.available',
    sentence: expect.stringContaining(words),
  });
});
