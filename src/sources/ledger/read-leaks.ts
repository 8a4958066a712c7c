import { longestPrefix } from '../../cluster/generated-name.ts';
import { joinKey, podKey } from '../../cluster/keys.ts';
import { workloadText } from '../../cluster/workload.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { mebibyte } from '../../foundation/byte-units.ts';
import { groupBy } from '../../foundation/maps.ts';
import type { Steps } from '../../foundation/steps.ts';
import { askRssPeaks } from '../../inputs/ledger/peak-inputs.ts';
import type { HourlySeries, HourRange, HoursQuestion } from '../../inputs/queries/hours.ts';
import { startingWith } from '../../inputs/workloads/usage-steps.ts';
import { higherHours, highest, listHours } from '../../ledger/hour-rows.ts';
import { isService, type Ledger, type Template } from '../../ledger/ledger.ts';
import { ownerOfTemplate } from '../../ledger/workloads.ts';
import { labelMatcher } from '../../prometheus/promql.ts';
import { findLeak, type LeakTrend } from '../../sizing/leaks.ts';

/** Share of a pod's hours for which its anonymous memory must be known. */
const enoughRssRatio = 0.9;
/** Pods per step, about 20 ms. */
const podsAtOnce = 2_000;
/** Many programs grow a little from one rollout to the next, and a request can cover that. */
const minWorkloadGrowthBytes = 1024 * mebibyte;
/** A controller ends the name of a pod with this many random characters. */
const randomCharacters = 5;

interface Growing {
  readonly leak: LeakTrend;
  readonly knownHours: number;
  /** The hourly peaks of held memory. */
  readonly rss: number[];
}

interface GrowingWorkload extends Growing {
  readonly key: string;
  /** The keys of the workload's pods without their random characters. */
  readonly prefixKeys: readonly string[];
}

type Leaks = Map<string, LeakTrend>;

/** Returns the leaks by the key of their pod or workload. @throws PrometheusError */
export async function readLeaks(ledger: Ledger, question: HoursQuestion): Promise<Leaks> {
  return new Map([...(await readPodLeaks(ledger, question)), ...(await readWorkloadLeaks(ledger, question))]);
}

/**
 * Finds the pods whose working set grows like a leak, by key, unless that is page cache. A leak may show only over several pods
 * with one name.
 * @throws PrometheusError
 */
async function readPodLeaks(ledger: Ledger, question: HoursQuestion): Promise<Leaks> {
  const { hours, scope } = question;
  const growing = await finishInBackground(findGrowing(ledger, hours));
  for (const series of await askRssPeaks(question, namesIn(growing.keys())))
    addPeaks(growing.get(podKey(series, scope.labels.cadvisor) ?? '')?.rss ?? [], series, hours);
  const leaking = [...growing].filter(([, pod]) => mayGrowInHeldMemory(pod));
  return new Map(leaking.map(([key, { leak }]) => [key, leak]));
}

/**
 * The successor of an evicted pod has another name, so such a leak shows only in the hours of its workload. A heap or
 * cache that fills after each planned start looks the same, so usage must have dropped more often than those starts explain.
 */
async function readWorkloadLeaks(ledger: Ledger, question: HoursQuestion): Promise<Leaks> {
  const { hours, scope } = question;
  const growing = await finishInBackground(findGrowingWorkloads(ledger, hours));
  const byPrefix = new Map(growing.flatMap((workload) => workload.prefixKeys.map((key) => [key, workload])));
  const prefixMatcher = (label: string, prefixes: readonly string[]): string =>
    labelMatcher(label, '=~', startingWith(prefixes));
  for (const series of await askRssPeaks(question, namesIn(byPrefix.keys()), prefixMatcher)) {
    const key = podKey(series, scope.labels.cadvisor) ?? '';
    addPeaks(byPrefix.get(key.slice(0, -randomCharacters))?.rss ?? [], series, hours);
  }
  return new Map(growing.filter(mayGrowInHeldMemory).map(({ key, leak }) => [key, leak]));
}

function mayGrowInHeldMemory({ knownHours, rss }: Growing): boolean {
  return countKnown(rss) < knownHours * enoughRssRatio || findLeak(rss) !== undefined;
}

function namesIn(podKeys: Iterable<string>): string[] {
  return [...new Set([...podKeys].map((key) => key.slice(key.lastIndexOf('\0') + 1)))];
}

function addPeaks(peaks: number[], { hours, values }: HourlySeries, { first }: HourRange): void {
  for (const [i, hour] of hours.entries())
    peaks[hour - first] = Math.max(values[i] ?? Number.NaN, peaks[hour - first] || 0);
}

const countKnown = (hours: readonly number[]): number => hours.filter((bytes) => bytes >= 0).length;

function* findGrowing({ pods }: Ledger, range: HourRange): Steps<Map<string, Growing>> {
  const growing = new Map<string, Growing>();
  let count = 0;
  for (const [key, { peaks }] of pods) {
    if (count++ % podsAtOnce === 0) yield;
    const hours = listHours(peaks, range);
    const leak = findLeak(hours);
    if (leak !== undefined)
      growing.set(key, { leak, knownHours: countKnown(hours), rss: listHours(undefined, range) });
  }
  return growing;
}

/** Each run of a job may grow until its work is done, and the pods of a StatefulSet keep their names. */
function* findGrowingWorkloads(ledger: Ledger, range: HourRange): Steps<GrowingWorkload[]> {
  const renamed = [...ledger.templates.values()].filter(
    (template) => isService(template) && template.spec.creator.kind !== 'StatefulSet',
  );
  const growing: GrowingWorkload[] = [];
  let count = 0;
  for (const [key, templates] of groupBy(renamed, (template) =>
    workloadText(ownerOfTemplate(ledger, template)),
  )) {
    if (count++ % podsAtOnce === 0) yield;
    const hoursOfTemplates = templates.map(({ podPeaks }) => listHours(podPeaks, range));
    const hours = hoursOfTemplates.reduce(higherHours);
    const lowBytes = highest(hours) - minWorkloadGrowthBytes;
    const leak = hours.some((bytes) => bytes <= lowBytes) ? findLeak(hours) : undefined;
    if (leak !== undefined && leak.resets >= countStarts(hoursOfTemplates))
      growing.push({
        key,
        leak,
        knownHours: countKnown(hours),
        prefixKeys: templates.map(prefixKeyOf),
        rss: listHours(undefined, range),
      });
  }
  return growing;
}

/** Counts the first hour with data, each rollout, and each return from zero replicas. */
function countStarts(hoursOfTemplates: readonly (readonly number[])[]): number {
  return hoursOfTemplates.flatMap((hours) => hours.filter((_bytes, place) => isStart(hours, place))).length;
}

/** If usage is no lower after empty hours than before them, only the samples were missing. */
function isStart(hours: readonly number[], place: number): boolean {
  const lastPlace = hours.slice(0, place).findLastIndex((bytes) => bytes >= 0);
  const followsGap = place === 0 || lastPlace < place - 1;
  return followsGap && (hours[place] ?? Number.NaN) < (hours[lastPlace] ?? Infinity);
}

function prefixKeyOf({ spec: { cluster, namespace, creator } }: Template): string {
  return joinKey(cluster, namespace, `${creator.name}-`.slice(0, longestPrefix));
}
