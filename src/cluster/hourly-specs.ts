/** The containers and the request that a pod had in each hour. */
import type { LabelKeys } from '../inputs/scope.ts';
import type { HourlyRow, SpecPart } from '../inputs/spec-history.ts';
import { requestFromSeries } from './series-request.ts';
import { type ContainerSizes, findSuccessors } from './successors.ts';

/** The containers of a workload's current pods. */
export interface Template {
  readonly containers: ReadonlySet<string>;
  readonly initContainers: ReadonlySet<string>;
  /** Of the containers that keep running, so also of sidecars. */
  readonly requests: ContainerSizes;
}

/** The requests of a pod that was resized in place, oldest first. After the last one, it had today's. */
export type EarlierRequests = readonly { readonly lastHour: number; readonly bytes: number }[];

const ofPart = (rows: readonly HourlyRow[], part: SpecPart): HourlyRow[] =>
  rows.filter(({ labels }) => labels.spec_part === part);

export function templateOf(rows: readonly HourlyRow[], keys: LabelKeys): Template {
  const namesOf = (part: SpecPart): Set<string> =>
    new Set(ofPart(rows, part).map(({ labels }) => labels[keys.container] ?? ''));
  return {
    containers: namesOf('container'),
    initContainers: namesOf('init'),
    requests: requestsOf(rows, keys),
  };
}

/** The highest request of each container and sidecar. */
export function requestsOf(rows: readonly HourlyRow[], keys: LabelKeys): ContainerSizes {
  const lasting = rows.filter(
    ({ labels }) => labels.spec_part === 'container' || labels.restart_policy === 'Always',
  );
  const requests = new Map<string, number | undefined>(
    lasting.map(({ labels }) => [labels[keys.container] ?? '', undefined]),
  );
  for (const { labels, hours } of [...ofPart(rows, 'request'), ...ofPart(rows, 'init_request')]) {
    const name = labels[keys.container] ?? '';
    if (requests.has(name))
      requests.set(name, Math.max(requests.get(name) ?? 0, ...hours.filter((bytes) => bytes > 0)));
  }
  return requests;
}

/** False if the template is unknown. */
export function isRemoved(container: string, { containers, initContainers }: Template): boolean {
  return containers.size > 0 && !containers.has(container) && !initContainers.has(container);
}

/**
 * The request of each hour; NaN if the pod didn't exist, or one of its requests has a gap.
 * @param rows of one uid.
 */
export function requestHours(rows: readonly HourlyRow[], keys: LabelKeys): number[] {
  const [requests, inits] = [ofPart(rows, 'request'), ofPart(rows, 'init_request')];
  const [overhead] = ofPart(rows, 'overhead');
  const sidecars = new Set(
    rows
      .filter(({ labels }) => labels.restart_policy === 'Always')
      .map(({ labels }) => labels[keys.container]),
  );
  const needed = [...requests, ...inits];
  return (rows[0]?.hours ?? []).map((_, i) => {
    const at = ({ hours }: HourlyRow): number => hours[i] ?? Number.NaN;
    const isKnown = (row: HourlyRow): boolean => at(row) >= 0;
    if (!rows.some(isKnown) || !needed.every(isKnown)) return Number.NaN;
    return requestFromSeries({
      containers: requests.reduce((sum, row) => sum + at(row), 0),
      inits: inits.map((row) => ({ request: at(row), isSidecar: sidecars.has(row.labels[keys.container]) })),
      overhead: overhead && isKnown(overhead) ? at(overhead) : undefined,
    });
  });
}

/** Replaces what is known from `firstHour` on. Empty if the pod always had today's request. */
export function extendRequests(
  known: EarlierRequests,
  { firstHour, hours }: { readonly firstHour: number; readonly hours: readonly number[] },
  todayBytes: number | undefined,
): EarlierRequests {
  const read = hours.flatMap((bytes, i) => (bytes >= 0 ? [{ lastHour: firstHour + i, bytes }] : []));
  const steps = [...known.filter(({ lastHour }) => lastHour < firstHour), ...read];
  return steps.filter(({ bytes }, i) => bytes !== (steps[i + 1]?.bytes ?? todayBytes));
}

/** The containers and sidecars that all these pods have. During a rollout, the others may be on their way out. */
export function sharedContainers(pods: readonly (readonly HourlyRow[])[], keys: LabelKeys): string[] {
  const [first, ...others] = pods.map((rows) => requestsOf(rows, keys)).filter(({ size }) => size > 0);
  return [...(first?.keys() ?? [])].filter((name) => others.every((one) => one.has(name)));
}

/**
 * For each hour, which of today's containers a pod didn't have, under any name. None if its containers of that hour are unknown.
 * @param rows of the pod.
 * @param today the containers to look for.
 */
export function lackedContainers(
  rows: readonly HourlyRow[],
  { today, template }: { readonly today: readonly string[]; readonly template: Template },
  keys: LabelKeys,
): string[][] {
  return (rows[0]?.hours ?? []).map((_, hour) => {
    const known = rows.filter(({ hours }) => (hours[hour] ?? Number.NaN) >= 0);
    const lacked = today.filter((name) => !known.some(({ labels }) => labels[keys.container] === name));
    if (lacked.length === 0 || ofPart(known, 'container').length === 0) return [];
    const renamed = [...findSuccessors(requestsOf(known, keys), template.requests).values()];
    return lacked.filter((name) => !renamed.includes(name));
  });
}

export interface ReducedHours {
  /** What the pod used in each hour without them; NaN = none of them ran. */
  readonly hours: readonly number[];
  readonly removed: ReadonlySet<string>;
}

/**
 * Leaves out the containers of a pod that were removed since, and not just renamed.
 * @param containers hourly peaks by name.
 * @param requests of these containers.
 */
export function hoursWithoutRemoved(
  containers: ReadonlyMap<string, readonly number[]>,
  requests: ContainerSizes,
  template: Template,
): ReducedHours {
  const removed = new Set<string>();
  const [some = []] = containers.values();
  const hours = some.map((_, hour) => {
    const running = [...containers]
      .map(([name, own]) => ({ name, bytes: own[hour] ?? Number.NaN }))
      .filter(({ bytes }) => bytes >= 0);
    const successors = findSuccessors(
      new Map(running.map(({ name }) => [name, requests.get(name)])),
      template.requests,
    );
    const gone = running.filter(({ name }) => isRemoved(name, template) && !successors.has(name));
    for (const { name } of gone) removed.add(name);
    return gone.length === 0
      ? Number.NaN
      : running.reduce((sum, one) => (gone.includes(one) ? sum : sum + one.bytes), 0);
  });
  return { hours, removed };
}
