/** Reads the hours of workloads whose pods differ in containers or requests, and judges each pod by its own. */
import {
  type EarlierRequests,
  extendRequests,
  hoursWithoutRemoved,
  isRemoved,
  lackedContainers,
  type ReducedHours,
  requestHours,
  requestsOf,
  sharedContainers,
  type Template,
  templateOf,
} from '../cluster/hourly-specs.ts';
import { joinKey, podKey } from '../cluster/keys.ts';
import type { OwnedPod, Pod, WorkloadKey } from '../cluster/pod.ts';
import { isGroup, ownerNameOf } from '../cluster/role.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import { compareText } from '../foundation/text.ts';
import { formatDuration } from '../foundation/time.ts';
import type { Question } from '../inputs/ask-in-parts.ts';
import { hourMs } from '../inputs/hours.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import { askGroupedPods } from '../inputs/role-inputs.ts';
import type { LabelKeys } from '../inputs/scope.ts';
import {
  askFewAtOnce,
  askHoursOfContainers,
  askPodHours,
  askPodNames,
  askSpecHours,
  askSpecs,
  type HourlyRow,
  type HoursQuestion,
} from '../inputs/spec-history.ts';
import type { UsageSource } from '../inputs/usage-sources.ts';
import { type AddedContainers, addedNames } from '../sizing/added-containers.ts';
import { askPodsInRange } from '../window/past-hours.ts';
import { askLastPods } from './last-pods.ts';

/** All that is kept of a revised workload. Arrays begin at `firstHour`; NaN = unknown. */
export interface RevisedHours {
  readonly firstHour: number;
  /** The highest peak / request among its pods. */
  readonly ratios: Float32Array;
  /** The highest peak without removed containers, in the hours in which those ran; undefined if there are none. */
  readonly mostBytes: Float32Array | undefined;
  /** Containers that the template no longer has, and whose work no other one took over under a new name. */
  readonly removed: readonly string[];
  /** Undefined if all its pods had today's containers. */
  readonly added: AddedContainers<Float32Array> | undefined;
  /** Of its current pods that were resized, by `keyOfPod`. */
  readonly requests: ReadonlyMap<string, EarlierRequests> | undefined;
  /** What the hours were judged by. If it changes, they are read again. */
  readonly premise: string;
}

export interface RevisedWorkload {
  readonly workload: WorkloadKey;
  readonly pods: readonly Pod[];
  readonly known: RevisedHours | undefined;
}

export interface RevisedQuestion extends Question {
  /** Of the window. */
  readonly oldestHour: number;
  readonly usage: UsageSource;
  /** False if the window has only the current pods, as for one node. */
  readonly hasDeletedPods: boolean;
}

export const keyOfPod = ({ cluster, namespace, name }: OwnedPod): string => joinKey(cluster, namespace, name);

/** One value for each hour of a window of this length at `nowMs`. */
export function alignHours(values: Float32Array, firstHour: number, length: number, nowMs: number): number[] {
  const offset = Math.floor(nowMs / hourMs) + 2 - length - firstHour;
  return Array.from({ length }, (_, i) => values[offset + i] ?? Number.NaN);
}

/** The hours of a workload while they are read. Arrays begin at the first hour of the question. */
interface Tally extends RevisedWorkload {
  readonly template: Template;
  /** The containers that all current pods have. */
  readonly today: readonly string[];
  readonly premise: string;
  /** False if the series don't add up to the request of a current pod, as with pod-level resources. */
  readonly areRequestsKnown: boolean;
  readonly ratios: Float32Array;
  readonly mostBytes: Float32Array;
  readonly corrected: Set<number>;
  readonly removed: Set<string>;
  readonly podsWithout: Map<string, Float32Array>;
  readonly addedHours: Map<string, Float32Array>;
  readonly requests: Map<string, EarlierRequests>;
}

/** Continues what is known, or starts again if the containers have changed. By `workloadText`. @throws PrometheusError */
export async function readRevisedHours(
  question: RevisedQuestion,
  workloads: readonly RevisedWorkload[],
): Promise<Map<string, RevisedHours>> {
  const { oldestHour, timeMs, scope } = question;
  const current = workloads.flatMap(({ pods }) => pods.map(({ name }) => name));
  const specs = byPod(await askSpecs(question, [...new Set(current)]), scope.labels.ksm);
  const lastSpecs = await askLastSpecs(question, workloads);
  const started = workloads.map((one) => {
    const rowsOf = (pod: Pod): readonly HourlyRow[] =>
      ofGeneration(specs.get(keyOfPod(pod)) ?? [], pod, scope.labels.ksm);
    const last = lastSpecs.get(workloadText(one.workload));
    const rows = last ? [last] : one.pods.map(rowsOf);
    const template = templateOf(rows.flat(), scope.labels.ksm);
    const today = sharedContainers(rows, scope.labels.ksm).sort(compareText);
    const areRequestsKnown = one.pods.every(
      (pod) =>
        rowsOf(pod).length === 0 || requestHours(rowsOf(pod), scope.labels.ksm)[0] === pod.requestBytes,
    );
    const premise = `${[...template.containers].sort(compareText)}/${[...template.initContainers].sort(compareText)}/${today}/${areRequestsKnown}`;
    const known = one.known?.premise === premise ? one.known : undefined;
    return { ...one, template, today, known, areRequestsKnown, premise };
  });
  // The last hour was running, and the one before may have got late samples.
  const nextHours = started.map(({ known }) => (known ? known.firstHour + known.ratios.length - 2 : 0));
  const firstHour = Math.max(oldestHour, Math.min(...nextHours));
  const unknown = (): Float32Array => unknownHours(Math.floor(timeMs / hourMs) + 2 - firstHour);
  const tallies = new Map(
    started.map((one): [string, Tally] => [
      workloadText(one.workload),
      {
        ...one,
        ratios: unknown(),
        mostBytes: unknown(),
        corrected: new Set(),
        removed: new Set(one.known?.removed),
        podsWithout: new Map(
          [...(one.known?.added?.podsWithout.keys() ?? [])].map((names) => [names, unknown()]),
        ),
        addedHours: new Map(),
        requests: new Map(),
      },
    ]),
  );
  const hours = { ...question, firstHour };
  const pods = await askPodsOf(hours, tallies);
  const names = [...new Set([...pods.values()].map(({ name }) => name))];
  await askFewAtOnce(names, async (some) => {
    await addPods(hours, some, pods);
    return [];
  });
  await readAddedContainers(hours, pods);
  return new Map([...tallies].map(([key, tally]) => [key, finish(tally, hours)]));
}

const unknownHours = (length: number): Float32Array => new Float32Array(length).fill(Number.NaN);

/** Reads the peaks of the containers that some pods lacked. */
async function readAddedContainers(
  question: HoursQuestion,
  pods: ReadonlyMap<string, TalliedPod>,
): Promise<void> {
  const keys = question.scope.labels.cadvisor;
  const names = [...pods.values()].filter(({ tally }) => tally.podsWithout.size > 0).map(({ name }) => name);
  await askFewAtOnce([...new Set(names)], async (some) => {
    for (const row of await askHoursOfContainers(question, some)) {
      const tally = pods.get(podKey(row, keys) ?? '')?.tally;
      const name = row.labels[keys.container] ?? '';
      if (tally !== undefined && addedNames(tally).has(name))
        raise(
          valueAt(tally.addedHours, name, () => unknownHours(tally.ratios.length)),
          row.hours,
        );
    }
    return [];
  });
}

/** The parts of the last pod of the workloads that have none now. By `workloadText`. */
async function askLastSpecs(
  question: RevisedQuestion,
  workloads: readonly RevisedWorkload[],
): Promise<Map<string, HourlyRow[]>> {
  const keys = question.scope.labels.ksm;
  const range = formatDuration(question.timeMs - (question.oldestHour - 1) * hourMs);
  const resting = workloads.filter(({ pods }) => pods.length === 0).map(({ workload }) => workload);
  const last = [...(await askLastPods(question, resting, range))];
  const specs = byPod(
    await askSpecs(
      question,
      last.map(([, { name }]) => name),
      range,
    ),
    keys,
  );
  return new Map(last.map(([key, pod]) => [key, ofGeneration(specs.get(keyOfPod(pod)) ?? [], pod, keys)]));
}

function ofGeneration(rows: readonly HourlyRow[], { uid }: Pick<Pod, 'uid'>, keys: LabelKeys): HourlyRow[] {
  return rows.filter(({ labels }) => uid === undefined || (labels[keys.uid] ?? uid) === uid);
}

const byPod = (rows: readonly HourlyRow[], keys: LabelKeys): ReadonlyMap<string, HourlyRow[]> =>
  groupBy(rows, (row) => podKey(row, keys) ?? '');

interface TalliedPod {
  readonly name: string;
  readonly tally: Tally;
  /** Undefined if it was deleted. */
  readonly current?: Pod;
}

/** The current and the deleted pods of the workloads, by key. */
async function askPodsOf(
  question: RevisedQuestion & HoursQuestion,
  tallies: ReadonlyMap<string, Tally>,
): Promise<Map<string, TalliedPod>> {
  const all = [...tallies.values()];
  const owned: OwnedPod[] = [];
  if (question.hasDeletedPods) {
    const { firstHour: first, timeMs } = question;
    const owners = [...new Set(all.map(({ workload }) => ownerNameOf(workload.name)))];
    const range = formatDuration(timeMs - (first - 1) * hourMs);
    const grouped = owners.some(isGroup) ? await askGroupedPods(question, range) : [];
    const names = await askPodNames(question, owners, range);
    const past = await askPodsInRange(
      question,
      range,
      names.concat(valuesOf(grouped, question.scope.labels.ksm.pod)),
    );
    for (const pod of past.values()) owned.push(pod);
  }
  const pods = new Map<string, TalliedPod>();
  for (const pod of owned) {
    const tally = tallies.get(ownerText(pod));
    if (tally !== undefined) pods.set(keyOfPod(pod), { name: pod.name, tally });
  }
  for (const tally of all) {
    for (const current of tally.pods) pods.set(keyOfPod(current), { name: current.name, tally, current });
  }
  return pods;
}

async function addPods(
  question: RevisedQuestion & HoursQuestion,
  names: readonly string[],
  pods: ReadonlyMap<string, TalliedPod>,
): Promise<void> {
  const { ksm, cadvisor } = question.scope.labels;
  const [specRows, peaks] = await Promise.all([
    askSpecHours(question, names),
    askPodHours(question, names, question.usage),
  ]);
  const specs = byPod(specRows, ksm);
  const withRemoved = specRows.filter((row) => {
    const template = pods.get(podKey(row, ksm) ?? '')?.tally.template;
    const name = row.labels[ksm.container];
    return template !== undefined && name !== undefined && isRemoved(name, template);
  });
  const reduced = [...new Set(withRemoved.map(({ labels }) => labels[ksm.pod] ?? ''))];
  const containers = byPod(
    reduced.length === 0 ? [] : await askHoursOfContainers(question, reduced),
    cadvisor,
  );
  for (const row of peaks) {
    const key = podKey(row, cadvisor) ?? '';
    const { tally, current } = pods.get(key) ?? {};
    if (tally === undefined) continue;
    if (tally.areRequestsKnown)
      addRequests(tally, { current, peaks: row.hours, specs: specs.get(key) ?? [] }, question);
    const own = (containers.get(key) ?? []).map(
      ({ labels, hours }) => [labels[cadvisor.container] ?? '', hours] as const,
    );
    const requests = requestsOf(specs.get(key) ?? [], ksm);
    const without = hoursWithoutRemoved(new Map(own), requests, tally.template);
    addContainers(tally, row.hours, without);
    const counted = row.hours.map((bytes, i) => without.hours[i] || bytes);
    addLacked(tally, counted, lackedContainers(specs.get(key) ?? [], tally, ksm));
  }
}

interface PodHours {
  readonly current: Pod | undefined;
  readonly peaks: readonly number[];
  readonly specs: readonly HourlyRow[];
}

/** The hour of a change is judged by the higher request, because the peak may be from either side of it. */
function addRequests(
  tally: Tally,
  { current: pod, peaks, specs }: PodHours,
  { scope, firstHour }: HoursQuestion,
): void {
  const keys = scope.labels.ksm;
  const requests = new Float64Array(peaks.length).fill(Number.NaN);
  for (const rows of groupBy(specs, ({ labels }) => labels[keys.uid] ?? '').values()) {
    raise(requests, requestHours(rows, keys));
  }
  raise(
    tally.ratios,
    peaks.map((bytes, i) => bytes / (requests[i] ?? Number.NaN)),
  );
  if (pod === undefined) return;
  const key = keyOfPod(pod);
  const hours = requestHours(ofGeneration(specs, pod, keys), keys);
  const earlier = extendRequests(
    tally.known?.requests?.get(key) ?? [],
    { firstHour, hours },
    pod.requestBytes,
  );
  if (earlier.length > 0) tally.requests.set(key, earlier);
}

function addContainers(
  { mostBytes, corrected, removed }: Tally,
  peaks: readonly number[],
  reduced: ReducedHours,
): void {
  const without = reduced.hours;
  const isCorrected = (i: number): boolean => (without[i] ?? Number.NaN) >= 0;
  raise(
    mostBytes,
    peaks.map((bytes, i) => (isCorrected(i) ? (without[i] ?? bytes) : bytes)),
  );
  for (const name of reduced.removed) removed.add(name);
  // The recording rule may count a peak for the next hour.
  for (const i of without.keys()) if (isCorrected(i)) corrected.add(i).add(i + 1);
}

function addLacked(
  { podsWithout }: Tally,
  peaks: readonly number[],
  lacked: readonly (readonly string[])[],
): void {
  const keys = lacked.map((names) => names.join());
  for (const key of new Set(keys)) {
    if (key === '') continue;
    const own = peaks.map((bytes, i) => (keys[i] === key ? bytes : Number.NaN));
    raise(
      valueAt(podsWithout, key, () => unknownHours(peaks.length)),
      own,
    );
  }
}

function raise(highest: Float32Array | Float64Array, values: readonly number[]): void {
  for (const [i, value] of values.entries()) {
    // `!(a >= b)` also replaces NaN.
    if (value >= 0 && !((highest[i] ?? Number.NaN) >= value)) highest[i] = value;
  }
}

function finish(tally: Tally, question: RevisedQuestion & HoursQuestion): RevisedHours {
  const { known, removed, requests, corrected } = tally;
  const { oldestHour, firstHour } = question;
  const join = (before: Float32Array | undefined, read: Float32Array): Float32Array => {
    const all = unknownHours(firstHour - oldestHour + read.length);
    if (known && before) all.set(before.subarray(oldestHour - known.firstHour, firstHour - known.firstHour));
    all.set(read, firstHour - oldestHour);
    return all;
  };
  const mostBytes = tally.mostBytes.map((bytes, i) => (corrected.has(i) ? bytes : Number.NaN));
  const podsWithout = new Map(
    [...tally.podsWithout]
      .map(([names, read]) => [names, join(known?.added?.podsWithout.get(names), read)] as const)
      .filter(([, hours]) => hours.some((bytes) => bytes >= 0)),
  );
  const containers = new Map(
    [...addedNames({ podsWithout })].map((name) => [
      name,
      join(known?.added?.containers.get(name), tally.addedHours.get(name) ?? unknownHours(mostBytes.length)),
    ]),
  );
  return {
    firstHour: oldestHour,
    ratios: join(known?.ratios, tally.ratios),
    mostBytes: removed.size === 0 ? undefined : join(known?.mostBytes, mostBytes),
    removed: [...removed],
    added: podsWithout.size === 0 ? undefined : { podsWithout, containers },
    requests: requests.size === 0 ? undefined : requests,
    premise: tally.premise,
  };
}
