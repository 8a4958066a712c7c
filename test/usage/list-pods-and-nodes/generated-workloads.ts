/** A seeded day of workloads with rollouts, rollbacks, jobs and similar names, and the true row of each. */
// cspell:ignore zoxe uqiaozye
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hexOf, randomOf, suffixOf } from '../../../demo/cluster/random.ts';
import { mi } from '../../../demo/cluster/units.ts';
import { ago } from '../../rank/ledger/world.ts';

/** Amounts are in MiB, and times in hours ago. */
interface Life {
  from?: number;
  until?: number;
  request?: number;
  usage?: number;
  /** The row for which it counts, if that is not the story's. False = none. */
  row?: string | false;
}

interface Teller {
  between(low: number, high: number): number;
  suffix(length?: number): string;
  add(name: string, owner?: string, life?: Life & { workload?: string }): void;
  deploy(name: string, release: number, life?: Life): void;
}

const long = 'api-production-europe-order-fulfillment-reconciliation-background';

function rollOut({ deploy, between }: Teller, name: string): void {
  const at = between(2, 20);
  deploy(name, 1, { until: at, row: name });
  deploy(name, 2, { from: at, row: name });
}

/** Calls `add` for four runs. The last one may still be under way. */
function runs({ between }: Teller, add: (i: number, life: Life) => void): void {
  for (const i of [0, 1, 2]) add(i, { from: 20 - 5 * i, until: 19 - 5 * i });
  add(3, between(0, 1) < 0.5 ? { from: 0.5 } : { from: 5, until: 4 });
}

const stories: Record<string, (teller: Teller) => void> = {
  rollout: (teller) => rollOut(teller, 'api'),
  rollback({ deploy, between }) {
    const [usage, at] = [between(400, 900), between(5, 15)];
    deploy('api', 1, { until: at + 3, usage });
    deploy('api', 2, { from: at + 3, until: at, usage: usage * between(1.03, 1.5) });
    deploy('api', 1, { from: at, usage });
  },
  'raised request'({ deploy, between }) {
    const at = between(2, 20);
    deploy('api', 1, { until: at, request: 500 });
    deploy('api', 2, { from: at });
  },
  'replicas with two requests'({ deploy }) {
    deploy('api', 1, { request: 500 });
    deploy('api', 1);
    deploy('api', 1, { until: 6, usage: 1600 });
  },
  'reused name'({ add, between }) {
    const at = between(2, 20);
    add('api-0', 'StatefulSet/api', { until: at });
    add('api-0', 'StatefulSet/api', { from: at });
  },
  'Job with a similar name'({ add, deploy, suffix }) {
    deploy('api', 1);
    add(`api-3f9a2c1-${suffix()}`, 'Job/api-3f9a2c1', { from: 9, until: 8, usage: 1600, row: false });
  },
  'sibling with a longer name'(teller) {
    for (const name of ['api', 'api-worker']) rollOut(teller, name);
  },
  'names that are cut to one'(teller) {
    for (const end of ['east', 'west']) rollOut(teller, `${long}-${end}`);
  },
  'scaled to zero': ({ deploy }) => deploy('api', 1, { until: 3 }),
  CronJob(teller) {
    runs(teller, (i, life) => {
      const job = `api-${29_000_000 + 300 * i}`;
      teller.add(`${job}-${teller.suffix()}`, `Job/${job}`, { ...life, workload: 'CronJob/api' });
    });
  },
  'family of Jobs'(teller) {
    runs(teller, (_, life) => {
      const job = `api-${teller.suffix()}`;
      teller.add(`${job}-${teller.suffix()}`, `Job/${job}`, life);
    });
  },
  'runs without an owner'(teller) {
    runs(teller, (i, life) =>
      teller.add(`api-${['u7ykw0ai', 'r3m1zoxe', 'uqiaozye', 'o0t5unw2'][i]}`, '', life),
    );
  },
  'names that only have eight characters'({ add }) {
    add('api-worker01', '', { from: 20, until: 19, row: false });
    add('api-customer', '', { from: 15, until: 14, row: false });
    add('api-worker02', '', { from: 2, row: 'api-worker02' });
  },
  'pods of a pod'({ add, suffix }) {
    add('ledger-driver', '', { from: 3, row: 'ledger-driver' });
    for (const i of [1, 2])
      add(`ledger-${hexOf(suffix(), 16)}-exec-${i}`, 'Pod/ledger-driver', {
        from: 3,
        row: 'ledger-driver:exec',
      });
  },
  ScaledJob(teller) {
    runs(teller, (_, life) => {
      const job = `api-${teller.suffix()}`;
      teller.add(`${job}-${teller.suffix()}`, `Job/${job}`, { ...life, workload: 'ScaledJob/api' });
    });
  },
  'owner that numbers its Jobs'(teller) {
    runs(teller, (i, life) =>
      teller.add(`api-${i}-${teller.suffix()}`, `Job/api-${i}`, { ...life, workload: 'Schedule/api' }),
    );
  },
  'owner whose Job ran once'({ add, suffix }) {
    add(`api-0-${suffix()}`, 'Job/api-0', { from: 20, until: 9, workload: 'JobSet/api', row: false });
  },
  'CronJob whose first runs have no known owner'(teller) {
    runs(teller, (i, life) => {
      const job = `api-${29_000_000 + 300 * i}`;
      teller.add(`${job}-${teller.suffix()}`, `Job/${job}`, {
        ...life,
        ...(i > 1 && { workload: 'CronJob/api' }),
      });
    });
  },
};

function referenceOf(text: string) {
  const [kind = '', name = ''] = text.split('/');
  return { kind, name };
}

export function generateWorkloads(seed: number) {
  let drawn = 0;
  const between = (low: number, high: number) => low + (high - low) * randomOf(`${seed} ${drawn++}`);
  const suffix = (length = 5) => suffixOf(`${seed} ${drawn++}`, length);
  const pods: PodSpec[] = [];
  const counted = new Map<string, { usage: number; request: number; isRunning: boolean }[]>();
  for (const [i, tell] of Object.values(stories).entries()) {
    const namespace = `team${i}`;
    const add: Teller['add'] = (name, owner, life = {}) => {
      const { from = 40, until, request = 1000, usage = between(300, 1500), row = 'api', workload } = life;
      pods.push({
        namespace,
        name,
        incarnation: String(from),
        node: 'n1',
        owner: owner ? referenceOf(owner) : undefined,
        ...(workload && { workload: referenceOf(workload) }),
        containers: [{ request: mi(request), usage: mi(Math.round(usage)) }],
        createdMs: ago(from),
        deletedMs: until === undefined ? undefined : ago(until),
      });
      const key = `${namespace}/${row}`;
      if (row)
        counted.set(key, [...(counted.get(key) ?? []), { usage, request, isRunning: until === undefined }]);
    };
    const deploy: Teller['deploy'] = (name, release, life) => {
      const replicaSet = `${name}-${['', '7d9f8b6c5', '5c64b7d9f8'][release]}`;
      const workload = `Deployment/${name}`;
      add(`${replicaSet}-`.slice(0, 58) + suffix(), `ReplicaSet/${replicaSet}`, { ...life, workload });
    };
    tell({ between, suffix, add, deploy });
  }
  const truth = new Map(
    [...counted].map(([name, all]) => {
      const running = all.filter(({ isRunning }) => isRunning);
      const request = Math.max(...(running.length > 0 ? running : all).map((one) => one.request));
      const ratios = [
        ...all.map(({ usage }) => usage / request),
        ...running.map((one) => one.usage / one.request),
      ];
      return [name, { replicas: running.length, percent: 100 * Math.max(...ratios) }];
    }),
  );
  return { pods, truth };
}
