/** Compares the pods that `admit` expects with those that a real API server creates. */
import { writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { gzipSync } from 'node:zlib';
import { compareText } from '../../../../src/base/foundation/text.ts';
import { startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import { priorityClass, type Scenario, scenarios } from './admission/generated.ts';
import {
  type Outcome,
  observed,
  predict,
  type Recording,
  recordingFile,
  type StoredSpec,
  type Trial,
} from './admission/prediction.ts';

export const suite: Suite = {
  async run({ root }) {
    const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
    await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', {
      metadata: { name: priorityClass },
      value: 1,
    });
    await Promise.all(scenarios.map((scenario) => createPolicies(scenario, api)));
    // Admission learns of them through a watch.
    await delay(3000);
    const trials = await Promise.all(scenarios.map((scenario, i) => runTrial(scenario, i % 2 === 0, api)));
    const { gitVersion: version } = await api.get<{ gitVersion: string }>('/version');
    const recording = { version, trials };
    writeFileSync(recordingFile, gzipSync(JSON.stringify(recording)));

    const predicted = predict(recording);
    const agreements = observed(recording).map((answer, i) => isDeepStrictEqual(answer, predicted[i]));
    writeProofSection('admission', proofText(recording, agreements));
    if (agreements.includes(false))
      throw new Error('admit disagrees with the API server: see admission/recorded.test.ts');
  },
};

async function createPolicies(
  { namespace, limitRanges, quotas }: Scenario,
  api: KubernetesApi,
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}`;
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  for (const range of limitRanges) await api.create(`${path}/limitranges`, range);
  for (const quota of quotas) {
    await api.create(`${path}/resourcequotas`, quota);
    // As the quota controller does for an empty namespace. From then on, the API server counts.
    const { hard } = quota.spec;
    const used = Object.fromEntries(Object.entries(hard).map(([entry, amount]) => [entry, amount && '0']));
    await api.patch(`${path}/resourcequotas/${quota.metadata.name}/status`, { status: { hard, used } });
  }
}

/** @param isInManifest whether `admit` gets the policies in the manifest, or as the API server lists them. */
async function runTrial(scenario: Scenario, isInManifest: boolean, api: KubernetesApi): Promise<Trial> {
  const path = `/api/v1/namespaces/${scenario.namespace}`;
  const create = (name: string, spec: object): Promise<string | undefined> =>
    api.create(`${path}/pods`, { metadata: { name }, spec }).then(() => undefined, refusalOf);
  const listed = async (kind: string): Promise<object[]> => {
    const { items } = await api.get<{ items: { metadata: object }[] }>(`${path}/${kind.toLowerCase()}s`);
    return items.map((item) => ({ ...item, kind, metadata: { ...item.metadata, managedFields: undefined } }));
  };
  for (const { metadata, spec } of scenario.residents) await create(metadata.name, spec);
  const kinds = isInManifest ? ['Pod'] : ['Pod', 'LimitRange', 'ResourceQuota'];
  const cluster = (await Promise.all(kinds.map(listed))).flat();

  const outcomes: Outcome[] = [];
  for (const { metadata, spec } of scenario.jobs) {
    const refusals: string[] = [];
    for (let i = 0; i < spec.parallelism; i++) {
      const refusal = await create(`${metadata.name}-${i}`, spec.template.spec);
      if (refusal !== undefined) refusals.push(refusal);
    }
    const created = spec.parallelism - refusals.length;
    const first =
      created > 0 ? await api.get<{ spec: StoredSpec }>(`${path}/pods/${metadata.name}-0`) : undefined;
    outcomes.push({ created, spec: first?.spec, refusal: refusals[0] });
  }
  const policies = isInManifest ? [...scenario.limitRanges, ...scenario.quotas] : [];
  return { manifest: [...policies, ...scenario.jobs], cluster, outcomes };
}

function refusalOf(error: Error): string {
  const [, message] = /"message":"(.*?)","reason":"(?:Forbidden|Invalid)"/.exec(error.message) ?? [];
  if (message === undefined) throw error;
  return message;
}

function kindOf({ created, refusal }: Outcome): string {
  if (refusal === undefined) return 'All pods created';
  if (refusal.includes('exceeded quota')) return `Quota exceeded by ${created > 0 ? 'some' : 'all'} pods`;
  if (refusal.includes('failed quota')) return 'Quota requires a missing request or limit';
  return refusal.includes('is invalid')
    ? 'Invalid resources after defaults'
    : 'Outside the bounds of a LimitRange';
}

function proofText({ version, trials }: Recording, agreements: readonly boolean[]): string {
  const judged = trials
    .flatMap(({ outcomes }) => outcomes)
    .map((one, i) => ({ ...one, agrees: agreements[i] }));
  const rows = [...Map.groupBy(judged, kindOf)].map(
    ([kind, some]) => `| ${kind} | ${some.length} | ${some.filter(({ agrees }) => agrees).length} |`,
  );
  return `## LimitRanges and quotas

\`npm run test:cluster -- admission\` creates the pods of ${trials.length} generated manifests in the API server of Kubernetes ${version}, each in a namespace
with LimitRanges, ResourceQuotas and up to two other pods. The workloads vary in requests, limits, init containers, sidecars, pod-level
resources, deadlines and priority classes. \`admit\` gets the LimitRanges and quotas in half of the manifests, and otherwise as the server lists them.

| Answer of the API server | Workloads | Same number of pods, requests and limits in \`admit\` |
|---|--:|--:|
${rows.sort(compareText).join('\n')}

No controller runs: the suite creates the pods in the order of the manifest. \`npm test\` replays the recorded run.`;
}
