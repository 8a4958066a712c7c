import { afterAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Simulation } from '../../../src/explain/advice/simulation/simulate.ts';
import { caseHead, caseName, nullable, readOracleCases } from '../../real-kubelets/oracle-cases.ts';
import { thresholdCaseName, thresholdCasesOf } from '../../real-kubelets/oracle-thresholds.ts';
import { clusterFiles, type ListedPod, nodeList, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

/** The eviction manager of the kubelet 1.20, through `simulate`. */
const session = startSession();
afterAll(session.end);

/** Only summaries have the memory of these nodes. */
const nodeCapacityBytes = 0;

async function simulate(pods: readonly ListedPod[], nodeStats: object, flags: readonly string[]) {
  const nodes = nodeList(nodeCapacityBytes, 'v1.20.2');
  const run = await session.run(
    'simulate',
    '-o',
    'json',
    ...clusterFiles(session, pods, { nodes, nodeStats }),
    ...flags,
  );
  return { ...run, answer: run.status === 0 ? (JSON.parse(run.stdout) as Simulation) : undefined };
}

const memoryOf = (capacityBytes: number, availableBytes: number) => ({
  memory: { availableBytes, workingSetBytes: capacityBytes - availableBytes },
});

describe('simulate is under pressure when the kubelet is (thresholdsMet)', () => {
  for (const one of thresholdCasesOf('thresholdsMet')) {
    const { value, minimumReclaim, availableBytes, capacityBytes, observed, enforceMinReclaim } = one.input;
    test(thresholdCaseName(one), async () => {
      const threshold = `--threshold=${value}`;
      if (!observed) {
        // Without data, the kubelet meets no threshold. `simulate` fails instead.
        const run = await simulate([], {}, [threshold]);
        expect(run).toMatchObject({ status: 1, stdout: '' });
        expect(run.stderr).toContain('its available memory is unknown');
        return;
      }
      // The minimum reclaim applies only once the threshold was met, so one pod is evicted, and its memory becomes
      // available.
      const missingBytes = availableBytes + 1;
      const gone = { namespace: 'a', name: 'gone', containers: [{ name: 'c' }], stats: using(missingBytes) };
      const { answer, stderr } = await simulate(
        enforceMinReclaim ? [gone] : [],
        memoryOf(capacityBytes, availableBytes),
        [
          threshold,
          ...(enforceMinReclaim ? [`--extra-node-usage=${missingBytes}`] : []),
          ...(enforceMinReclaim && minimumReclaim !== undefined
            ? [`--minimum-reclaim=${minimumReclaim}`]
            : []),
        ],
      );
      expect(answer?.underPressure, stderr).toBe(one.result.met);
    });
  }
});

const statements = z.record(z.string(), z.string());
const level = z.object({ capacityBytes: z.int(), availableBytes: z.int() });
const scenario = z.object({
  ...caseHead,
  node: z.object({
    memory: level,
    allocatable: level.optional(),
    pid: z.unknown().optional(),
    nodefs: z.unknown().optional(),
  }),
  config: z.object({
    evictionHard: statements,
    evictionSoft: statements,
    evictionMinimumReclaim: statements,
  }),
  pods: z.array(
    z.object({
      name: z.string(),
      namespace: z.string(),
      priority: nullable(z.int()),
      annotations: statements,
      containers: z.array(z.object({ name: z.string(), requestMemory: nullable(z.string()) })),
      usageBytes: nullable(z.int()),
      freedBytes: z.int(),
      killFails: z.boolean().default(false),
    }),
  ),
  steps: z.array(
    z.object({
      availableDeltaBytes: z.int().default(0),
      setUsageBytes: z.record(z.string(), z.int()).default({}),
      t: z.number(),
      availableBytes: z.int(),
      allocatableAvailableBytes: z.int().optional(),
      evicted: nullable(z.string()),
    }),
  ),
  evictionOrder: z.array(z.string()),
});
type Case = z.output<typeof scenario>;
type Pod = Case['pods'][number];
type Step = Case['steps'][number];

/** `simulate` has no soft thresholds, no other signals than memory, and needs a threshold. */
const cases = readOracleCases('synchronize', scenario).filter(
  ({ config, node }) =>
    Object.keys(config.evictionSoft).length === 0 &&
    node.pid === undefined &&
    node.nodefs === undefined &&
    config.evictionHard['memory.available'] !== undefined,
);

function simulateStep({ node, config }: Case, pods: readonly Pod[], step: Step) {
  const listed = pods.map(
    ({ usageBytes, containers, ...pod }): ListedPod => ({
      ...pod,
      containers: containers.map(({ name, requestMemory }) => ({
        name,
        resources: { requests: { memory: requestMemory } },
      })),
      stats: usageBytes === undefined ? undefined : using(usageBytes),
    }),
  );
  const { allocatable } = node;
  const ofPods = allocatable && memoryOf(allocatable.capacityBytes, step.allocatableAvailableBytes ?? 0);
  const { 'memory.available': reclaim } = config.evictionMinimumReclaim;
  return simulate(
    listed,
    {
      ...memoryOf(node.memory.capacityBytes, step.availableBytes),
      systemContainers: ofPods ? [{ name: 'pods', ...ofPods }] : [],
    },
    [
      `--threshold=${config.evictionHard['memory.available']}`,
      ...(reclaim === undefined ? [] : [`--minimum-reclaim=${reclaim}`]),
    ],
  );
}

describe('simulate evicts the pods of the kubelet (synchronize)', () => {
  test('in the 18 of 35 cases that it supports', () => {
    expect(cases).toHaveLength(18);
  });

  test.each(cases.map((one) => [caseName(one), one] as const))('%s', async (_, one) => {
    let pods: readonly Pod[] = one.pods;
    for (const step of one.steps) {
      pods = pods.map((pod) => ({ ...pod, usageBytes: step.setUsageBytes[pod.name] ?? pod.usageBytes }));
      const { status, answer } = await simulateStep(one, pods, step);
      // It rejects a threshold that never evicts.
      if (one.config.evictionHard['memory.available'] === '0%')
        expect([status, step.evicted]).toEqual([2, undefined]);
      else expect(answer?.evictions[0]?.pod, `at ${step.t} s`).toBe(step.evicted);
      pods = pods.filter(({ name, killFails }) => name !== step.evicted || killFails);
    }
  });

  /** Cases in which only evictions change the node, and every eviction works and frees what the pod used. */
  const chains = cases.filter(
    ({ pods, steps, config }) =>
      config.evictionHard['memory.available'] !== '0%' &&
      steps.every((step) => step.availableDeltaBytes === 0 && Object.keys(step.setUsageBytes).length === 0) &&
      pods.every(({ freedBytes, usageBytes = 0, killFails }) => freedBytes === usageBytes && !killFails),
  );

  test.each(chains.map((one) => [caseName(one), one] as const))('in one run: %s', async (_, one) => {
    const [first] = one.steps;
    if (first === undefined) throw new Error('a case without a step');
    const { answer } = await simulateStep(one, one.pods, first);
    const before = one.steps.filter(({ evicted }) => evicted !== undefined);
    expect(answer?.evictions.map(({ pod, availableBeforeBytes }) => [pod, availableBeforeBytes])).toEqual(
      one.evictionOrder.map((pod, i) => [pod, before[i]?.availableBytes]),
    );
  });
});
