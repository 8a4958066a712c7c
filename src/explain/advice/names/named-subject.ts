/** Finds the node, pod or workload that a user means by a name without a kind. */

import { UsageError } from '../../../base/foundation/errors.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { looksGenerated } from '../../../rank/cluster/names/generated-name.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { hasRole, isGroup, ownerNameOf } from '../../../rank/cluster/names/role.ts';
import {
  ofNamedWorkload,
  ownerMatcher,
  readWorkloadName,
} from '../../../rank/cluster/names/workload-name.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { namedWorkloadOf } from './named-workload.ts';
import { closestName } from './nearest-name.ts';

type NamedSubject =
  | { readonly type: 'node'; readonly name: string }
  /** `namespace/name` of a pod, or `namespace/Kind/name` of a workload. */
  | { readonly type: 'pod'; readonly path: string }
  /** Nothing of this name is running. */
  | { readonly type: 'none'; readonly remedy: string };

const podPath = ({ namespace, name }: Pod): string => `${namespace}/${name}`;

/**
 * Returns whether a name means the pod's workload. Without a kind, the name of a pod means that pod, and not the pods that it
 * owns. To select those, the name needs their role, as in `driver:exec`.
 */
function standsForWorkload(name: string, pod: Pod): boolean {
  const { workload } = pod;
  if (name.split('/').length > 2) return true;
  if (!ownerMatcher(name)(pod)) return looksGenerated(workload.name, workload.kind);
  return workload.kind === 'Pod' ? hasRole(name) || isGroup(name) : workload.kind !== 'Node';
}

/** Completes the host name `ip-10-0-1-5` to `ip-10-0-1-5.ec2.internal`, if only one node has it. */
export function wholeNodeName(nodes: Snapshot['nodes'], name: string): string {
  const names = nodes.map(({ node }) => node.name);
  const [only, ...others] = new Set(names.filter((one) => `${one}.`.startsWith(`${name}.`)));
  return only !== undefined && others.length === 0 ? only : name;
}

/**
 * Finds what a name refers to. A pod that has the same name as its own workload counts as one match.
 * @throws UsageError with the matches, if there are several.
 */
export function findNamed({ nodes }: Snapshot, name: string, namespace: string | undefined): NamedSubject {
  const pods = nodes
    .flatMap((node) => node.pods.map(({ pod }) => pod))
    .filter((pod) => pod.namespace === (namespace ?? pod.namespace));
  if (pods.some((pod) => podPath(pod) === name)) return { type: 'pod', path: name };
  const inWorkload = new Set(ofNamedWorkload(pods, name));
  const paths = pods.flatMap((pod) => {
    if (inWorkload.has(pod) && standsForWorkload(name, pod))
      return `${pod.namespace}/${pod.workload.kind}/${hasRole(name) ? readWorkloadName(name).name : ownerNameOf(namedWorkloadOf(pod, name).name)}`;
    return name === pod.name ? podPath(pod) : [];
  });
  const node =
    namespace === undefined
      ? nodes.find((one) => [one.node.name, fullName(one.node)].includes(name))?.node
      : undefined;
  const [first, ...others] = [...(node ? [`node/${name}`] : []), ...new Set(paths)];
  if (first !== undefined && others.length > 0)
    throw new UsageError(`several things are named ${name}: ${enumerate([first, ...others], 10)}`, {
      remedy: 'use one of these names',
    });
  if (first !== undefined) return node ? { type: 'node', name } : { type: 'pod', path: first };
  const wholeName = namespace === undefined ? wholeNodeName(nodes, name) : name;
  if (wholeName !== name) return { type: 'node', name: wholeName };
  if (pods.some((pod) => pod.namespace === name)) return { type: 'none', remedy: `did you mean -n ${name}?` };
  const names = new Set([
    ...nodes.map((one) => one.node.name),
    ...pods.map((pod) => `${pod.namespace}/${pod.workload.name}`),
  ]);
  const near = [...names].find((one) => one.includes(name)) ?? closestName(name, [...names]);
  return { type: 'none', remedy: near === undefined ? 'there are no nodes' : `did you mean ${near}?` };
}
