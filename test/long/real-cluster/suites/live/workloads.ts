import type { ClusterNode } from '../../node.ts';
import { controllerManifest, manifest } from '../../pods.ts';
import type { PodRow } from '../../scenarios.ts';

/** Runs instead of the test's own program. It has the volumes /data and /spool, which is in memory. */
export interface Program {
  readonly command: readonly string[];
  /** By their path in the container. */
  readonly hostPaths: Readonly<Record<string, string>>;
}

/** Amounts are in MiB. */
export interface Workload extends Pick<PodRow, 'use' | 'request' | 'priority' | 'cache' | 'exitsWithZero'> {
  readonly kind: 'Pod' | 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Job' | 'CronJob';
  readonly limit?: number;
  readonly program?: Program;
  /** True if a Pod bypasses the scheduler and does not tolerate memory pressure. */
  readonly isPinned?: true;
  /** Default: the namespace of the scenario. */
  readonly namespace?: string;
}

export const podsOfJob = 3;

export function collectionOf(kind: Workload['kind'], namespace: string): string {
  const group = kind.endsWith('Job') ? 'apis/batch' : 'apis/apps';
  return `/${kind === 'Pod' ? 'api' : group}/v1/namespaces/${namespace}/${kind.toLowerCase()}s`;
}

export function workloadManifest(
  name: string,
  workload: Workload,
  namespace: string,
  node: ClusterNode,
): object {
  const { kind, limit, isPinned } = workload;
  const row: PodRow = { ...workload, name, ...(isPinned ? {} : { isScheduled: true }) };
  const pod = manifest(row, namespace, node);
  const [main] = (pod.spec as { containers: [{ args: string[]; resources: object }] }).containers;
  if (limit !== undefined) main.resources = { ...main.resources, limits: { memory: `${limit}Mi` } };
  if (workload.program !== undefined) replaceProgram(pod.spec as ProgramSpec, name, workload.program);
  if (kind === 'Pod') return pod;
  if (kind !== 'Job' && kind !== 'CronJob') return controllerManifest({ ...row, controller: kind }, pod);
  const job = { backoffLimit: podsOfJob - 1, template: { spec: { ...pod.spec, restartPolicy: 'Never' } } };
  if (kind === 'Job') return { metadata: { name }, spec: job };
  main.args = ['exit', String(workload.use)];
  return { metadata: { name }, spec: { schedule: '*/2 * * * *', jobTemplate: { spec: job } } };
}

interface ProgramSpec {
  readonly containers: [{ readonly volumeMounts: object[] }];
  readonly volumes: object[];
}

function replaceProgram(
  { containers: [main], volumes }: ProgramSpec,
  name: string,
  { command, hostPaths }: Program,
): void {
  const env = [
    { name: 'PATH', value: '/usr/bin' },
    { name: 'TARGET', value: `/memory/${name}` },
  ];
  Object.assign(main, { command, args: [], env, securityContext: { runAsUser: 65534 } });
  volumes.push({ name: 'data', emptyDir: {} }, { name: 'spool', emptyDir: { medium: 'Memory' } });
  main.volumeMounts.push({ name: 'data', mountPath: '/data' }, { name: 'spool', mountPath: '/spool' });
  for (const [i, [mountPath, path]] of Object.entries(hostPaths).entries()) {
    volumes.push({ name: `host${i}`, hostPath: { path } });
    main.volumeMounts.push({ name: `host${i}`, mountPath, readOnly: true });
  }
}
