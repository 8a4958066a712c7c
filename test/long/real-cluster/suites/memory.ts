import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { startControlPlane } from '../control-plane.ts';
import { querySeries, writeFullRecording } from '../full-recording.ts';
import { chooseScenarios, judge } from '../judge.ts';
import { type NodeSetup, nodeAddress, startNode } from '../node.ts';
import { withoutDetails } from '../objects.ts';
import { clusterFlags, type NodeAddress, startMonitoring, startService } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { installPlugin } from '../plugin.ts';
import { stepMs } from '../recording.ts';
import type { Scenario } from '../scenarios.ts';
import { mountPodReader } from '../service-account.ts';
import type { Suite } from '../suite.ts';

const schedulerJob = {
  job_name: 'kube-scheduler',
  honor_labels: true,
  scheme: 'https',
  tls_config: { insecure_skip_verify: true },
  metrics_path: '/metrics/resources',
  static_configs: [{ targets: ['127.0.0.1:10259'] }],
};

/**
 * A disruption needs exactly one eviction. With the kernel's notifications, a kubelet can check again while it kills a pod, and
 * evict a second one. Without them, it waits for the cleanup, and by then the test has released the memory.
 */
function setupOf(scenario: Scenario): NodeSetup {
  return scenario.disruptions === undefined
    ? scenario
    : { ...scenario, kubeletFlags: ['--kernel-memcg-notification=false'] };
}

/** Evictions for memory. The arguments are names of scenarios. A run of all scenarios is recorded, with its misses. */
export const suite: Suite = {
  async run({ root, image, args }) {
    const chosen = chooseScenarios(args);
    const nodes = chosen.map(({ name }, index) => nodeAddress(name, index));
    const versions = installedVersions();
    const startMs = Date.now();
    const api = await startControlPlane(root);
    await startMonitoring(root, {
      kubeconfig: join(root, 'kubeconfig'),
      nodes,
      moreJobs: [schedulerJob],
      intervalMs: stepMs,
    });
    await startService(root, [...clusterFlags, '--kubernetes.pod-specs=true'], mountPodReader(root));
    const judgement = await judge(
      {
        api,
        plugin: installPlugin(root, join(root, 'kubeconfig')),
        startNode: (scenario) =>
          startNode(setupOf(scenario), nodes[chosen.indexOf(scenario)] as NodeAddress, { root, image, api }),
      },
      chosen,
    );
    if (args.length > 0) return;
    const endMs = Date.now();
    const list = async (kind: string): Promise<object> =>
      withoutDetails(await api.get<object>(`/api/v1/${kind}`));
    const after = { pods: await list('pods'), nodes: await list('nodes'), events: await list('events') };
    const series = await querySeries(startMs, endMs);
    writeFullRecording({ startMs, endMs, versions, nodes: judgement.nodes, after, series });
    // Judges the history and the alert, and writes the proof.
    execFileSync(
      'node_modules/.bin/vitest',
      ['run', 'test/long/real-cluster/current.slow.test.ts', '--update'],
      {
        stdio: 'inherit',
      },
    );
  },
};
