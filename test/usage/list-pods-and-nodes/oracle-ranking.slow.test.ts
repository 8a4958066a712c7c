import { afterAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { SYSTEM_CRITICAL_PRIORITY } from '../../../src/base/kubelet/critical.ts';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import {
  caseHead,
  caseName,
  expectedGroups,
  nullable,
  rankOutcome,
  readOracleCases,
  wholeNumber,
} from '../../real-kubelets/oracle-cases.ts';
import { clusterFiles, type ListedPod, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

/** Every ranking case of the kubelet, run through the command line with files like those of a user. */
const session = startSession();
afterAll(session.end);

interface RankingCase {
  readonly id: number;
  readonly kind: string;
  readonly note?: string | undefined;
  readonly pods: readonly ListedPod[];
  /** In eviction order; those of one group tie. */
  readonly groups: readonly (readonly string[])[];
  /** The kubelet skips them, and `node` lists them last. */
  readonly protected: readonly string[];
}

/** Ranks all cases in one run, each on a node of its own. */
async function expectOrders(cases: readonly RankingCase[], ...flags: readonly string[]): Promise<void> {
  const pods = cases.flatMap(({ id, pods: own }) =>
    own.map((pod) => ({ ...pod, node: `case-${id}`, namespace: `${id}-${pod.namespace}` })),
  );
  const run = await session.run('node', ...clusterFiles(session, pods), ...flags, '-o', 'json');
  expect(run.status, run.stderr).toBe(0);
  const { nodes } = JSON.parse(run.stdout) as { nodes: MemoryOrder[] };
  const ladders = new Map(nodes.map((ladder) => [ladder.node, ladder.pods]));
  for (const one of cases.filter((other) => other.pods.length > 0)) {
    const groups = one.groups.map((group) => group.filter((name) => !one.protected.includes(name)));
    const expected = groups.flatMap((group, i) =>
      group.map((name) => [name, groups.slice(0, i).flat().length + 1] as const),
    );
    const rows = ladders.get(`case-${one.id}`) ?? [];
    const places = rows.map(
      ({ pod, rank, group }) => [pod, group === 'protected' ? 'protected' : rank] as const,
    );
    expect.soft(Object.fromEntries(places), caseName(one)).toEqual({
      ...Object.fromEntries(expected),
      ...Object.fromEntries(one.protected.map((name) => [name, 'protected'])),
    });
  }
}

/** Runs each kind of case that needs options of its own. */
async function expectOrdersBy(
  cases: readonly RankingCase[],
  flagsOf: (index: number) => readonly string[],
): Promise<void> {
  const byFlags = new Map<string, RankingCase[]>();
  for (const [i, one] of cases.entries()) {
    const key = flagsOf(i).join(' ');
    byFlags.set(key, [...(byFlags.get(key) ?? []), one]);
  }
  for (const [flags, some] of byFlags) await expectOrders(some, ...flags.split(' '));
}

describe('node has the order of the kubelet 1.20', () => {
  const podFields = { name: z.string(), namespace: z.string(), priority: nullable(z.int()) };
  const requests = (name: string, resource: string, amount: number | bigint | undefined) => ({
    name,
    resources: amount === undefined ? {} : { requests: { [resource]: String(amount) } },
  });
  const asCase = (
    one: z.output<z.ZodObject<typeof caseHead & typeof rankOutcome>>,
    pods: readonly ListedPod[],
  ): RankingCase => ({
    ...one,
    pods,
    groups: expectedGroups(one),
    protected: pods
      .filter(({ priority = 0 }) => priority >= SYSTEM_CRITICAL_PRIORITY)
      .map(({ name }) => name),
  });

  test('for memory', async () => {
    const container = z.object({ name: z.string(), requestMemoryBytes: nullable(wholeNumber) });
    const pod = z.object({
      ...podFields,
      containers: z.array(container),
      initContainers: z.array(container),
      overheadMemoryBytes: nullable(wholeNumber),
      usageBytes: nullable(wholeNumber),
      statsFoundButNoWorkingSet: z.literal(true).optional(),
    });
    const cases = readOracleCases(
      'rank_memory',
      z.object({ ...caseHead, ...rankOutcome, pods: z.array(pod) }),
    );
    const listed = ({
      usageBytes,
      overheadMemoryBytes: overhead,
      ...one
    }: z.output<typeof pod>): ListedPod => {
      const ofMemory = (of: z.output<typeof container>) => requests(of.name, 'memory', of.requestMemoryBytes);
      const stats = one.statsFoundButNoWorkingSet
        ? { memory: {} }
        : usageBytes === undefined
          ? undefined
          : using(usageBytes);
      return {
        ...one,
        containers: one.containers.map(ofMemory),
        initContainers: one.initContainers.map(ofMemory),
        overhead: overhead === undefined ? undefined : { memory: String(overhead) },
        stats: usageBytes === undefined ? undefined : stats,
      };
    };
    await expectOrders(cases.map((one) => asCase(one, one.pods.map(listed))));
  });

  test('for disk', async () => {
    const container = z.object({ name: z.string(), requestEphemeralStorageBytes: nullable(wholeNumber) });
    const used = z.object({ usedBytes: nullable(wholeNumber), inodesUsed: nullable(wholeNumber) });
    const pod = z.object({
      ...podFields,
      containers: z.array(container),
      initContainers: z.array(container),
      overheadEphemeralStorageBytes: nullable(wholeNumber),
      volumes: z.array(z.object({ name: z.string(), type: z.string() })),
      stats: nullable(
        z.object({
          containers: z.array(z.object({ name: z.string(), rootfs: nullable(used), logs: nullable(used) })),
          volumes: z.array(used.extend({ name: z.string() })),
        }),
      ),
    });
    const cases = readOracleCases(
      'rank_disk',
      z.object({
        ...caseHead,
        ...rankOutcome,
        signal: z.string(),
        dedicatedImageFs: z.boolean(),
        pods: z.array(pod),
      }),
    );
    const mediums: Readonly<Record<string, string>> = {
      emptyDirMemory: 'Memory',
      emptyDirHugePages: 'HugePages',
    };
    const listed = ({
      overheadEphemeralStorageBytes: overhead,
      stats,
      ...one
    }: z.output<typeof pod>): ListedPod => {
      const ofDisk = (of: z.output<typeof container>) =>
        requests(of.name, 'ephemeral-storage', of.requestEphemeralStorageBytes);
      return {
        ...one,
        containers: one.containers.map(ofDisk),
        initContainers: one.initContainers.map(ofDisk),
        overhead: overhead === undefined ? undefined : { 'ephemeral-storage': String(overhead) },
        volumes: one.volumes.map(({ name, type }) =>
          type.startsWith('emptyDir') ? { name, emptyDir: { medium: mediums[type] } } : { name, [type]: {} },
        ),
        stats: stats && { containers: stats.containers, volume: stats.volumes },
      };
    };
    await expectOrdersBy(
      cases.map((one) => asCase(one, one.pods.map(listed))),
      (i) => [
        ...['--signal', String(cases[i]?.signal)],
        ...['--image-filesystem', cases[i]?.dedicatedImageFs ? 'dedicated' : 'single'],
      ],
    );
  });

  test('for processes', async () => {
    const pod = z.object({
      ...podFields,
      processCount: nullable(wholeNumber),
      statsFoundButNoProcessStats: z.literal(true).optional(),
    });
    const cases = readOracleCases('rank_pid', z.object({ ...caseHead, ...rankOutcome, pods: z.array(pod) }));
    const listed = ({ processCount, ...one }: z.output<typeof pod>): ListedPod => {
      const stats = one.statsFoundButNoProcessStats ? {} : { process_stats: { process_count: processCount } };
      return { ...one, containers: [{ name: 'app' }], stats: processCount === undefined ? undefined : stats };
    };
    await expectOrders(
      cases.map((one) => asCase(one, one.pods.map(listed))),
      ...['--signal', 'pid'],
    );
  });
});

describe('node has the order of the kubelet 1.37', () => {
  const pod = z.object({
    metadata: z.object({ name: z.string() }),
    spec: z.looseObject({}),
    status: z.looseObject({}),
  });
  const head = {
    ...caseHead,
    protected: z.array(z.string()),
    rankedGroups: z.array(z.array(z.string())),
    pods: z.array(pod),
  };
  const asCase = (
    one: z.output<z.ZodObject<typeof head>>,
    statsOf: (name: string) => object | undefined,
  ): RankingCase => ({
    ...one,
    groups: one.rankedGroups,
    pods: one.pods.map(({ metadata: { name }, spec, status }) => ({
      namespace: 'n',
      name,
      spec,
      status,
      stats: statsOf(name),
    })),
  });

  test('for memory', async () => {
    const usageBytes = z.record(z.string(), z.number().nullable());
    const cases = readOracleCases('../oracle-1.37/rank_memory', z.object({ ...head, usageBytes }));
    await expectOrders(
      cases.map((one) =>
        asCase(one, (name) => {
          const usage = one.usageBytes[name];
          return typeof usage === 'number' ? using(usage) : undefined;
        }),
      ),
    );
  });

  test('for disk', async () => {
    // Without their podRef, which has another namespace.
    const stats = z.record(z.string(), z.object({ containers: z.unknown(), volume: z.unknown().optional() }));
    const cases = readOracleCases(
      '../oracle-1.37/rank_disk',
      z.object({ ...head, signal: z.string(), layout: z.string(), stats }),
    );
    await expectOrdersBy(
      cases.map((one) => asCase(one, (name) => one.stats[name])),
      (i) => ['--signal', String(cases[i]?.signal), '--image-filesystem', String(cases[i]?.layout)],
    );
  });
});
