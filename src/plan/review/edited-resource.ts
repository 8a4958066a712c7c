/** Some operators own their pods through an object that they generate. They would revert an edit of that object. */

import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';

interface Generated {
  readonly kind: string;
  /** Its group is the name of the resource. */
  readonly name: RegExp;
  readonly place: string;
}

// cspell:words mirrormaker
/** The first row that matches applies. Strimzi's names are from its classes `KafkaResources` and `KafkaConnectResources`. */
const generated: readonly Generated[] = [
  { kind: 'StrimziPodSet', name: /^(.+)-connect$/, place: 'KafkaConnect/$1' },
  { kind: 'StrimziPodSet', name: /^(.+)-mirrormaker2$/, place: 'KafkaMirrorMaker2/$1' },
  { kind: 'StrimziPodSet', name: /^(.+)-zookeeper$/, place: 'Kafka/$1' },
  { kind: 'StrimziPodSet', name: /^(.+)-kafka$/, place: 'Kafka/$1, or its KafkaNodePool' },
  { kind: 'StrimziPodSet', name: /^.+$/, place: 'its KafkaNodePool' },
  { kind: 'InstanceSet', name: /^.+$/, place: 'its Cluster of KubeBlocks' },
];

/** The resource that users edit, such as "KafkaConnect/events". Undefined unless the workload is known to be generated. */
export function editedResourceOf({ kind, name }: Pick<WorkloadKey, 'kind' | 'name'>): string | undefined {
  const owner = ownerNameOf(name);
  const row = generated.find((one) => one.kind === kind && one.name.test(owner));
  return row && owner.replace(row.name, row.place);
}
