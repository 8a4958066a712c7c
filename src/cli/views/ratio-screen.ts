/** `evictrank pods` on a terminal: the table of ratios, and one note on how to read it and what it leaves out. */
import { isLimit } from '../../advice/threats/threat.ts';
import { causeName } from '../../advice/threats/threat-names.ts';
import { shortHistoryHours } from '../../advice/words/ratio-wording.ts';
import { count, sentences } from '../../advice/words/wording.ts';
import { podDangerFacts } from '../../answers/nearest-threat.ts';
import { type PodHistory, podHistoryOf } from '../../answers/pod-history.ts';
import { written } from '../../answers/schema.ts';
import { groupBy } from '../../foundation/maps.ts';
import { sortBy } from '../../foundation/sort.ts';
import type { FoundPod } from '../../ranking/snapshot.ts';
import { foldedLines, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { type PodRun, type RunChoice, shownRuns } from './pod-runs.ts';
import { podRow } from './pods.ts';
import { type RatioRow, type RatioTableOptions, ratioTable } from './ratio-table.ts';

export interface RatioScreenOptions extends RatioTableOptions, RunChoice {
  /** Pods that were chosen, but have no row. */
  readonly neverEvicted: number;
}

/** How many of the chosen pods are close to each kind of limit. */
type NearLimits = Readonly<Record<'memory' | 'storage', number>>;

function rowOf(run: PodRun, options: RatioScreenOptions): RatioRow {
  const [{ node, ranked }] = run;
  const { workload } = ranked.pod;
  // The replicas have the same request, so the highest peak has the highest ratio. An unknown one may be the highest.
  const peakOf = (found: FoundPod): number => found.ranked.peak.usageBytes ?? Infinity;
  const highest = run.reduce((a, b) => (peakOf(b) > peakOf(a) ? b : a)).ranked;
  const row: RatioRow = {
    ...podRow(node, ranked),
    ...written<PodHistory>(podHistoryOf(highest)),
    shortHistoryHours: shortHistoryHours(highest.observedHours, options.windowSeconds ?? 0),
  };
  return workload !== undefined && run.length > 1 ? { ...row, pod: `${workload.name} ×${run.length}` } : row;
}

/** Names the resource, other than memory, for which the pod's node may evict it sooner. */
export function otherShortage(found: FoundPod): string | undefined {
  const cause = podDangerFacts(found)?.cause;
  return cause === undefined || cause === 'memory.available' || isLimit(cause) ? undefined : causeName(cause);
}

/** A high rank for memory is no comfort on a node with a full disk, or close to a limit. */
function otherDangers(pods: readonly FoundPod[], nearLimits: NearLimits): string[] {
  const threatened = pods.flatMap((found) => {
    const resource = otherShortage(found);
    return resource ? { ...podDangerFacts(found), resource, pod: found.ranked.pod } : [];
  });
  const byRank = sortBy(threatened, ({ rank }) => rank);
  const shortages = groupBy(
    sortBy(byRank, ({ distance }) => distance),
    ({ resource }) => resource,
  );
  return [
    ...[...shortages].map(
      ([resource, own]) =>
        `${count(own.length, 'pod')} may be evicted sooner for ${resource}, starting with ${own[0]?.pod.namespace}/${own[0]?.pod.name}`,
    ),
    ...Object.entries(nearLimits).flatMap(([kind, near]) =>
      near === 0 ? [] : `${count(near, 'pod')} ${near === 1 ? 'is' : 'are'} close to a ${kind} limit`,
    ),
  ];
}

export function ratioScreen(
  pods: readonly FoundPod[],
  nearLimits: NearLimits,
  options: RatioScreenOptions,
  layout: Layout,
): string[] {
  if (pods.length === 0) return [];
  const runs = shownRuns(pods, options);
  const rows = runs.map((run) => rowOf(run, options));
  const shown = runs.flat().length;
  const replicas = runs.find((run) => run.length > 1)?.length;
  const dangers = otherDangers(pods, nearLimits);
  const note = sentences(
    'Rank 1 is evicted first if its node runs out of memory.',
    replicas !== undefined && `×${replicas} marks replicas, with their highest ratio.`,
    rows.some((row) => row.shortHistoryHours && row.peakRequestRatio) &&
      'A time in parentheses is how much history a young pod has.',
    shown < pods.length
      ? `These ${shown} of ${pods.length} pods are most at risk; --sort-by ${options.windowSeconds === undefined ? 'name' : 'ratio'} lists all.`
      : options.neverEvicted > 0 &&
          `Not listed: ${count(options.neverEvicted, 'pod')} that the kubelet never evicts.`,
    dangers.length > 0 && `${dangers.join(', and ')}; see -o wide.`,
  ).join(' ');
  // A note with a danger is not dimmed.
  return [...ratioTable(rows, options, layout), ...(dangers.length > 0 ? wrap : foldedLines)(note, layout)];
}
