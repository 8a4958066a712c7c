/** What a seed decides about a fleet: when clusters come and go, how they are labeled, and what happens to the service. */
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { Labels } from '../../../src/base/prometheus/client.ts';
import type { NamedCluster } from '../../usage/run-a-fleet/named-clusters.ts';
import { timeText } from './plan.ts';
import { type Random, randomFor } from './random.ts';

export interface FleetStep {
  readonly nowMs: number;
  /** `saved`: the service stops in order. `old`: it is killed, and the file is as last written. */
  readonly restart: 'saved' | 'old' | undefined;
  /** The queries that fail in the first refresh of this step. */
  readonly failing: RegExp | undefined;
  /** The name of each cluster that runs, by its id. It is '' without a label. */
  readonly names: ReadonlyMap<string, string>;
}

export interface FleetStory {
  readonly clusters: readonly NamedCluster[];
  readonly steps: readonly FleetStep[];
  readonly history: readonly string[];
}

interface Member {
  readonly id: string;
  name: string;
  isRunning: boolean;
  readonly spans: { fromMs: number; untilMs: number; labels: Labels }[];
}

interface Fleet {
  readonly members: Member[];
  label: string;
  readonly random: Random;
  atMs: number;
}

const runningIn = ({ members }: Fleet): Member[] => members.filter(({ isRunning }) => isRunning);

/** Ends the member's series, and continues them with its current name if it runs. */
function relabel({ label, atMs }: Fleet, member: Member): void {
  const last = member.spans.at(-1);
  if (last) last.untilMs = Math.min(last.untilMs, atMs);
  const labels = member.name ? { [label]: member.name } : {};
  if (member.isRunning) member.spans.push({ fromMs: atMs, untilMs: Infinity, labels });
}

function change(fleet: Fleet, member: Member | undefined, to: Partial<Member>): string | undefined {
  if (member === undefined) return undefined;
  relabel(fleet, Object.assign(member, to));
  return `${member.id} as "${member.name}"`;
}

function add(fleet: Fleet, name?: string): string | undefined {
  const id = `c${fleet.members.length}`;
  fleet.members.push({ id, name: name ?? id, isRunning: true, spans: [] });
  return change(fleet, fleet.members.at(-1), {});
}

/** No name is ever used by two clusters, so only the first cluster can be without a label. */
export const fleetEvents: Readonly<Record<string, (fleet: Fleet) => string | undefined>> = {
  'a cluster is added': (fleet) => (fleet.members.length < 4 ? add(fleet) : undefined),
  'a cluster is removed': (fleet) =>
    runningIn(fleet).length > 1
      ? change(fleet, fleet.random.pick(runningIn(fleet)), { isRunning: false })
      : undefined,
  'a cluster returns': (fleet) =>
    change(
      fleet,
      fleet.members.find(({ isRunning }) => !isRunning),
      { isRunning: true },
    ),
  'a cluster is renamed or labeled'(fleet) {
    const member = fleet.random.pick(runningIn(fleet));
    return change(fleet, member, { name: `${member.id}.${member.spans.length}` });
  },
  'a cluster loses its label'(fleet) {
    // After a change of the label, the earlier series of all clusters lack the new one.
    if (fleet.label !== 'cluster') return undefined;
    return change(
      fleet,
      runningIn(fleet).find(({ id, name }) => id === 'c0' && name !== ''),
      { name: '' },
    );
  },
  'another label names the clusters'(fleet) {
    if (fleet.label !== 'cluster' || fleet.members.some(({ name }) => name === '')) return undefined;
    fleet.label = 'k8s_cluster';
    for (const member of fleet.members) relabel(fleet, member);
    return fleet.label;
  },
};

export const startMs = Date.parse('2026-03-10T00:20:00Z');
const stepMs = 8 * hourMs;
const stepCount = 14;

/** Each hour has another value, and its hundreds show the cluster. */
export const usageOf = (id: string, hour: number): number => 200 * (Number(id.slice(1)) + 1) + (hour % 97);

export function fleetStoryOf(seed: number): FleetStory {
  const random = randomFor(seed, 'names');
  const fleet: Fleet = { members: [], label: 'cluster', random, atMs: startMs - 48 * hourMs };
  const history = [`at first: ${add(fleet, random.pick(['', 'c0']))}`];
  while (fleet.members.length < 3 && random.chance(0.3)) history.push(`at first: ${add(fleet)}`);
  const steps = Array.from({ length: stepCount }, (_, i): FleetStep => {
    const nowMs = startMs + i * stepMs;
    // Often, the refresh still sees the last samples of the earlier name.
    fleet.atMs = nowMs - random.pick([4, 8, random.between(8, 400)]) * minuteMs;
    const [name, happen] = random.pick(Object.entries(fleetEvents));
    const text = i > 0 && random.chance(0.8) ? happen(fleet) : undefined;
    if (text !== undefined) history.push(`${timeText(fleet.atMs)} ${name}: ${text}`);
    const restart = i > 0 && random.chance(0.4) ? random.pick(['saved', 'old'] as const) : undefined;
    const failing = random.chance(0.4)
      ? random.pick([/./, /store_lag/, /other_clusters/, /pod_peak/])
      : undefined;
    if (restart ?? failing) history.push(`${timeText(nowMs)} restart: ${restart}, failing: ${failing}`);
    return { nowMs, restart, failing, names: new Map(runningIn(fleet).map((one) => [one.id, one.name])) };
  });
  const clusters = fleet.members.map(({ id, spans }) => ({
    id,
    spans,
    // Without the label, a node of the same name would look like a copy.
    node: id === 'c0' ? 'n0' : 'n1',
    usageAt: (timeMs: number) => usageOf(id, Math.ceil(timeMs / hourMs)),
  }));
  return { clusters, steps, history };
}
