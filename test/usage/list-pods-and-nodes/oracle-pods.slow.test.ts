import { afterAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { CgroupMemory } from '../../../src/base/kubelet/kernel-memory.ts';
import type { EvictionMeaning } from '../../../src/explain/messages/eviction-message.ts';
import type { PodExplanation } from '../../../src/show/answers/pods/pod-explanation.ts';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import {
  caseHead,
  caseName,
  nullable,
  oracleContainer,
  readOracleCases,
  wholeNumber,
} from '../../real-kubelets/oracle-cases.ts';
import { clusterFiles, type ListedPod, nodeList, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

/** How the kubelet interprets the resources of a pod, compared with the command line. */
const session = startSession();
afterAll(session.end);

async function answer<T>(...args: readonly string[]): Promise<T> {
  const { status, stdout, stderr } = await session.run(...args, '--output', 'json');
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout) as T;
}

const podObject = z.object({ spec: z.looseObject({}), status: z.looseObject({}) });
type WrittenContainer = z.output<typeof oracleContainer>;

const asWritten = ({ name, requests, limits }: WrittenContainer) => ({
  name,
  resources: { requests, limits },
});

/**
 * The same container, written so that the API server's defaults don't change it. A missing request next to a limit
 * becomes 0, which counts as unset but isn't missing.
 */
function withoutDefaults({ name, requests, limits }: WrittenContainer): object {
  const zeros = Object.fromEntries(Object.keys(limits ?? {}).map((resource) => [resource, '0']));
  return { name, resources: { requests: { ...zeros, ...requests }, limits } };
}

describe('node has', () => {
  /** All cases on one node, in one run. */
  async function rank<Case extends { readonly id: number }>(
    cases: readonly Case[],
    podOf: (one: Case) => Partial<ListedPod>,
    ...flags: readonly string[]
  ) {
    const pods = cases.map((one) => ({
      namespace: 'n',
      name: String(one.id),
      stats: using(1),
      ...podOf(one),
    }));
    const { nodes } = await answer<{ nodes: [MemoryOrder] }>(
      'node',
      ...clusterFiles(session, pods),
      ...flags,
    );
    return new Map(nodes[0].pods.map((row) => [Number(row.pod), row]));
  }

  test('the requests of 200 pods of 1.37', async () => {
    const amounts = {
      requestMemoryBytes: z.coerce.number(),
      requestEphemeralStorageBytes: z.coerce.number(),
    };
    const cases = readOracleCases(
      '../oracle-1.37/request',
      z.object({ ...caseHead, ...amounts, pod: podObject }),
    );
    const memory = await rank(cases, ({ pod }) => pod);
    const disk = await rank(cases, ({ pod }) => pod, '--signal', 'disk', '--image-filesystem', 'single');
    for (const one of cases) {
      const requests = [memory, disk].map((rows) => rows.get(one.id)?.requestBytes);
      expect
        .soft(requests, caseName(one))
        .toEqual([one.requestMemoryBytes, one.requestEphemeralStorageBytes]);
    }
  });

  test('the QoS class of 200 pods of 1.37', async () => {
    const cases = readOracleCases(
      '../oracle-1.37/qos',
      z.object({ ...caseHead, pod: podObject, class: z.string() }),
    );
    const rows = await rank(cases, ({ pod }) => pod);
    for (const one of cases) expect.soft(rows.get(one.id)?.qosClass, caseName(one)).toBe(one.class);
  });

  test('the QoS class of 300 pods of 1.20, before and after the defaults of the API server', async () => {
    const containers = { containers: z.array(oracleContainer), initContainers: z.array(oracleContainer) };
    const classes = { class: z.string(), classAfterApiDefaults: z.string() };
    const cases = readOracleCases('qos', z.object({ ...caseHead, ...containers, ...classes }));
    const podWith = (write: (container: WrittenContainer) => object) => (one: (typeof cases)[number]) => ({
      containers: one.containers.map(write),
      initContainers: one.initContainers.map(write),
    });
    const pinned = await rank(cases, podWith(withoutDefaults));
    const defaulted = await rank(cases, podWith(asWritten));
    for (const one of cases) {
      const found = [pinned, defaulted].map((rows) => rows.get(one.id)?.qosClass);
      expect.soft(found, caseName(one)).toEqual([one.class, one.classAfterApiDefaults]);
    }
  });
});

describe('pod has the OOM scores of the kubelet 1.20', () => {
  const result = z.object({
    container: z.string(),
    // The kubelet crashes on a node without memory, so there is no score.
    oomScoreAdj: z.union([z.int(), z.string().transform(() => null)]),
  });
  const cases = readOracleCases(
    'oom_score_adj',
    z.object({
      ...caseHead,
      priority: nullable(z.int()),
      annotations: z.record(z.string(), z.string()),
      containers: z.array(oracleContainer),
      initContainers: z.array(oracleContainer),
      memoryCapacityBytes: wholeNumber,
      isCriticalPod: z.boolean(),
      class: z.string(),
      result: z.array(result),
    }),
  );
  async function explain(one: (typeof cases)[number], kubeletVersion: string) {
    const pod = {
      namespace: 'a',
      name: 'pod',
      priority: one.priority,
      annotations: one.annotations,
      containers: one.containers.map(withoutDefaults),
      initContainers: one.initContainers.map(withoutDefaults),
      stats: using(1),
    };
    const nodes = nodeList(one.memoryCapacityBytes, kubeletVersion);
    return answer<PodExplanation>('pod', 'a/pod', ...clusterFiles(session, [pod], { nodes }));
  }

  test.each(cases.map((one) => [caseName(one), one] as const))('%s', async (_, one) => {
    const { now, explanation } = await explain(one, 'v1.20.2');
    const { containers = [], qos, oomSentence } = explanation.resources ?? {};
    expect(now.group === 'protected').toBe(one.isCriticalPod);
    expect(qos?.qosClass).toBe(one.class);
    expect(containers.map(({ name, oomScoreAdj }) => ({ container: name, oomScoreAdj }))).toEqual(one.result);
    expect(oomSentence?.includes('critical pod')).toBe(one.isCriticalPod);
  });

  test('but since 1.22 a critical pod is spared only if it is Guaranteed', async () => {
    const critical = cases.filter((one) => one.isCriticalPod && one.class !== 'Guaranteed');
    expect(critical.length).toBeGreaterThan(10);
    for (const one of critical) {
      const { resources } = (await explain(one, 'v1.22.0')).explanation;
      expect(resources?.containers.map(({ oomScoreAdj }) => oomScoreAdj)).not.toContain(-997);
    }
  });
});

describe('pod has the OOM scores and Memory QoS of the kubelet 1.37', () => {
  const unified = z.record(z.string(), z.coerce.number());
  const score = z.object({ container: z.string(), oomScoreAdj: z.int() });
  const scores = readOracleCases('../oracle-1.37/oom', z.object({ ...caseHead, result: z.array(score) }));
  const cases = readOracleCases(
    '../oracle-1.37/memory_qos',
    z.object({
      ...caseHead,
      pod: podObject,
      memoryCapacityBytes: z.int(),
      nodeAllocatableBytes: z.int(),
      memoryReservationPolicy: z.string(),
      memoryThrottlingFactor: z.number().nullable(),
      containers: z.array(z.object({ container: z.string(), unified })),
      podUnified: unified,
      ancestors: unified.optional(),
    }),
  );

  test.each(cases.map((one) => [caseName(one), one] as const))('%s', async (_, one) => {
    const { memoryReservationPolicy, memoryThrottlingFactor } = one;
    const settings = { kind: 'KubeletConfiguration', memoryReservationPolicy, memoryThrottlingFactor };
    const nodes = nodeList(one.memoryCapacityBytes, 'v1.37.2', one.nodeAllocatableBytes);
    const { explanation } = await answer<PodExplanation>(
      ...['pod', 'n/p', '--kubelet-config', session.file('kubelet.json', settings)],
      ...clusterFiles(session, [{ namespace: 'n', name: 'p', ...one.pod, stats: using(1) }], { nodes }),
    );
    const { containers = [], memoryQos } = explanation.resources ?? {};
    expect(containers.map(({ name, oomScoreAdj }) => ({ container: name, oomScoreAdj }))).toEqual(
      scores.find(({ id }) => id === one.id)?.result,
    );
    expect(memoryQos?.containers.map((cgroup) => [cgroup.container, written(cgroup)])).toEqual(
      one.containers.map((cgroup) => [cgroup.container, nonZero(cgroup.unified)]),
    );
    expect(written(memoryQos?.pod)).toEqual(nonZero(one.podUnified));
    const { kubepods, burstable } = memoryQos?.ancestors ?? {};
    expect({
      'kubepods memory.min': kubepods?.minBytes ?? 0,
      'kubepods memory.low': kubepods?.lowBytes ?? 0,
      'burstable memory.low': burstable?.lowBytes ?? 0,
    }).toMatchObject(one.ancestors ?? {});
  });

  function written({
    minBytes,
    lowBytes,
    highBytes,
  }: { readonly [Key in keyof CgroupMemory]?: number | null | undefined } = {}) {
    return nonZero({ 'memory.min': minBytes, 'memory.low': lowBytes, 'memory.high': highBytes });
  }

  /** A protection of 0 bytes is none. */
  function nonZero(files: Readonly<Record<string, number | null | undefined>>) {
    return Object.fromEntries(Object.entries(files).filter(([, bytes]) => Boolean(bytes)));
  }
});

describe('message reads what the kubelet 1.37 wrote', () => {
  const cases = readOracleCases(
    '../oracle-1.37/message',
    z.object({ ...caseHead, resource: z.string(), message: z.string() }),
  );
  test.each(cases.map((one) => [caseName(one), one] as const))('%s', async (_, { message }) => {
    type Meaning = Extract<EvictionMeaning, { readonly kind: 'node_pressure' }>;
    const { resource, threshold, named } = await answer<Meaning>('message', message);
    // The parsed parts must reproduce the message.
    const sentences = [
      `The node was low on resource: ${resource}. `,
      threshold && `Threshold quantity: ${threshold.quantity}, available: ${threshold.available}. `,
      ...named.map(
        ({ what, name, usage, request }) =>
          `${what === 'pod' ? 'Pod' : 'Container'} ${name} was using ${usage}, request is ${request}, has larger consumption of ${resource}. `,
      ),
    ];
    expect(sentences.join('')).toBe(message);
  });
});
