/** Shows that a real API server admits the pods of every patch, under generated LimitRanges and quotas. */
import { setTimeout as delay } from 'node:timers/promises';
import * as fc from 'fast-check';
import {
  parseQuantity,
  quantityOfBytes,
  quantityToNumber,
} from '../../../../src/base/foundation/quantity.ts';
import { policyKinds } from '../../../../src/base/kubernetes/namespace-policies.ts';
import { planPatchSet } from '../../../../src/plan/review/patch-set.ts';
import { reviewCapacity } from '../../../../src/plan/review/review.ts';
import { noFacts } from '../../../../src/plan/review/workload-sizing.ts';
import { noBounds } from '../../../../src/rank/cluster/pods/namespace-bounds.ts';
import { boundsFromObjects } from '../../../../src/sources/extras/listed-policies.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';
import { startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';

const oneOf = fc.constantFrom;
const maybe = (...values: string[]) => oneOf(undefined, ...values.map((memory) => ({ memory })));
const generatedContainer = fc.record({
  requests: maybe('128Mi', '256Mi', '512Mi'),
  limits: maybe('512Mi', '600Mi', '1Gi'),
});
const generated = fc.record({
  limits: fc.tuple(
    fc.record({
      type: oneOf('Container'),
      min: maybe('64Mi', '100M'),
      max: maybe('1Gi'),
      maxLimitRequestRatio: maybe('4', '4.7'),
    }),
    fc.record({
      type: oneOf('Pod'),
      min: maybe('128Mi'),
      max: maybe('2Gi'),
      maxLimitRequestRatio: maybe('5'),
    }),
  ),
  hard: fc.record({
    'requests.memory': oneOf('1500Mi', '2Gi', '8Gi'),
    'limits.memory': oneOf(undefined, '4Gi'),
  }),
  workloads: fc.array(
    fc.record({
      containers: fc.array(generatedContainer, { minLength: 1, maxLength: 2 }),
      peakShare: oneOf(0.03, 0.3, 0.7, 0.98),
    }),
    { minLength: 4, maxLength: 4 },
  ),
  changesLimits: fc.boolean(),
});
type Scenario = typeof generated extends fc.Arbitrary<infer Value> ? Value : never;

interface Container {
  readonly name: string;
  readonly resources: Partial<Record<'requests' | 'limits', { readonly memory: string } | undefined>>;
}

/** A workload with one pod. `stored` has the defaults of the LimitRange. */
interface Running {
  readonly name: string;
  readonly template: readonly Container[];
  readonly stored: readonly Container[];
  readonly requestBytes: number;
  readonly peakBytes: number;
}

interface Tally {
  readonly patches: number;
  readonly refusals: readonly string[];
}

const namespaces = 80;

export const suite: Suite = {
  async run({ root }) {
    const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
    const scenarios = await fc.sample(generated, { seed: 79, numRuns: namespaces });
    for (const [i, scenario] of scenarios.entries())
      await Promise.all(
        ['before', 'plan', 'blind'].map((stage) => createPolicies(`${stage}-${i}`, scenario, api)),
      );
    // Admission learns of them through a watch.
    await delay(3000);
    const trials = await Promise.all(scenarios.map((scenario, i) => runTrial(scenario, i, api)));
    const row = (tallies: readonly Tally[]): string =>
      `${tallies.reduce((sum, one) => sum + one.patches, 0)} | ${tallies.flatMap((one) => one.refusals).length}`;
    const { gitVersion } = await api.get<{ gitVersion: string }>('/version');
    writeProofSection(
      'plan',
      `## Admitted patches

\`npm run test:cluster -- plan\` reviews generated workloads in ${namespaces} namespaces with a LimitRange and a ResourceQuota, half of them with \`--limits\`.
It then creates all pods with their patches in the API server of Kubernetes ${gitVersion}. No controller runs, so the extra pod of a rollout is not tested.

| Review | Patches | Refused pods |
|---|--:|--:|
| With LimitRanges and quotas | ${row(trials.map(({ plan }) => plan))} |
| Without knowing them, for comparison | ${row(trials.map(({ blind }) => blind))} |`,
    );
    const refusals = trials.flatMap(({ plan }) => plan.refusals);
    if (refusals.length > 0) throw new Error(`patched pods were refused:\n${refusals.join('\n')}`);
    if (trials.every(({ blind }) => blind.refusals.length === 0))
      throw new Error('no bound refuses any patch');
  },
};

async function createPolicies(
  namespace: string,
  { limits, hard }: Scenario,
  api: KubernetesApi,
): Promise<void> {
  const [path, metadata] = [`/api/v1/namespaces/${namespace}`, { name: 'bounds' }];
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  await api.create(`${path}/limitranges`, { metadata, spec: { limits } });
  await api.create(`${path}/resourcequotas`, { metadata, spec: { hard } });
  // As the quota controller does for an empty namespace.
  const used = Object.fromEntries(Object.entries(hard).map(([entry, amount]) => [entry, amount && '0']));
  await api.patch(`${path}/resourcequotas/bounds/status`, { status: { hard, used } });
}

const bytesOf = (list?: { readonly memory: string }): number | undefined =>
  list && quantityToNumber(parseQuantity(list.memory));

async function runTrial(
  scenario: Scenario,
  index: number,
  api: KubernetesApi,
): Promise<Record<'plan' | 'blind', Tally>> {
  const pathOf = (stage: string): string => `/api/v1/namespaces/${stage}-${index}`;
  const create = (stage: string, name: string, containers: readonly Container[]): Promise<string[]> =>
    api
      .create(`${pathOf(stage)}/pods`, {
        metadata: { name },
        spec: { containers: containers.map((one) => ({ ...one, image: 'example.org/app:1' })) },
      })
      .then(
        () => [],
        (error: unknown) => [String(error)],
      );
  const all: Running[] = [];
  for (const [i, { containers, peakShare }] of scenario.workloads.entries()) {
    const name = `app-${i}`;
    const template = containers.map((resources, k): Container => ({ name: `part-${k}`, resources }));
    if ((await create('before', name, template)).length > 0) continue;
    const { spec } = await api.get<{ spec: { containers: Container[] } }>(`${pathOf('before')}/pods/${name}`);
    const sum = (side: 'requests' | 'limits', absent: number): number =>
      spec.containers.reduce((total, { resources }) => total + (bytesOf(resources[side]) ?? absent), 0);
    all.push({
      name,
      template,
      stored: spec.containers,
      requestBytes: sum('requests', 0),
      peakBytes: Math.round(sum('limits', 2 ** 30) * peakShare),
    });
  }
  const boundsOf = boundsFromObjects({
    limitRanges: [
      policyKinds.limitRanges.schema.parse(await api.get(`${pathOf('before')}/limitranges/bounds`)),
    ],
    quotas: [policyKinds.quotas.schema.parse(await api.get(`${pathOf('before')}/resourcequotas/bounds`))],
  });
  const pods = all.map(({ name, requestBytes, peakBytes }) =>
    podOf({ name, namespace: `before-${index}`, requestBytes, usageBytes: peakBytes }),
  );
  const snapshot = snapshotOf(
    [nodeOf({ capacityBytes: 2 ** 36, allocatableBytes: 2 ** 36, workingSetBytes: 2 ** 34, pods })],
    {
      peaks: Object.fromEntries(all.map(({ name, peakBytes }) => [name, peakBytes])),
    },
  );
  const listOf = (list?: { readonly memory: string }) =>
    list ? { memory: quantityOfBytes(bytesOf(list) ?? 0) } : {};

  async function apply(stage: 'plan' | 'blind'): Promise<Tally> {
    const review = reviewCapacity(
      { ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, oomKills: 0 })) },
      {
        ...noFacts,
        boundsOf: stage === 'plan' ? boundsOf : () => noBounds,
        historyOf: () => ({ facts: {}, isStartSeen: true }),
        specOf: (pod) => ({
          initContainers: [],
          containers: (all.find(({ name }) => name === pod.name)?.stored ?? []).map(
            ({ name, resources }) => ({
              name,
              requests: listOf(resources.requests),
              limits: listOf(resources.limits),
            }),
          ),
        }),
      },
      { margin: 0.15, changesLimits: scenario.changesLimits },
    );
    const patches = planPatchSet(review).accepted.flatMap(({ patch }) => patch ?? []);
    const refusals: string[] = [];
    for (const { name, template } of all) {
      const patch = patches.find(({ metadata }) => metadata.name === name)?.spec as
        | { template: { spec: { containers: Container[] } } }
        | undefined;
      const patched = template.map((one) => ({
        ...one,
        resources: {
          ...one.resources,
          ...patch?.template.spec.containers.find((other) => other.name === one.name)?.resources,
        },
      }));
      refusals.push(...(await create(stage, name, patched)));
    }
    return { patches: patches.length, refusals };
  }
  return { plan: await apply('plan'), blind: await apply('blind') };
}
