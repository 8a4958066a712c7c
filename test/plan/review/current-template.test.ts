import { expect, test } from 'vitest';
import { quantityOfBytes } from '../../../src/base/foundation/quantity.ts';
import { currentSpec } from '../../../src/plan/review/current-template.ts';
import { podOf } from '../../rank/ranking/sample-snapshot.ts';

const podWith = (name: string, createdAtMs: number | undefined) => ({
  pod: podOf({ name: 'gate', requestBytes: 200 }),
  spec: { containers: [{ name, requests: { memory: quantityOfBytes(200) } }], initContainers: [] },
  createdAtMs,
});

test.each([
  ['a rollout', [podWith('main', 1), podWith('server', 2), podWith('server', 3)], 'server'],
  ['a rollback', [podWith('main', 1), podWith('server', 2), podWith('main', 3)], undefined],
  ['unknown ages', [podWith('main', undefined), podWith('server', undefined)], undefined],
  ['one template', [podWith('main', undefined), podWith('main', undefined)], 'main'],
])('the container to patch with %s', (_what, pods, name) => {
  expect(currentSpec(pods)?.containers[0]?.name).toBe(name);
});
