/** What happens to the programs on each node. All amounts are in MiB. */
import { until } from '../../processes.ts';
import { followKills, type KernelKill } from '../kills/kernel-log.ts';
import type { Scenario } from '../live/scenarios.ts';
import { type Stage, sleep } from '../live/stage.ts';
import { type KilledProgram, systemService } from '../live/truth.ts';
import type { Program, Workload } from '../live/workloads.ts';
import { jvm, nginx, postgres, redis, spool } from './programs.ts';

function limited(program: Program, limit: number, use = 0): Workload {
  return { kind: 'Deployment', program, use, request: limit, limit };
}

/** The kernel's kills on the node, which grow during the run. */
function watchKills({ node }: Stage): readonly KernelKill[] {
  const read = followKills(`/${process.env.CLUSTER_CGROUP}/${node.name}`);
  const kills: KernelKill[] = [];
  setInterval(() => kills.push(...read()), 500);
  return kills;
}

type Victim = Pick<KilledProgram, 'title' | 'workload' | 'limitMib' | 'isLeak'>;

async function truthOfKill(
  stage: Stage,
  kills: readonly KernelKill[],
  victim: Victim,
): Promise<KilledProgram> {
  const { title, workload } = victim;
  const killedAtMs = await until(`the kill of ${title}`, 120, () => stage.killedAtMs(workload));
  const { cause } = await until('the kernel’s report', 5, async () =>
    kills.find(({ timeMs }) => Math.abs(timeMs - killedAtMs) < 15_000),
  );
  stage.say(`the kernel killed ${title}: ${cause}`);
  return { ...victim, namespace: stage.namespaceOf(workload), killedAtMs, cause };
}

interface Overflow {
  readonly title: string;
  readonly program: Program;
  readonly limitMib: number;
  /** About what it holds before it grows. */
  readonly baseMib: number;
  readonly seconds: number;
}

/** PostgreSQL and a memory-backed volume leak into their limits. Redis gets there between two scrapes. */
const limits: Scenario = async (stage, seconds) => {
  const { dice } = stage;
  const kills = watchKills(stage);
  async function overflow({ title, program, limitMib, baseMib, seconds }: Overflow): Promise<KilledProgram> {
    const [workload] = await stage.run(limited(program, limitMib));
    const isLeak = seconds > 0;
    if (!isLeak) await sleep(dice.between(100, 160));
    const growth = { culprit: workload, byMib: 1.5 * (limitMib - baseMib), seconds: 1.5 * seconds };
    await stage.grow(growth, async () => (await stage.killedAtMs(workload)) !== undefined);
    return truthOfKill(stage, kills, { title, workload, limitMib, isLeak });
  }
  const sharedMib = dice.between(64, 80);
  const killed = await Promise.all([
    overflow({
      title: 'PostgreSQL',
      program: postgres(sharedMib),
      limitMib: 3 * sharedMib,
      baseMib: sharedMib + 18,
      seconds,
    }),
    overflow({ title: 'tmpfs', program: spool, limitMib: dice.between(130, 180), baseMib: 5, seconds }),
    overflow({ title: 'Redis', program: redis, limitMib: dice.between(60, 120), baseMib: 5, seconds: 0 }),
  ]);
  return { killed };
};

/** What a JVM uses in addition to its heap, and a little more. */
const jvmExtraMib = 32;

/** A JVM lives near its limit, and the files of nginx fill its limit with page cache. A spike outside pods then kills the JVM. */
const kernel: Scenario = async (stage, seconds) => {
  const { dice, capacityMib } = stage;
  const kills = watchKills(stage);
  const [heapMib, cacheMib] = [2 * dice.between(80, 100), dice.between(80, 100)];
  const limitMib = heapMib + jvmExtraMib;
  const [workload, files] = await stage.run(limited(jvm(heapMib), limitMib), limited(nginx, cacheMib, 10));
  const endMs = Date.now() + 900 * seconds;
  await stage.grow(
    { culprit: files, byMib: cacheMib - 18, seconds: 0.8 * seconds },
    async () => Date.now() > endMs,
  );
  const namespace = stage.namespaceOf(files);
  const healthy = [
    {
      title: 'A steady JVM',
      namespace,
      workload,
      workingSetRatio: (await stage.workingSetMib(workload)) / limitMib,
    },
    {
      title: 'The page cache of nginx',
      namespace,
      workload: files,
      workingSetRatio: (await stage.workingSetMib(files)) / cacheMib,
    },
  ];
  // The kubelet would evict first.
  await stage.restartKubelet(25);
  await sleep(2);
  await stage.grow(
    { culprit: systemService, byMib: capacityMib - heapMib + 20, seconds: 0 },
    async () => kills.length > 0,
  );
  return {
    healthy,
    killed: [await truthOfKill(stage, kills, { title: 'the JVM', workload, limitMib, isLeak: false })],
  };
};

/** PostgreSQL warms up, and is evicted when a system service grows. Then an important Redis displaces two other programs. */
const evictions: Scenario = async (stage, seconds) => {
  const { dice, capacityMib } = stage;
  const [database] = await stage.run({
    kind: 'Pod',
    program: postgres(dice.between(110, 140)),
    use: 0,
    request: 32,
  });
  await sleep(Math.max(60, 0.3 * seconds));
  const spike = { byMib: (await stage.headroomMib()) + 60, seconds: dice.between(30, 90) };
  await stage.growUntilEvicted({ culprit: systemService, ...spike }, database);
  const [culprit, last] = await stage.run(
    { kind: 'Deployment', program: redis, use: 50, request: capacityMib - 200, priority: 'high' },
    { kind: 'Pod', program: spool, use: dice.between(120, 150), request: 16 },
    { kind: 'Pod', program: nginx, use: dice.between(40, 60), request: 8, priority: 'low' },
  );
  await sleep(60);
  await stage.growUntilEvicted(
    { culprit, byMib: (await stage.headroomMib()) + 100, seconds: 0.45 * seconds },
    last,
  );
  return {};
};

export const scenarios: Readonly<Record<string, Scenario>> = { limits, kernel, evictions };
