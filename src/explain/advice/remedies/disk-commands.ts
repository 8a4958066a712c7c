/** Writes the commands for a disk that fills up. */

import type { Node } from '../../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { inItsCluster, kubectl, nameInTarget, type Target } from '../../commands/spelling.ts';
import { type Action, cautions, ifValid, type NodeName, rollingKinds, runOnNode } from './commands.ts';

/** `kubectl debug` mounts the node's files at /host. */
export function runAsRoot(
  node: NodeName,
  program: string,
  effect: string,
  target: Target,
): readonly Action[] {
  return runOnNode(
    node,
    { inContainer: `chroot /host ${program}`, onHost: `sudo ${program}`, effect },
    target,
  );
}

export function askKubelet(
  node: Pick<Node, 'cluster' | 'name'>,
  effect: string,
  target: Target,
): readonly Action[] {
  return ifValid([node.name], {
    command: kubectl(
      ['evictrank', 'node', nameInTarget(node.name, node, target), '--signal', 'disk'],
      target,
    ),
    effect,
  });
}

/** The options of kubectl must come before `--`. */
export function openShell(
  { cluster, namespace, name }: Pick<Pod, 'namespace' | 'name'> & Partial<Pick<Pod, 'cluster'>>,
  target: Target,
): readonly Action[] {
  const effect = `opens a shell in it: find its large files with du. ${cautions.files}`;
  const command = `${inItsCluster({ words: ['exec', '-it', '-n', namespace, name], cluster }, target)} -- sh`;
  return ifValid([namespace, name], { command, effect, caution: cautions.files });
}

/** Limits what each pod of the workload stores: the emptyDir that holds most, or else the whole pod. */
export function limitStorage(pod: Pod, limit: string, effect: string, target: Target): readonly Action[] {
  const { cluster, namespace, workload, diskAndPids } = pod;
  if (!rollingKinds.has(workload.kind)) return [];
  const store = diskAndPids?.largestStore;
  const object = ['-n', namespace, workload.kind.toLowerCase(), workload.name];
  const names = [namespace, workload.name, ...(store === undefined ? [] : [store.name])];
  if (store?.kind === 'emptyDir') {
    const volumes = [{ name: store.name, emptyDir: { sizeLimit: limit } }];
    const patch = JSON.stringify({ spec: { template: { spec: { volumes } } } });
    return ifValid(names, {
      command: inItsCluster({ words: ['patch', ...object, '--patch', patch], cluster }, target),
      effect,
    });
  }
  const words = [
    ...['set', 'resources', ...object],
    ...(store === undefined ? [] : ['-c', store.name]),
    `--limits=ephemeral-storage=${limit}`,
    // Without a request, the limit would also be requested, and the pod might fit on no node.
    ...(diskAndPids?.diskRequestBytes ? [] : ['--requests=ephemeral-storage=0']),
  ];
  const split =
    store === undefined ? '. If the pod has several containers, divide the amount among them' : '';
  return ifValid(names, { command: inItsCluster({ words, cluster }, target), effect: `${effect}${split}` });
}
