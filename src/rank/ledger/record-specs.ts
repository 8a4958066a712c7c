/** Turns the series of kube-state-metrics into lives and templates. */

import type { Steps } from '../../base/foundation/steps.ts';
import { compareText } from '../../base/foundation/text.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import type { Sample } from '../../base/prometheus/client.ts';
import { clusterOf, podKey } from '../cluster/names/keys.ts';
import { nameStem } from '../cluster/names/role.ts';
import type { WorkloadKey, WorkloadRef } from '../cluster/pods/pod.ts';
import { controllerOf, ownerIn, topController } from '../cluster/workloads/owner.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import { type OwnedKind, ownedLabels } from '../inputs/ledger/past-owners.ts';
import type { SpecPart } from '../inputs/ledger/spec-inputs.ts';
import type { HourlySeries } from '../inputs/queries/hours.ts';
import { mayNameReturn } from '../inputs/queries/lifetimes.ts';
import type { LabelKeys } from '../inputs/queries/scope.ts';
import { addedLabels } from '../inputs/workloads/role-inputs.ts';
import {
  type Ledger,
  type Life,
  lifeOf,
  noteLastNode,
  noteTemplate,
  podsNamed,
  type TemplateContainer,
  type TemplateSpec,
  templateAt,
} from './ledger.ts';

type Labelled = Pick<Sample, 'labels'>;

function keyIn(series: Labelled, keys: LabelKeys, { kind, name }: WorkloadRef): WorkloadKey {
  return { cluster: clusterOf(series, keys), namespace: series.labels[keys.namespace] ?? '', kind, name };
}

/** The names of the controllers of one kind whose owner is not known yet. */
export function withoutOwner(
  { owners }: Ledger,
  specs: readonly Labelled[],
  keys: LabelKeys,
  kind: OwnedKind,
): string[] {
  const names = new Set<string>();
  for (const series of specs) {
    const controller = controllerOf(series);
    if (controller?.kind === kind && !owners.has(workloadKeyText(keyIn(series, keys, controller))))
      names.add(controller.name);
  }
  return [...names];
}

export function recordOwners(
  ledger: Ledger,
  owners: readonly Sample[],
  keys: LabelKeys,
  kind: OwnedKind,
): void {
  for (const sample of owners) {
    const name = sample.labels[ownedLabels[kind]] ?? '';
    const owner = ownerIn(sample);
    if (owner !== undefined) ledger.owners.set(workloadKeyText(keyIn(sample, keys, { kind, name })), owner);
  }
}

export interface SpecAnswers {
  readonly keys: LabelKeys;
  readonly hours: HourRange;
  readonly specs: readonly HourlySeries[];
  /** Requests and limits that were lowered during the current hour. Set only if the last hour read is the current one. */
  readonly lowered?: readonly Sample[] | undefined;
}

/** Other work gets a turn after this many pods, which take about 20 ms. */
const podsAtOnce = 1_000;

/** Replaces what is known of these hours. The owners of Jobs must be recorded first. */
export function* recordSpecs(ledger: Ledger, answers: SpecAnswers): Steps<void> {
  const { keys, hours, specs, lowered } = answers;
  const nextHour = [hours.last + 1];
  const loweredByPod = Map.groupBy(
    (lowered ?? []).map(({ labels, value }) => ({ labels, hours: nextHour, values: [value] })),
    (series) => podKey(series, keys) ?? '',
  );
  let count = 0;
  for (const [key, ofName] of Map.groupBy(specs, (series) => podKey(series, keys) ?? '')) {
    if (count++ % podsAtOnce === 0) yield;
    const pods = ofName.filter(({ labels }) => labels.spec_part === 'pod');
    for (const [uid, infos] of Map.groupBy(key === '' ? [] : pods, ({ labels }) => labels[keys.uid] ?? '')) {
      const named = podsNamed(ledger, key);
      const life = lifeOf(named, uid || undefined);
      const isOwn = ({ labels }: Labelled): boolean => uid === '' || (labels[keys.uid] ?? uid) === uid;
      const specSeries = ofName.concat(loweredByPod.get(key) ?? []).filter(isOwn);
      recordLife(ledger, life, { specSeries, infos }, answers);
      named.mayReturn ||= life.specs.some(({ template }) => mayNameReturn(template.spec.creator.kind));
    }
  }
}

interface LifeSeries {
  readonly specSeries: readonly HourlySeries[];
  /** The pod's series of `kube_pod_info`. */
  readonly infos: readonly HourlySeries[];
}

function recordLife(
  ledger: Ledger,
  life: Life,
  { specSeries, infos }: LifeSeries,
  answers: SpecAnswers,
): void {
  const { keys, hours, lowered } = answers;
  const lastHour = Math.max(...infos.map((series) => series.hours.at(-1) ?? 0));
  // A lowered request or limit applies from the next hour on.
  const isListed = (hour: number): boolean =>
    (hour > hours.last ? specSeries : infos).some((series) => series.hours.includes(hour));
  // The overhead belongs to the whole pod, so its `container` label is ignored. That may be a target label that names the
  // exporter's container.
  const parts = Map.groupBy(specSeries, ({ labels }) =>
    labels.spec_part === 'overhead' ? 'overhead ' : `${labels.spec_part} ${labels[keys.container] ?? ''}`,
  );
  const isSteady = life.uid !== undefined && parts.size === specSeries.length && specSeries.every(isConstant);
  const changes = isSteady ? (infos[0]?.hours.slice(0, 1) ?? []) : changingHours(specSeries).filter(isListed);
  const names = specSeries.map(({ labels }) => labels[keys.container]).filter((name) => name !== undefined);
  const read = changes.map((fromHour, i) => {
    const pointOf: PointOf = (part, container = '') => {
      const point = pointAt(parts.get(`${part} ${container}`) ?? [], fromHour);
      // A pod keeps its containers, so a value that is missing in an hour was just not scraped, and the nearest one is used.
      // Without a uid, that one may belong to another pod.
      const isOfHour = point?.hour === fromHour || point?.hour === Math.min(fromHour, lastHour);
      return life.uid !== undefined || isOfHour ? point : undefined;
    };
    const known = life.uid === undefined ? undefined : templateAt(life, fromHour)?.spec;
    const spec = specOf(ledger, { pointOf, names, keys, known });
    const last = Math.min(lastHour, (changes[i + 1] ?? Infinity) - 1);
    return { fromHour, template: noteTemplate(ledger, spec, { first: fromHour, last }) };
  });
  const resumed = lowered === undefined && life.lastHour > hours.last && templateAt(life, hours.last + 1);
  const specs = [
    ...life.specs.filter(({ fromHour }) => fromHour < (read[0]?.fromHour ?? hours.first)),
    ...read,
    ...(resumed ? [{ fromHour: hours.last + 1, template: resumed }] : []),
    ...(resumed ? life.specs.filter(({ fromHour }) => fromHour > hours.last + 1) : []),
  ].filter(({ template }, i, all) => template !== all[i - 1]?.template);
  life.specs = sharedSpecs(specs);
  life.lastHour = Math.max(life.lastHour, lastHour);
  for (const { labels } of infos) {
    const node = labels[keys.node];
    life.node ??= node && ledger.nodeNames.getOrInsertComputed(node, () => node);
    if (life.node !== node) life.node = '';
  }
  const template = read.at(-1)?.template;
  if (template && life.node) noteLastNode(template, life.node, lastHour);
}

/** Most pods have had one template since the same hour as their siblings, so they can share a list. */
function sharedSpecs(specs: Life['specs']): Life['specs'] {
  const [only] = specs;
  // `filter` leaves spare capacity for 16 more entries. The copy has none, which saves memory.
  if (only === undefined || specs.length > 1) return specs.slice();
  const { template, fromHour } = only;
  if (template.newestSpecs?.[0]?.fromHour !== fromHour) template.newestSpecs = [only];
  return template.newestSpecs;
}

const isConstant = ({ values }: HourlySeries): boolean => values.every((value) => value === values[0]);

/** The hours in which a series begins, changes or has ended, oldest first. */
function changingHours(all: readonly HourlySeries[]): number[] {
  const changes = new Set<number>();
  for (const { hours, values } of all) {
    for (const [i, hour] of hours.entries()) {
      if (hours[i - 1] !== hour - 1 || values[i - 1] !== values[i]) changes.add(hour);
      if (hours[i + 1] !== hour + 1) changes.add(hour + 1);
    }
  }
  return [...changes].sort((a, b) => a - b);
}

interface Point extends Sample {
  readonly hour: number;
}

type PointOf = (part: SpecPart, container?: string) => Point | undefined;

/** The last point up to an hour, or else the first point. Of several in one hour, the series that lasts longer wins. */
function pointAt(all: readonly HourlySeries[], hour: number): Point | undefined {
  if (all.length < 2) return all[0] && pointOfSeries(all[0], hour);
  const points = all
    .toSorted((a, b) => (a.hours.at(-1) ?? 0) - (b.hours.at(-1) ?? 0))
    .map((series) => pointOfSeries(series, hour))
    .sort((a, b) => a.hour - b.hour);
  return points.findLast((point) => point.hour <= hour) ?? points[0];
}

function pointOfSeries({ labels, hours, values }: HourlySeries, hour: number): Point {
  let at = 0;
  while ((hours[at + 1] ?? Infinity) <= hour) at++;
  return { labels, hour: hours[at] ?? 0, value: values[at] ?? 0 };
}

interface SpecReading {
  readonly pointOf: PointOf;
  readonly names: readonly string[];
  readonly keys: LabelKeys;
  /** What other hours have shown of this pod. */
  readonly known: TemplateSpec | undefined;
}

function specOf({ owners }: Ledger, reading: SpecReading): TemplateSpec {
  const { pointOf, names, keys, known } = reading;
  const info: Labelled = pointOf('pod') ?? { labels: {} };
  const podName = info.labels[keys.pod] ?? '';
  const controller = controllerOf(info);
  const creator = topController(
    podName,
    controller,
    // A ReplicaSet is a revision, so its owner is looked up when the ledger is read.
    (kind, name) =>
      kind === 'Job' ? owners.get(workloadKeyText(keyIn(info, keys, { kind, name }))) : undefined,
    { groupLabels: addedLabels(info, 'pod_group'), roleLabels: addedLabels(info, 'pod_role') },
  );
  const { cluster, namespace, kind, name } = keyIn(info, keys, creator);
  const allNames = new Set([...names, ...(known?.containers ?? []).map((one) => one.name)]);
  return {
    cluster,
    namespace,
    creator: { kind, name },
    stem: controller && nameStem(podName, controller.kind, controller.name),
    containers: [...allNames]
      .sort(compareText)
      .map((one) => containerOf(one, reading))
      .filter((one) => one !== undefined),
    overheadBytes: pointOf('overhead')?.value ?? known?.overheadBytes,
  };
}

function containerOf(name: string, { pointOf, known }: SpecReading): TemplateContainer | undefined {
  const before = known?.containers.find((one) => one.name === name);
  const [info, request, limit] = (['container', 'request', 'limit'] as const).map(
    (part) => pointOf(part, name) ?? pointOf(`init_${part}`, name),
  );
  const anyPart = info ?? request ?? limit;
  if (anyPart === undefined) return before;
  const isInit = anyPart.labels.spec_part?.startsWith('init_');
  const isSidecar = info === undefined ? before?.kind === 'sidecar' : info.labels.restart_policy === 'Always';
  return {
    name,
    kind: isInit ? (isSidecar ? 'sidecar' : 'init') : 'container',
    image: info === undefined ? before?.image : (info.labels.image ?? ''),
    requestBytes: request?.value ?? before?.requestBytes,
    // In Kubernetes, a limit of 0 means no limit.
    limitBytes: limit?.value || before?.limitBytes,
  };
}
