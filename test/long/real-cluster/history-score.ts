import type { Series } from '../../../src/base/prometheus/client.ts';
import type { EvictionList, EvictionRow } from '../../../src/show/answers/incidents/past.ts';
import type { NodeRecord } from './judge.ts';
import { type LoggedEviction, repeatsInLog } from './kubelet-log.ts';

/** An answer of `evictrank evictions`, compared with the kubelets' logs. Pods are written NODE/POD. */
export interface HistoryScore {
  readonly listed: number;
  /** Of those listed. */
  readonly withSignal: number;
  readonly unattributed: number;
  /** Neither listed nor counted. */
  readonly missed: number;
  readonly notListed: readonly string[];
  /** Unattributed evictions that are no further pod, because the kubelet counted one twice. */
  readonly repeated: number;
  /** Includes unattributed evictions that the log does not have. */
  readonly invented: readonly string[];
  readonly caveats: readonly string[];
  readonly wrongSignal: readonly string[];
}

/** The log has the time of the decision. The pod's status changes once it is killed, and has only whole seconds. */
const killMs = 30_000;
const roundingMs = 1000;

interface LoggedHistory {
  readonly nodes: readonly Pick<NodeRecord, 'scenario' | 'evictions' | 'log'>[];
  /** They include the kubelets' counters of evictions. */
  readonly series: readonly Pick<Series, 'labels'>[];
}

export function isDuring({ timeMs }: LoggedEviction, { after, before }: EvictionRow): boolean {
  return timeMs >= Date.parse(after) - killMs && timeMs <= Date.parse(before) + roundingMs;
}

export function scoreHistory(answer: EvictionList, { nodes, series }: LoggedHistory): HistoryScore {
  const left = new Set(
    nodes.flatMap(({ scenario, evictions }) => evictions.map((one) => ({ ...one, node: scenario }))),
  );
  const listed: EvictionRow[] = [];
  const invented: string[] = [];
  for (const row of answer.evictions) {
    const real = [...left].find((one) => nameOf(one) === nameOf(row) && isDuring(one, row));
    if (real !== undefined && left.delete(real)) listed.push(row);
    else invented.push(nameOf(row));
  }
  const notListed = [...left].map(nameOf);
  const repeats = new Map(nodes.map(({ scenario, log }) => [scenario, repeatsInLog(log)]));
  const repeated: string[] = [];
  for (const node of answer.unattributed.flatMap(({ node, count }) => Array<string>(count).fill(node))) {
    const real = [...left].find((one) => one.node === node);
    if (real !== undefined) left.delete(real);
    else if (repeated.filter((one) => one === node).length < (repeats.get(node) ?? 0)) repeated.push(node);
    else invented.push(`${node}/(unattributed)`);
  }
  const counters = series.filter(({ labels }) => labels.__name__ === 'kubelet_evictions');
  const wasCounted = ({ node, signal }: EvictionRow): boolean =>
    counters.some(({ labels }) => labels.node === node && labels.eviction_signal === signal);
  return {
    listed: listed.length,
    withSignal: listed.filter(wasCounted).length,
    unattributed: notListed.length - left.size,
    missed: left.size,
    notListed,
    repeated: repeated.length,
    invented,
    caveats: answer.caveats,
    wrongSignal: listed.filter((row) => row.signal !== null && !wasCounted(row)).map(nameOf),
  };
}

function nameOf({ node, pod }: Pick<EvictionRow, 'node' | 'pod'>): string {
  return `${node}/${pod}`;
}
