import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { startControlPlane } from '../control-plane.ts';
import { nodeAddress } from '../node.ts';
import { installPlugin } from '../plugin.ts';
import { writeProofSection } from '../proof-sections.ts';
import { startPods } from '../scenario-pods.ts';
import { priorityClasses, type Scenario } from '../scenarios.ts';
import type { Suite } from '../suite.ts';
import { findFaults } from '../verdict.ts';
import { prepareGuest, startGuest } from './cgroup-v2/guest.ts';
import { writeGuestRecording } from './cgroup-v2/kill-recording.ts';
import { measureEvictions } from './cgroup-v2/measure.ts';
import { proofText, withGrowth } from './cgroup-v2/proof.ts';
import { recordKills } from './cgroup-v2/run-kills.ts';

const scenario: Scenario = {
  name: 'cgroup-v2',
  shows: 'Order and distance on a node with its own kernel.',
  pods: [
    { name: 'over', use: 150, request: 50 },
    { name: 'shm', use: 10, request: 60, cache: { size: 100, volume: 'memory' } },
    { name: 'within', use: 100, request: 200, priority: 'low' },
  ],
};

interface NodeObject {
  readonly status: { readonly nodeInfo: { readonly kubeletVersion: string; readonly kernelVersion: string } };
}

/**
 * Evictions for memory in a qemu guest. Fails on a wrong order, or an error that memory outside the pods does not explain.
 * With the argument `kills`, it records and judges OOM kills instead.
 */
export const suite: Suite = {
  isOptional: true,
  prepare: prepareGuest,
  async run(machine) {
    const { root, image, args } = machine;
    if (args[0] === 'kills') {
      writeGuestRecording(await recordKills(machine));
      // Judges the answers, and writes the proof.
      const test = 'test/long/real-cluster/suites/cgroup-v2/recorded.slow.test.ts';
      execFileSync('node_modules/.bin/vitest', ['run', test, '--update'], { stdio: 'inherit' });
      return;
    }
    const { name } = scenario;
    const say = (line: string): void => console.log(`${name}: ${line}`);
    const kubeconfig = join(root, 'kubeconfig');
    const address = nodeAddress(name, 0);
    const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
    await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', {
      metadata: { name: 'low' },
      value: priorityClasses.low,
    });
    const node = await startGuest(scenario, address, { root, image, api });
    say('the guest is ready');
    await startPods(scenario, node, api);

    const predictedAtMs = Date.now();
    const evictions = await measureEvictions(scenario, node, {
      api,
      plugin: installPlugin(root, kubeconfig),
      say,
    });
    node.stop();
    const { nodeInfo } = (await api.get<NodeObject>(`/api/v1/nodes/${name}`)).status;
    writeProofSection(name, proofText(evictions, nodeInfo.kubeletVersion, nodeInfo.kernelVersion));
    const faults = findFaults({
      scenario: name,
      predictedAtMs,
      endedAtMs: Date.now(),
      evictions: evictions.map(withGrowth),
      missing: scenario.pods
        .map((row) => row.name)
        .filter((pod) => !evictions.some((one) => one.pod === pod)),
    });
    if (faults.length > 0) throw new Error(faults.join('; '));
    say('the order was right, and every distance is explained');
  },
};
