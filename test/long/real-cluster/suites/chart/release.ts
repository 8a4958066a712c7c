import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Values } from '../../../../deploy/helm.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { until } from '../../processes.ts';

export interface ServingPod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeSelector?: object; readonly securityContext: object };
  readonly status: { readonly podIP: string; readonly phase: string };
}

/** Not synchronous, because this process forwards the connections of the pods. */
export async function command(program: string, args: readonly string[], input?: string): Promise<string> {
  console.error(`${Math.round(process.uptime())} s: ${program} ${args.join(' ')}`);
  const running = promisify(execFile)(program, args);
  running.child.stdin?.end(input);
  return (await running).stdout;
}

export function helm(args: readonly string[], values?: Values): Promise<string> {
  const flags = ['--namespace=monitoring', ...(values === undefined ? [] : ['--values=-'])];
  return command('helm', [...args, ...flags], values && JSON.stringify(values));
}

/** The pod of the Deployment, once it has passed its readiness probe and replaced the previous one. */
export async function untilRolledOut(api: KubernetesApi, namespace = 'monitoring'): Promise<ServingPod> {
  await command('kubectl', ['rollout', 'status', 'deployment/evictrank', '-n', namespace, '--timeout=4m']);
  const { items } = await api.get<{ items: ServingPod[] }>(
    `/api/v1/namespaces/${namespace}/pods?labelSelector=app.kubernetes.io/name=evictrank`,
  );
  const [pod, ...others] = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  assert.ok(pod !== undefined && others.length === 0, 'there is not exactly one pod');
  return pod;
}

export function addressOf({ status }: ServingPod): string {
  return `${status.podIP}:9896`;
}

/** Waits until the pod serves this eviction order for the namespace shop. */
export async function untilOrder(serving: ServingPod, expected: readonly string[]): Promise<void> {
  await until(`the ranks of ${serving.metadata.name}`, 120, async () => {
    const response = await fetch(`http://${addressOf(serving)}/api/v1/nodes/n1`);
    const { pods } = (await response.json()) as {
      pods: { namespace: string; pod: string; rank: number | null; usageBytes: number | null }[];
    };
    const measured = pods.filter(
      ({ namespace, rank, usageBytes }) => namespace === 'shop' && rank && usageBytes,
    );
    assert.deepEqual(
      measured.map(({ pod }) => pod),
      expected,
    );
    return true;
  });
}

/** Runs `helm test`, and returns the eviction order that it prints for the namespace shop. */
export async function testedOrder(): Promise<readonly string[]> {
  const output = await helm(['test', 'evictrank', '--logs']);
  return output.match(/(?<=^ *\d+ +shop\/)\S+/gm) ?? [];
}
