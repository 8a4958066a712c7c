import { expect, it } from 'vitest';
import { podsCgroups } from '../../../src/rank/inputs/catalogue/node-inputs.ts';

it.each(['/kubepods', '/kubepods.slice', '/kubelet/kubepods', '/kubelet.slice/kubelet-kubepods.slice'])(
  'selects %s as the cgroup of all pods, without its children',
  (id) => {
    const anchored = new RegExp(`^(?:${podsCgroups})$`);
    expect(id).toMatch(anchored);
    expect(`${id}/burstable`).not.toMatch(anchored);
  },
);
