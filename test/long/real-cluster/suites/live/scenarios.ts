/** What happens on each node. All amounts are in MiB. */
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { mebibyte } from '../../../../../src/base/foundation/byte-units.ts';
import { type Growth, type Stage, sleep } from './stage.ts';
import { type Outcome, systemService } from './truth.ts';
import { podsOfJob, type Workload } from './workloads.ts';

/** @param seconds how long the leaks take. The other scenarios repeat their steps for about that long. */
export type Scenario = (stage: Stage, seconds: number) => Promise<Outcome>;
type Step = () => Promise<void>;

/** Long enough for two scrapes, so that each incident has one culprit. */
const rest = ({ dice }: Stage): Promise<void> => sleep(dice.between(65, 100));

/** A step that starts later than this before the leaks end would make the run longer. */
const lastStepSeconds = 150;

/** Takes each step at least once. */
async function repeat(stage: Stage, seconds: number, steps: readonly Step[]): Promise<Outcome> {
  const endMs = Date.now() + (seconds - lastStepSeconds) * 1000;
  for (let index = 0; index < steps.length || Date.now() < endMs; index += 1) {
    await rest(stage);
    await steps[index % steps.length]?.();
  }
  return {};
}

/** The largest pod of its node. It never grows, and is evicted last. */
function database({ dice, capacityMib }: Stage): Workload {
  const use = Math.round((capacityMib * dice.between(36, 44)) / 100);
  return { kind: 'StatefulSet', use, request: use + 40, limit: use + 40, priority: 'top' };
}

/** Over its request from the start, so that the kubelet chooses it even by old stats. */
function small({ dice }: Stage, kind: Workload['kind']): Workload {
  return {
    kind,
    use: dice.between(18, 30),
    request: 16,
    ...(dice.between(0, 1) ? { exitsWithZero: true } : {}),
  };
}

/** Ends below the threshold, but far from the point where the kernel acts. */
async function pastThreshold(stage: Stage, culprit: string, seconds: number): Promise<Growth> {
  return { culprit, byMib: (await stage.headroomMib()) + stage.dice.between(15, 40), seconds };
}

/** A pod leaks until the kubelet evicts a bystander, and then the pod itself. */
const leak: Scenario = async (stage, seconds) => {
  const use = stage.dice.between(120, 200);
  const [culprit] = await stage.run(
    { kind: 'Deployment', use, request: use + 50, priority: 'high', exitsWithZero: true },
    { kind: 'Pod', use: stage.dice.between(4, 8), priority: 'low' },
    database(stage),
  );
  const headroomMib = await stage.settledHeadroomMib();
  const byMib = headroomMib + 40;
  await stage.growUntilEvicted({ culprit, byMib, seconds: (seconds * byMib) / headroomMib });
  return { isLeak: true };
};

/** Pods that are evicted as soon as they start, rejected pods, and a Job that fails. */
const storm: Scenario = async (stage, seconds) => {
  const { dice } = stage;
  await stage.run(database(stage));
  const inRow: Step = async () => {
    const [culprit] = await stage.run(small(stage, 'Deployment'));
    await sleep(dice.between(15, 60));
    await stage.growUntilEvicted(await pastThreshold(stage, culprit, 0), culprit, dice.between(4, 6));
    // The kubelet gives these the reason Evicted, but never ran them.
    for (let count = dice.between(2, 4); count > 0; count -= 1)
      await stage.create({ kind: 'Pod', use: 5, isPinned: true });
    await sleep(45);
    await stage.remove(culprit);
  };
  const job: Step = async () => {
    // A pod that exits with 0 would complete the Job.
    const culprit = await stage.create({ kind: 'Job', use: dice.between(18, 30), request: 16 });
    for (let count = 0; count < podsOfJob; count += 1) {
      await stage.untilRunning(culprit);
      await sleep(12);
      await stage.growUntilEvicted(await pastThreshold(stage, culprit, dice.between(10, 45)));
      await sleep(10);
    }
  };
  return repeat(stage, seconds, [inRow, job]);
};

/** Controllers that delete their evicted pods, and a kubelet whose counter starts again. */
const restarts: Scenario = async (stage, seconds) => {
  const { dice } = stage;
  const [agent, member] = await stage.run(
    { ...small(stage, 'DaemonSet'), use: 8, request: 32 },
    { ...small(stage, 'StatefulSet'), use: 8, request: 32 },
    database(stage),
  );
  const evict: Step = async () => {
    const culprit = dice.between(0, 1) ? agent : member;
    await stage.growUntilEvicted(await pastThreshold(stage, culprit, dice.between(20, 50)));
  };
  const evictAfterRestart =
    (least: number, most: number): Step =>
    async () => {
      const growth = await pastThreshold(stage, dice.between(0, 1) ? agent : member, 0);
      await stage.restartKubelet(dice.between(least, most));
      await sleep(1);
      await stage.growUntilEvicted(growth);
    };
  // The counter reads 1, 1, 2, 3, 1, 1.
  return repeat(stage, seconds, [
    ...[evict, evictAfterRestart(2, 5), evict, evict],
    ...[evictAfterRestart(2, 5), evictAfterRestart(40, 65), () => stage.rollOut(agent)],
  ]);
};

/** A system service or an important pod grows, and other pods are evicted. */
const neighbors: Scenario = async (stage, seconds) => {
  const { dice } = stage;
  const request = Math.round(stage.capacityMib * 0.38);
  const [neighbor] = await stage.run(
    { kind: 'Deployment', use: 30, request, priority: 'high' },
    database(stage),
  );
  const displace =
    (culprit: string): Step =>
    async () => {
      const [first, second] = [dice.between(8, 20), dice.between(8, 20)];
      const [deleted, last] = await stage.run(
        { kind: 'Pod', use: 200, priority: 'high' },
        { kind: 'Pod', use: dice.between(25, 40), request: 8 },
        { kind: 'Pod', use: second, request: 4, priority: 'low' },
        { kind: 'Pod', use: first, priority: 'lowest' },
      );
      await sleep(45);
      // Its series outlive it.
      await stage.remove(deleted);
      await sleep(20);
      const byMib = (await stage.headroomMib()) + first + second + 18;
      const timing = { seconds: dice.between(20, 100), holdSeconds: dice.between(0, 150) };
      await stage.growUntilEvicted({ culprit, byMib, ...timing }, last);
    };
  return repeat(stage, seconds - 180, [displace(systemService), displace(neighbor)]);
};

async function leakIntoLimit(stage: Stage, seconds: number): Promise<Outcome> {
  const [limit, namespace] = [stage.dice.between(200, 260), stage.dice.name()];
  const use = Math.round(limit * 0.4);
  const [workload] = await stage.run({ kind: 'Deployment', use, request: limit, limit, namespace });
  let killedAtMs: number | undefined;
  await stage.grow({ culprit: workload, byMib: limit - use, seconds }, async () => {
    killedAtMs = await stage.killedAtMs(workload);
    return killedAtMs !== undefined;
  });
  stage.say(`the kernel killed ${workload}`);
  return { leakIntoLimit: { namespace, workload, killedAtMs: killedAtMs ?? 0 } };
}

/** The container keeps reading a sparse file that grows, so its working set looks like a leak. */
async function cacheIntoLimit(stage: Stage, seconds: number): Promise<Outcome> {
  const [use, limit] = [15, stage.dice.between(100, 140)];
  const [workload] = await stage.run({
    kind: 'StatefulSet',
    use,
    request: limit,
    limit,
    cache: { size: 10, volume: 'hostPath' },
  });
  const steps = limit - use - 15;
  for (let step = 1; step <= steps; step += 1) {
    await sleep((0.7 * seconds) / steps);
    truncateSync(join(stage.node.folder, 'disk/file'), (10 + step) * mebibyte);
  }
  await sleep(0.3 * seconds);
  const workingSetRatio = (await stage.workingSetMib(workload)) / limit;
  return { cacheAtLimit: { namespace: stage.namespaceOf(workload), workload, workingSetRatio } };
}

/** A healthy node with a CronJob and a rollout. Two containers grow, but only up to their own limits. */
const quiet: Scenario = async (stage, seconds) => {
  const [web] = await stage.run(
    { kind: 'Deployment', use: 30, request: 48, limit: 64, exitsWithZero: true },
    {
      ...database(stage),
      use: stage.capacityMib - 720,
      request: stage.capacityMib - 700,
      limit: stage.capacityMib - 700,
    },
  );
  await stage.create({ kind: 'CronJob', use: 10, request: 24 });
  const rollOutAfter = (seconds * stage.dice.between(30, 70)) / 100;
  const [leaked, cached] = await Promise.all([
    leakIntoLimit(stage, seconds),
    cacheIntoLimit(stage, seconds),
    sleep(rollOutAfter).then(() => stage.rollOut(web)),
  ]);
  return { isQuiet: true, ...leaked, ...cached };
};

export const scenarios: Readonly<Record<string, Scenario>> = { leak, storm, restarts, neighbors, quiet };
