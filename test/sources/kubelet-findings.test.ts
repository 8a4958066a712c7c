import { expect, test } from 'vitest';
import { findDangers } from '../../src/explain/dangers/list.ts';
import { withKubeletFindings } from '../../src/sources/preferred/kubelet-findings.ts';
import { nodeOf, podOf, snapshotOf } from '../rank/ranking/sample-snapshot.ts';

const whole = { hasAllNodes: true, hasLimits: true };
const web = podOf({ name: 'web' });
const nearLimit = {
  namespace: web.namespace,
  pod: 'web',
  container: 'app',
  anonymousBytes: 99,
  limitBytes: 100,
};
const withLimits = (...nearMemoryLimits: object[]) =>
  snapshotOf([nodeOf({ pods: [web], nearMemoryLimits } as never)]);
const timesOf = (snapshot: ReturnType<typeof snapshotOf>) => findDangers(snapshot).map(({ when }) => when);

test('a container that only the kubelet shows at its limit is a danger', () => {
  const fresh = withLimits({ ...nearLimit, isGrowthUnknown: true });
  expect(timesOf(withKubeletFindings(withLimits(), fresh, whole))).toEqual(['any_time']);
  expect(timesOf(withKubeletFindings(withLimits(nearLimit), fresh, whole))).toEqual(['steady']);
});

test('a danger ends with its pod, and with its node', () => {
  const stored = withLimits({ ...nearLimit, secondsLeft: 60 });
  expect(timesOf(stored)).toEqual(['soon']);
  expect(timesOf(withKubeletFindings(stored, snapshotOf([nodeOf({ pods: [] })]), whole))).toEqual([]);
  expect(withKubeletFindings(stored, snapshotOf([]), whole).nodes).toEqual([]);
  expect(withKubeletFindings(stored, snapshotOf([]), { ...whole, hasAllNodes: false }).nodes).toHaveLength(1);
});

test("a StatefulSet's new pod doesn't inherit the danger of the one that it replaced", () => {
  const stored = withLimits({ ...nearLimit, secondsLeft: 60 });
  const timesWith = (pod: typeof web) =>
    timesOf(withKubeletFindings(stored, snapshotOf([nodeOf({ pods: [pod] })]), whole));
  expect(timesWith(web)).toEqual(['soon']);
  expect(timesWith({ ...web, uid: 'another' })).toEqual([]);
});
