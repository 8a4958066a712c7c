/** All their pods come from one template. */
export const oneTemplateKinds: ReadonlySet<string> = new Set([
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'Node',
]);
