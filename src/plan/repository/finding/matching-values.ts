/**
 * Finds a request in the values of a release or custom resource that can't be rendered, because its chart or operator is not
 * available. Only the amount and the keys above it can identify the value.
 */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { at, bytesOf, descendants, isMapping, type Leaf, type Path, textAt } from '../files/data.ts';
import { hasPart } from '../files/words.ts';
import { isDeclaration } from '../rendering/declarations.ts';
import { type ReleaseSource, type Source, valuesKind } from '../rendering/source.ts';
import {
  belongsToAnother,
  type Component,
  componentOf,
  componentsOf,
  configuresPods,
  isSame,
  namedWords,
  namingScore,
  type Trail,
} from './components.ts';
import type { Match } from './place.ts';
import { type AmountChange, isCut, type RunningWorkload } from './workload.ts';

interface MatchedValue {
  readonly change: AmountChange;
  readonly path: Path;
}

const limitWords = /lim|max/i;
/** Amounts that are not the memory of a container. */
const otherWords =
  /storage|persist|volume|disk|pvc|size|capacity|buffer|cache|heap|xm[sx]|shm|quota|cpu|^env/i;

/** The length of the release's name if the workload is named after it, else 0. */
export function releaseNameLength(source: ReleaseSource, values: unknown, workload: string): number {
  const overrides = ['fullnameOverride', 'nameOverride'].map((key) => textAt(values, 'spec', key));
  const releaseName = source.name ?? source.chart.name;
  const names =
    releaseName === '' ? [...overrides, ...namesInPath(source.title)] : [releaseName, overrides[0]];
  return Math.max(...names.map((name) => (name && `${workload}-`.startsWith(`${name}-`) ? name.length : 0)));
}

/** `shop` and `api` in `shop/api-values.yaml`. */
function namesInPath(file: string): string[] {
  return file.split(/[/.]|[-_]?values[-_]?/);
}

/** The names that the workloads of a release share. */
export function releaseNames(source: Source, values: unknown): string[] {
  if (source.type !== 'release') return [];
  const overrides = ['fullnameOverride', 'nameOverride'].map((key) => textAt(values, 'spec', key));
  const releaseName = source.name ?? source.chart.name;
  return [
    ...(releaseName === '' ? namesInPath(source.title) : [releaseName]),
    source.chart.name,
    ...overrides,
  ].flatMap((name) => name || []);
}

/** True if a release in the workload's namespace has a key for it, although the name starts differently. */
export function hasComponent({ chain: [{ source }], object }: Match, wanted: RunningWorkload): boolean {
  if (source.namespace !== wanted.workload.namespace) return false;
  const components = componentsOf([wanted], releaseNames(source, object));
  return descendants(at(object, 'spec'), ['spec']).some(({ path, value }) => {
    if (path.length > 4 || !isMapping(value) || at(value, 'enabled') === false) return false;
    const trail = trailOf(object, path);
    if (!configuresPods(trail, Object.keys(value))) return false;
    return components.some(
      (one) => namingScore(trail, one) > 0 && namedWords(trail, one).length === one.ownWords.length,
    );
  });
}

function trailOf(object: unknown, path: Path): Trail {
  return path.slice(1).map((key, index) => {
    const inner = at(object, ...path.slice(0, index + 2));
    const names = ['name', 'nameOverride', 'fullnameOverride'].flatMap((field) => textAt(inner, field) ?? []);
    return typeof key === 'number' && names.length > 0 ? names : [String(key), ...names];
  });
}

/** The length of a custom resource's name if the workload is named after it, plus 1 if also after its kind. Otherwise 0. */
export function resourceNameLength(object: unknown, workload: string): number {
  const name = textAt(object, 'metadata', 'name') ?? '';
  if (!hasPart(workload, name)) return 0;
  return name.length + Number(workload.includes(textAt(object, 'kind')?.toLowerCase() ?? '-'));
}

/** True for the resource of an operator with requests or limits for the pods that it makes. */
export function isOperated(object: unknown): boolean {
  if (!textAt(object, 'apiVersion')?.includes('.') || isDeclaration(object)) return false;
  const isAmount = ({ path }: Leaf): boolean => /resources\.(requests|limits)\.memory$/i.test(path.join('.'));
  return descendants(at(object, 'spec')).some(isAmount);
}

/**
 * Whether the object has one of the workload's amounts. This rules out an unrelated object of the same name, such as the alerting
 * rules of a database.
 */
export function hasAnAmountOf(object: unknown, { containers, changes }: RunningWorkload): boolean {
  const amounts = [
    ...containers.map(({ requestBytes }) => requestBytes),
    ...changes.map(({ toBytes }) => toBytes),
  ];
  return descendants(at(object, 'spec')).some(({ value }) => amounts.includes(bytesOf(value) ?? -1));
}

/**
 * Finds the value for each change of a workload.
 * @param siblings all running workloads of the release.
 * @returns the values to change, or why they can't be identified, as the rest of a sentence that starts with the release.
 */
export function matchValues(
  { object, chain: [{ source }] }: Match,
  wanted: RunningWorkload,
  siblings: readonly RunningWorkload[],
): MatchedValue[] | string {
  const isValues = at(object, 'kind') === valuesKind;
  const names = isValues ? releaseNames(source, object) : [wanted.workload.name];
  const isNamedAfterIt =
    !isValues || (source.type === 'release' && releaseNameLength(source, object, wanted.workload.name) > 0);
  const neighbors = componentsOf(siblings, names);
  const all = descendants(at(object, 'spec'), ['spec']).flatMap(({ path, value }) => {
    const bytes = bytesOf(value);
    return bytes ? { path, bytes, trail: trailOf(object, path) } : [];
  });
  const matched: MatchedValue[] = [];
  for (const change of wanted.changes) {
    const { field, fromBytes, toBytes } = change;
    const component = componentOf(wanted, change.container ?? '', names);
    const choose = (bytes: number | undefined): Choice => {
      const inField = all.filter(({ path }) => fieldOf(path) === field);
      // Include limits, because another container's request may only be the default from its limit.
      const values = all.filter(
        (one) => one.bytes === bytes && [field, 'limits'].includes(fieldOf(one.path) ?? ''),
      );
      // A memory value with another amount competes too: a key `repoServer` shows that the key `server` doesn't configure the
      // repo server.
      const possible = inField.filter(
        (one) =>
          (one.bytes === bytes || /mem/i.test(String(one.path.at(-1)))) &&
          !belongsToAnother(one.trail, component, neighbors) &&
          (isNamedAfterIt || namingScore(one.trail, component) > 0),
      );
      const best = bestFor(component, possible).filter((one) => one.bytes === bytes);
      const rivals = neighbors.filter((one) => !isSame(one, component) && hasAmount(one, field, bytes));
      const isOwn = best.every((value) =>
        rivals.every((rival) =>
          hasOwnValue(
            rival,
            component,
            value,
            values.filter(({ trail }) => !belongsToAnother(trail, rival, neighbors)),
          ),
        ),
      );
      return { paths: best.map(({ path }) => path), isOwn };
    };
    const { paths, isOwn } = choose(fromBytes);
    const [path] = paths;
    const keys = enumerate(paths.map((one) => one.slice(1).join('.')));
    if (path === undefined) {
      const done = choose(toBytes);
      if (done.isOwn && done.paths[0] !== undefined) matched.push({ change, path: done.paths[0] });
      else if (!matched.some((limit) => follows(change, limit.change)) && !isOfBareSidecar(change, wanted))
        return `has no value for the ${field.slice(0, -1)} of ${change.container ?? 'the pod'}`;
    } else if (paths.length > 1) return `has ${formatMebibytes(fromBytes ?? 0)} in ${keys}`;
    else if (isOwn) matched.push({ change, path });
    else return `has ${keys}, which may belong to another container`;
  }
  return matched;
}

/**
 * Whether a change gives a first amount to a container next to one that has amounts and changes too. No value can show where
 * it belongs, so it may be skipped. The sidecar then lives on the others' requests, so after a cut these must cover the pod.
 */
export function isOfBareSidecar(change: AmountChange, wanted: RunningWorkload): boolean {
  const { containers, changes, peakBytes = Infinity } = wanted;
  const hasAmounts = ({ container }: AmountChange): boolean =>
    containers.some(
      ({ name, requestBytes, limitBytes }) => name === container && (requestBytes || limitBytes),
    );
  const written = changes.filter(hasAmounts);
  if (change.container === undefined || hasAmounts(change) || written.length === 0) return false;
  const requestOf = ({ name, requestBytes = 0 }: RunningWorkload['containers'][number]): number =>
    written.find(({ container, field }) => container === name && field === 'requests')?.toBytes ??
    requestBytes;
  return !changes.some(isCut) || containers.reduce((sum, one) => sum + requestOf(one), 0) >= peakBytes;
}

interface Value {
  readonly bytes: number;
  readonly path: Path;
  readonly trail: Trail;
}

interface Choice {
  /** The values with an amount whose keys fit a container best. */
  readonly paths: readonly Path[];
  /** True if no other container may read these values. */
  readonly isOwn: boolean;
}

/**
 * The values whose keys fit a component best. The first word breaks ties: `notifications` fits `notifications-controller` better
 * than `controller` does.
 */
function bestFor(component: Component, values: readonly Value[]): Value[] {
  const scores = values.map(({ trail }) => {
    const hasFirstWord = namedWords(trail, component).includes(component.ownWords[0] ?? '');
    return 2 * namingScore(trail, component) + Number(hasFirstWord);
  });
  const highest = scores.reduce((a, b) => Math.max(a, b), 0);
  return values.filter((_, index) => scores[index] === highest);
}

/**
 * Whether another container with the same amount gets it from a different value. If not, it may read this one, whatever its keys.
 */
function hasOwnValue(
  rival: Component,
  component: Component,
  value: Value,
  possible: readonly Value[],
): boolean {
  const best = bestFor(rival, possible);
  const isNamedLess = namingScore(value.trail, rival) < namingScore(value.trail, component);
  return best.some((one) => one !== value) && (isNamedLess || !best.includes(value));
}

/** Whether a value is a request or a limit; undefined if neither. Only the last keys count: the first ones name components. */
function fieldOf(path: Path): AmountChange['field'] | undefined {
  const keys = path.slice(1).map(String);
  const last = keys.slice(-2).join('.');
  const isMemory = /mem/i.test(keys.at(-1) ?? '') || /^mem/i.test(keys.at(-2) ?? '');
  if (!(isMemory && /req|lim|resources/i.test(last)) && keys.slice(-2).some((key) => otherWords.test(key)))
    return undefined;
  if (keys.some((key) => /^(env|extraEnv\w*|environment)$/.test(key))) return undefined;
  return limitWords.test(last) ? 'limits' : 'requests';
}

/** Whether a request changes exactly like a limit, and so may just be the default from that limit. */
function follows(request: AmountChange, limit: AmountChange): boolean {
  return (['container', 'fromBytes', 'toBytes'] as const).every((key) => request[key] === limit[key]);
}

/**
 * Whether a container has this amount, now or after its own change. Counting the new amount keeps a second run from assigning the
 * edited value to another container.
 */
function hasAmount(
  { workload, container }: Component,
  field: AmountChange['field'],
  bytes: number | undefined,
): boolean {
  const { requestBytes, limitBytes } = workload.containers.find(({ name }) => name === container) ?? {};
  const next = workload.changes.find((one) => one.container === container && one.field === field)?.toBytes;
  return [field === 'requests' ? requestBytes : limitBytes, next].includes(bytes);
}
