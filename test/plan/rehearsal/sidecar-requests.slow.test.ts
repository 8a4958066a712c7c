/** The requests of native sidecars count for their pod's node, whatever node their own series name. */
import { expect, onTestFinished, test } from 'vitest';
import {
  always,
  type Cluster,
  nowMs,
  seriesOfWorld,
  type World,
  withPods,
} from '../../ordinary/events/world.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';

const pod = { workload: 'shop/api', kind: 'Deployment', request: 5120, usage: 4300, sidecar: 1024 } as const;

test.each<[string, Cluster['upgrade']]>([
  ['2.21', { at: 200 }],
  ["2.21, and a chart that fills in the exporter's node", { at: 200, node: 'of-another-pool' }],
])(
  'two of five nodes hold the pods, and a third covers a failure, with kube-state-metrics %s',
  async (_, upgrade) => {
    const nodes = Array.from({ length: 5 }, (_, i) => ({ name: `n${i}`, ...always }));
    const empty = { name: 'prod', nodes, pods: [], others: [], objects: [], ...(upgrade && { upgrade }) };
    const world = withPods<World>(
      empty,
      Array.from({ length: 4 }, () => ({ ...pod, ...always })),
    );
    const { url, stop } = await startPrometheusWith(seriesOfWorld(world));
    onTestFinished(() => stop());
    const screen = await commandOutput(nowMs, ['review', `--prometheus.url=${url}`]);
    // The columns are the nodes, the peaks of requests and of usage, and the nodes that can be removed.
    expect(screen).toMatch(/ 5 +26% +\d+% +2 /);
  },
);
