/** Two clusters that are unlike the demo, for the tests of the first screens. */
import { wandering } from '../../demo/cluster/curves.ts';
import { buildWorkers } from '../../demo/cluster/demo-nodes.ts';
import type { DemoCluster } from '../../demo/cluster/description.ts';
import { calmContainers } from '../../demo/cluster/ordinary-workloads.ts';
import { demoPriorityClasses } from '../../demo/cluster/priority-classes.ts';
import { mi } from '../../demo/cluster/units.ts';
import { type DeploymentSpec, podsOf } from '../../demo/cluster/workload.ts';

type Containers = DeploymentSpec['containers'];

function deployment(path: string, replicas: number, containers: Containers): DeploymentSpec {
  const [namespace = '', name = ''] = path.split('/');
  return { kind: 'Deployment', namespace, name, replicas, containers };
}

function using(peakMi: number, requestMi?: number): Containers {
  const requests = requestMi === undefined ? {} : { request: mi(requestMi), cpuRequest: 0.05 };
  return (key) => [{ name: 'app', ...requests, usage: wandering(mi(0.95 * peakMi), mi(peakMi), key) }];
}

function clusterOf(nowMs: number, nodeCount: number, specs: readonly DeploymentSpec[]): DemoCluster {
  const nodes = buildWorkers(nodeCount);
  const pods = specs.flatMap((spec) => podsOf(spec, (index) => nodes[index % nodeCount]?.name, { nowMs }));
  return { nowMs, nodes, pods, priorityClasses: demoPriorityClasses, autoscalers: [] };
}

/** Three nodes and 24 pods, whose requests all fit. */
export function healthyCluster(nowMs: number): DemoCluster {
  return clusterOf(nowMs, 3, [
    deployment('shop/catalog', 9, using(820, 1024)),
    deployment('search/query', 9, using(800, 1024)),
    deployment('payments/authorizer', 6, calmContainers(768, { isGuaranteed: true })),
  ]);
}

/** Half of its 2,500 pods have no request. They alone would fill a table of 1,000 rows. */
export function halfUnrequestedCluster(nowMs: number): DemoCluster {
  return clusterOf(nowMs, 50, [
    deployment('platform/runner', 750, using(60)),
    deployment('media/resizer', 500, using(90)),
    deployment('shop/checkout', 2, using(600, 200)),
    deployment('search/suggest', 48, using(360, 256)),
    deployment('shop/catalog', 800, calmContainers(256)),
    deployment('payments/authorizer', 300, calmContainers(256, { isGuaranteed: true })),
    deployment('analytics/collector', 100, using(200, 1024)),
  ]);
}
