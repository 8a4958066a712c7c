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
  readonly rollouts: number;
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
  const leaking = [...growing].filter(([, pod]) => growsInHeldMemory(pod) ?? true);
  return new Map(leaking.map(([key, { leak }]) => [key, leak]));
}

/**
 * The successor of an evicted pod has another name, so such a leak shows only in the hours of its workload. Page cache that
 * refills after each rollout looks the same. So if held memory is unknown, its pods must also have ended between rollouts.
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
  return new Map(
    growing
      .filter((workload) => growsInHeldMemory(workload) ?? workload.leak.resets > workload.rollouts)
      .map(({ key, leak }) => [key, leak]),
  );
}

/** Returns undefined if too little of the held memory is known. */
function growsInHeldMemory({ knownHours, rss }: Growing): boolean | undefined {
  return countKnown(rss) < knownHours * enoughRssRatio ? undefined : findLeak(rss) !== undefined;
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
    const hours = templates.map(({ podPeaks }) => listHours(podPeaks, range)).reduce(higherHours);
    const lowBytes = highest(hours) - minWorkloadGrowthBytes;
    const leak = hours.some((bytes) => bytes <= lowBytes) ? findLeak(hours) : undefined;
    // Growth that continues in new pods is that of their data or traffic.
    if (leak?.resets)
      growing.push({
        key,
        leak,
        knownHours: countKnown(hours),
        rollouts: templates.length - 1,
        prefixKeys: templates.map(prefixKeyOf),
        rss: listHours(undefined, range),
      });
  }
  return growing;
}

function prefixKeyOf({ spec: { cluster, namespace, creator } }: Template): string {
  return joinKey(cluster, namespace, `${creator.name}-`.slice(0, longestPrefix));
}
