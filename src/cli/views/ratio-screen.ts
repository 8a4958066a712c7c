/** `evictrank pods` on a terminal: a node in danger, the table of ratios, and its legend. */
import { kubectl } from '../../advice/remedies/commands.ts';
import { hoursText, shortHistoryHours } from '../../advice/words/ratio-wording.ts';
import { verbsFor } from '../../advice/words/tense.ts';
import { count, sentences } from '../../advice/words/wording.ts';
import { type PodHistory, podHistoryOf } from '../../answers/pod-history.ts';
import { written } from '../../answers/schema.ts';
import { fullName } from '../../cluster/names.ts';
import { findDangers } from '../../dangers/list.ts';
import { subjectName } from '../../dangers/wording.ts';
import { memoryExceptionOf } from '../../ranking/memory-eviction.ts';
import type { FoundPod, RankedPod, Snapshot } from '../../ranking/snapshot.ts';
import { foldedLines, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { highestRatioFirst, isAtRisk, type RowChoice, type RowPods, shownRows } from './pod-rows.ts';
import { podRow } from './pods.ts';
import { type RatioRow, type RatioTableOptions, ratioTable } from './ratio-table.ts';

export interface RatioScreenOptions extends RatioTableOptions, RowChoice {
  readonly snapshot: Snapshot;
  /** If false, the pods keep their order. */
  readonly sortsByRatio: boolean;
  /** Pods that were chosen, but have no row. */
  readonly neverEvicted: number;
}

/** How many of the chosen pods are close to each kind of limit. */
type NearLimits = Readonly<Record<'memory' | 'storage', number>>;

const worstGroupsFirst = ['exceeds_request', 'no_stats', undefined, 'within_request'];

/** Each cell has the worst value of the row's pods. */
function rowOf(pods: RowPods, { windowSeconds = 0, foldsReplicas }: RatioScreenOptions): RatioRow {
  const lowest = (amountOf: (ranked: RankedPod) => number): FoundPod =>
    pods.reduce((a, b) => (amountOf(b.ranked) < amountOf(a.ranked) ? b : a));
  const earliest = lowest(({ now }) => now.rank ?? Infinity);
  // The replicas have the same request, so the highest usage has the highest ratio.
  // An unknown usage is worse than any within the request, but must not hide a known excess.
  const highestPeak = lowest(({ peak, pod }) => -(peak.usageBytes ?? pod.requestBytes ?? 0)).ranked;
  const highestNow = lowest(({ now, pod }) => -(now.usageBytes ?? pod.requestBytes ?? 0)).ranked;
  const row: RatioRow = {
    ...podRow(earliest.node, earliest.ranked),
    ...written<PodHistory>(podHistoryOf(highestPeak)),
    shortHistoryHours: shortHistoryHours(highestPeak.observedHours, windowSeconds),
  };
  const { name, workload } = earliest.ranked.pod;
  // The name of a Deployment's only pod adds nothing but hashes, which would often cost a second line.
  const hasHashes = workload.kind === 'Deployment' && /-\w+-\w{5}$/.test(name);
  if (!foldsReplicas || (pods.length === 1 && !hasHashes)) return row;
  const worstGroup = lowest(({ now }) => worstGroupsFirst.indexOf(now.group)).ranked.now.group;
  const nodes = new Set(pods.map(({ node }) => node)).size;
  return {
    ...row,
    pod: `${workload.name} ×${pods.length}`,
    node: nodes === 1 ? row.node : count(nodes, 'node'),
    usageBytes: highestNow.now.usageBytes ?? null,
    group: worstGroup ?? null,
  };
}

/** A list by ratio doesn't show what is urgent, so these lines lead to the most urgent node of its pods. */
function nodeDangerLines(pods: readonly FoundPod[], snapshot: Snapshot, layout: Layout): string[] {
  const ownNodes = new Set(pods.map(({ node }) => fullName(node.node)));
  const dangers = findDangers(snapshot).filter(({ when }) => when !== 'steady' && when !== 'past');
  const [first, ...others] = new Set(dangers.map(subjectName).filter((name) => ownNodes.has(name)));
  if (first === undefined) return [];
  const { is, are } = verbsFor(snapshot.isPast);
  const subject =
    others.length === 0 ? `${first} ${is}` : `${first} and ${count(others.length, 'more node')} ${are}`;
  const text = `${subject} in danger. Eviction order:`;
  const command = kubectl(['evictrank', first], snapshot);
  const lines = [...wrap(text, layout).map(layout.colors.yellow), layout.colors.cyan(command)];
  return text.length + command.length < (layout.width ?? Infinity) ? [lines.join(' ')] : lines;
}

function unlistedText(
  pods: readonly FoundPod[],
  shown: readonly RowPods[],
  { neverEvicted, windowSeconds }: RatioScreenOptions,
): string | false {
  const listed = new Set(shown.flat());
  const hidden = pods.filter((found) => !listed.has(found));
  if (hidden.length === 0)
    return neverEvicted > 0 && `Not listed: ${count(neverEvicted, 'pod')} that the kubelet never evicts.`;
  const text = `--sort-by ${windowSeconds === undefined ? 'name' : 'ratio'} adds ${count(hidden.length, 'pod')}`;
  if (hidden.some(isAtRisk)) return `${text}, some of them at risk.`;
  return windowSeconds === undefined ? `${text}.` : `${text}, whose peaks may be higher.`;
}

function nearLimitLines(nearLimits: NearLimits, layout: Layout): string[] {
  const parts = Object.entries(nearLimits).flatMap(([kind, near]) =>
    near === 0 ? [] : `${count(near, 'pod')} ${near === 1 ? 'is' : 'are'} close to a ${kind} limit`,
  );
  return parts.length === 0 ? [] : wrap(`${parts.join(', and ')}; see -o wide.`, layout);
}

export function ratioScreen(
  pods: readonly FoundPod[],
  nearLimits: NearLimits,
  options: RatioScreenOptions,
  layout: Layout,
): string[] {
  if (pods.length === 0) return [];
  const chosen = shownRows(pods, options);
  const basis = options.windowSeconds === undefined ? 'now' : 'peak';
  const shown = options.sortsByRatio ? highestRatioFirst(chosen, basis) : chosen;
  const rows = shown.map((rowPods) => rowOf(rowPods, options));
  const replicas = shown.find(({ length }) => length > 1)?.length;
  const hours = rows.find((row) => row.shortHistoryHours && row.peakRequestRatio)?.shortHistoryHours;
  const isEvictionOff = pods.every(({ node }) => memoryExceptionOf(node) === 'threshold_off');
  const legend = sentences(
    isEvictionOff ? 'Ranks have no effect on these nodes.' : 'Rank 1 is evicted first on its node.',
    replicas !== undefined && `×${replicas} is the worst of ${replicas} replicas.`,
    typeof hours === 'number' && `(${hoursText(hours)}) is a short history.`,
    unlistedText(pods, shown, options),
  );
  return [
    ...nodeDangerLines(pods, options.snapshot, layout),
    ...ratioTable(rows, options, layout),
    ...foldedLines(legend.join(' '), layout),
    ...nearLimitLines(nearLimits, layout),
  ];
}
