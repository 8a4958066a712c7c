import { join } from 'node:path';
import { startControlPlane } from '../control-plane.ts';
import { chooseScenarios, judge } from '../judge.ts';
import { nodeAddress, startNode } from '../node.ts';
import { type NodeAddress, startObservers } from '../observers.ts';
import { installPlugin } from '../plugin.ts';
import type { Suite } from '../suite.ts';

/** Evictions for memory. The arguments are names of scenarios. */
export const suite: Suite = {
  async run({ root, image, args }) {
    const chosen = chooseScenarios(args);
    const nodes = chosen.map(({ name }, index) => nodeAddress(name, index));
    const api = await startControlPlane(root);
    await startObservers(root, { kubeconfig: join(root, 'kubeconfig'), nodes });
    await judge(
      {
        api,
        plugin: installPlugin(root, join(root, 'kubeconfig')),
        startNode: (scenario) =>
          startNode(scenario, nodes[chosen.indexOf(scenario)] as NodeAddress, { root, image, api }),
      },
      chosen,
    );
  },
};
