import { fileURLToPath } from 'node:url';
import { listContainers, type PodSpec, type Resources } from '../../../../../src/base/kubelet/pod-spec.ts';
import { parseList, parseObject } from '../../../../../src/base/kubernetes/documents.ts';
import { parseManifests } from '../../../../../src/base/kubernetes/manifests.ts';
import { includedPolicies } from '../../../../../src/base/kubernetes/namespace-policies.ts';
import { kinds, resources } from '../../../../../src/base/kubernetes/objects.ts';
import { admitWorkloads } from '../../../../../src/plan/placement/admission.ts';
import { wantedWorkloads } from '../../../../../src/plan/placement/wanted-workloads.ts';
import { nodeOf, snapshotOf } from '../../../../rank/ranking/sample-snapshot.ts';

export const recordingFile = fileURLToPath(new URL('recorded.json.gz', import.meta.url));

interface WithResources {
  readonly resources?: unknown;
}

export interface StoredSpec extends WithResources {
  readonly containers: readonly WithResources[];
  readonly initContainers?: readonly WithResources[];
}

/** What the API server did with the pods of one workload. */
export interface Outcome {
  readonly created: number;
  readonly spec: StoredSpec | undefined;
  /** Its answer to the first pod that it refused. */
  readonly refusal: string | undefined;
}

export interface Trial {
  readonly manifest: readonly object[];
  /** The objects that existed before, as the API server lists them. */
  readonly cluster: readonly object[];
  readonly outcomes: readonly Outcome[];
}

export interface Recording {
  readonly version: string;
  readonly trials: readonly Trial[];
}

export interface Answer {
  readonly created: number;
  /** Of the pod level and each container, if a pod is created. */
  readonly resources: readonly string[] | undefined;
}

function textOf(own: Resources = {}): string {
  const sides = (['requests', 'limits'] as const).flatMap((side) =>
    Object.entries(own[side] ?? {}).map(([name, amount]) => `${side}.${name}=${amount?.nanos}`),
  );
  return sides.sort().join();
}

/** Reads the stored values without the defaults of evictrank's reader of pods. */
export function observed({ trials }: Recording): readonly Answer[] {
  const read = (one: WithResources): string => textOf(parseObject(one.resources, resources));
  return trials.flatMap(({ outcomes }) =>
    outcomes.map(({ created, spec }) => ({
      created,
      resources: spec && [spec, ...spec.containers, ...(spec.initContainers ?? [])].map(read),
    })),
  );
}

export function predict({ version, trials }: Recording): readonly Answer[] {
  const snapshot = snapshotOf([nodeOf({ name: 'worker', kubeletVersion: version, pods: [] })]);
  const textsOf = (spec: PodSpec): string[] =>
    [spec.resources, ...listContainers(spec).map(({ container }) => container)].map(textOf);
  return trials.flatMap(({ manifest, cluster }) => {
    const manifests = parseManifests('generated', JSON.stringify({ items: manifest }), 'default');
    const pods = parseList(
      { items: cluster.filter((one) => 'kind' in one && one.kind === 'Pod') },
      kinds.pods,
    );
    const objects = { ...includedPolicies({ items: cluster }), pods, jobs: [], unread: [] };
    const { wanted } = wantedWorkloads(manifests, snapshot, new Map(), objects);
    return admitWorkloads(snapshot.nodes, wanted).map(({ replicas, refused }, i) => {
      const spec = refused < replicas ? wanted[i]?.creation?.spec : undefined;
      return { created: replicas - refused, resources: spec && textsOf(spec) };
    });
  });
}
