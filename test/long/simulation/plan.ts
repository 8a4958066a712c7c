/** Everything that a seed decides: the cluster's days, the faults of the store, and the restarts of the service. */
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { addNode, type Moment, newContainer, startPod } from './controllers.ts';
import { eventMs, events, isLeftAlone } from './events.ts';
import { type Fault, type FaultKinds, faults, oneQueryFault } from './faults.ts';
import { type Random, randomFor } from './random.ts';
import { addTraits } from './traits.ts';
import { type Cluster, type Container, type Period, runningAt } from './truth.ts';

/** How soon the service must know what the store has: usage is read every 15 minutes, at the next refresh. */
export const catchUpMsOf = (intervalMs: number): number => 15 * minuteMs + 2 * intervalMs;

export interface Restart extends Period {
  /** `saved`: it stops in order. `old`: it is killed, and the file is as last written. */
  readonly file: 'saved' | 'old' | 'lost';
}

export interface Happening {
  readonly atMs: number;
  readonly name: string;
  readonly text: string;
}

export interface Plan {
  readonly seed: number;
  readonly windowMs: number;
  readonly intervalMs: number;
  /** The time of the oldest samples of usage. */
  readonly firstMs: number;
  /** The first and the last refresh. Before the last, nothing happens for long enough to catch up. */
  readonly startMs: number;
  readonly endMs: number;
  readonly cluster: Cluster;
  /** A second cluster in the same store, with some of the same names. Its samples arrive on time. */
  readonly neighbor: Cluster | undefined;
  readonly faults: readonly Fault[];
  readonly restarts: readonly Restart[];
  /** Oldest first. */
  readonly history: readonly Happening[];
}

/** Fixed, so that a seed gives the same run on any day. */
const fullHourMs = Date.parse('2026-03-10T12:00:00Z');
const workloadNames = ['api', 'cart', 'db', 'mail', 'web'];
const eventfulRefreshes = 16;

export function planOf(seed: number): Plan {
  const random = randomFor(seed, 'times');
  const windowMs = random.pick([12, 12, 28]) * hourMs;
  const intervalMs = random.pick([1, 2, 3, 3, 5, 5, 15]) * minuteMs;
  const eventfulMs = eventfulRefreshes * intervalMs;
  // Even the shortest run sees an hour end.
  const startMs = fullHourMs - random.between(0, eventfulMs / 1000) * 1000;
  const firstMs = startMs - windowMs - 2 * hourMs;
  const eventful = { fromMs: startMs, untilMs: startMs + eventfulMs };
  const scrape = randomFor(seed, 'scrape');
  const series = scrape.chance(0.7) ? 'all' : scrape.pick(['no limits', 'stack', 'stack', 'stack'] as const);
  const isFleet = randomFor(seed, 'fleet').chance(0.2);
  const cluster: Cluster = { name: isFleet ? 'east' : undefined, series, nodes: [], workloads: [] };
  const neighbor: Cluster | undefined = isFleet
    ? { name: 'west', series, nodes: [], workloads: [] }
    : undefined;
  const happenings = planCluster(cluster, workloadNames, randomFor(seed, 'cluster'), firstMs, eventful);
  addTraits(cluster, randomFor(seed, 'traits'));
  if (neighbor !== undefined) {
    const own = planCluster(
      neighbor,
      workloadNames.slice(0, 2),
      randomFor(seed, 'neighbor'),
      firstMs,
      eventful,
    );
    happenings.push(...own.map((one) => ({ ...one, text: `in ${neighbor.name}, ${one.text}` })));
  }
  const planned = [
    ...planFaults(randomFor(seed, 'faults'), [0, 1, 2, 2, 3, 3], faults, windowMs, eventful),
    ...planFaults(randomFor(seed, 'query'), [0, 1], { 'one query': oneQueryFault }, windowMs, eventful),
    ...planFaults(
      randomFor(seed, 'stall'),
      isFleet ? [0, 1] : [0],
      { stall: faults.stall },
      windowMs,
      eventful,
    ),
  ];
  const restarts = planRestarts(randomFor(seed, 'restarts'), intervalMs, eventful);
  const calmMs = Math.max(
    ...happenings.map(({ atMs }) => atMs + eventMs),
    ...[...planned, ...restarts].map(({ untilMs }) => untilMs).filter(Number.isFinite),
  );
  const refreshes = Math.ceil((calmMs + catchUpMsOf(intervalMs) - startMs) / intervalMs);
  const history = [
    ...happenings,
    ...planned.map((one) => ({ atMs: one.fromMs, name: one.name, text: `${one.text}${untilText(one)}` })),
    ...restarts.map((one) => ({
      atMs: one.fromMs,
      name: `service restarts, window file ${one.file}`,
      text: `down${untilText(one)}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);
  const endMs = startMs + refreshes * intervalMs;
  return {
    seed,
    windowMs,
    intervalMs,
    firstMs,
    startMs,
    endMs,
    cluster,
    neighbor,
    faults: planned,
    restarts,
    history,
  };
}

/** The plan as each cluster meets it. Both share the history, so neither counts as healthy during a fault of the first. */
export function perCluster(plan: Plan): Plan[] {
  if (plan.neighbor === undefined) return [plan];
  const shared = plan.faults.map(({ arrivalMs, failsScrape, hidesPresent, ...rest }) => rest);
  return [plan, { ...plan, cluster: plan.neighbor, faults: shared }];
}

/** True if the store has no fault, and the service has had the time to catch up after the last one. */
export const isHealthyAt = ({ faults: planned, intervalMs }: Plan, nowMs: number): boolean =>
  !planned.some(({ fromMs, untilMs }) => fromMs <= nowMs && untilMs > nowMs - catchUpMsOf(intervalMs));

/** Such as `10T11:58:20`, with the day of the month. */
export const timeText = (atMs: number): string => new Date(atMs).toISOString().slice(8, 19);

const untilText = ({ untilMs }: Period): string => (untilMs < Infinity ? `, until ${timeText(untilMs)}` : '');

const timeIn = (random: Random, { fromMs, untilMs }: Period): number =>
  fromMs + random.between(0, (untilMs - fromMs) / 1000) * 1000;

function planCluster(
  cluster: Cluster,
  names: readonly string[],
  random: Random,
  firstMs: number,
  eventful: Period,
): Happening[] {
  populate({ cluster, random, atMs: firstMs - 100 * hourMs }, names);
  const past = { fromMs: firstMs + hourMs, untilMs: eventful.fromMs };
  const times = [
    ...Array.from({ length: 14 }, () => timeIn(random, past)),
    ...Array.from({ length: 12 }, () => timeIn(random, eventful)),
    // History is kept by the hour, so the end of an hour is where mistakes are likely.
    ...Array.from({ length: 3 }, () => fullHourMs + random.between(-300, 60) * 1000),
  ];
  // Each seed leaves out some kinds, so that the others meet more often ("swarm testing").
  const kinds = Object.entries(events).filter(([name]) => name === 'spike' || random.chance(0.6));
  const drawn = kinds.flatMap((row) => Array.from({ length: row[1].weight }, () => row));
  return times
    .sort((a, b) => a - b)
    .flatMap((atMs): Happening[] => {
      const idle = cluster.workloads.filter((one) => isLeftAlone(one, atMs));
      if (idle.length === 0) return [];
      const workload = random.pick(idle);
      const pod = random.pick(runningAt(workload.pods, atMs));
      const [name, { happen }] = random.pick(drawn);
      const text = happen({ cluster, random, atMs, workload, pod, app: pod.containers[0] as Container });
      if (text === undefined) return [];
      workload.changesMs.push(atMs);
      return [{ atMs, name, text }];
    });
}

function populate(moment: Moment, names: readonly string[]): void {
  const { cluster, random } = moment;
  addNode(moment);
  addNode(moment);
  for (const name of names) {
    const kind = random.pick([
      'Deployment',
      'Deployment',
      'Deployment',
      'StatefulSet',
      'DaemonSet',
      'Stack',
    ] as const);
    const containers = [
      newContainer(random, { id: 'app', role: 'main', needBytes: mi(random.between(200, 900)) }),
    ];
    for (const role of ['sidecar', 'init'] as const) {
      const needBytes = mi(random.between(30, 300));
      if (random.chance(0.4)) containers.push(newContainer(random, { id: role, role, needBytes }));
    }
    const workload = { name, kind, revisions: [{ number: 0, containers }], pods: [], changesMs: [] };
    cluster.workloads.push(workload);
    startPod(moment, workload, 0);
  }
}

function planFaults(
  random: Random,
  counts: readonly number[],
  kinds: FaultKinds,
  windowMs: number,
  eventful: Period,
) {
  return Array.from({ length: random.pick(counts) }, () => {
    const [name, create] = random.pick(Object.entries(kinds));
    return {
      name,
      ...create({ random, windowMs, startMs: eventful.fromMs, atMs: timeIn(random, eventful) }),
    };
  });
}

function planRestarts(random: Random, intervalMs: number, eventful: Period): Restart[] {
  return Array.from({ length: random.pick([0, 0, 1, 1, 2]) }, () => {
    const fromMs = timeIn(random, eventful);
    const untilMs = fromMs + random.between(0, 2) * Math.min(intervalMs, 5 * minuteMs);
    return { fromMs, untilMs, file: random.pick(['saved', 'old', 'lost'] as const) };
  });
}
