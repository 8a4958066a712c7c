/** Without its chart or operator, only the amount shows which value of a release or custom resource is a request. */
import { enumerate } from '../advice/wording.ts';
import { formatMebibytes } from '../foundation/byte-text.ts';
import { at, bytesOf, descendants, type Leaf, type Path, textAt } from './data.ts';
import { isDeclaration } from './declarations.ts';
import type { ReleaseSource } from './source.ts';
import { hasPart } from './words.ts';
import type { AmountChange, RunningWorkload } from './workload.ts';

export interface MatchedValue {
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
  const own = source.name ?? source.chart.name;
  const names = own === '' ? [...overrides, ...namesInPath(source.title)] : [own, overrides[0]];
  return Math.max(...names.map((name) => (name && `${workload}-`.startsWith(`${name}-`) ? name.length : 0)));
}

/** `shop` and `api` in `shop/api-values.yaml`. */
function namesInPath(file: string): string[] {
  return file.split(/[/.]|[-_]?values[-_]?/);
}

/** The length of a custom resource's name if the workload is named after it, with a point more for its kind. Else 0. */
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

/** A namesake of another kind, such as the alerting of a database, usually has other amounts. */
export function hasAnAmountOf(object: unknown, { containers, changes }: RunningWorkload): boolean {
  const amounts = [
    ...containers.map(({ requestBytes }) => requestBytes),
    ...changes.map(({ toBytes }) => toBytes),
  ];
  return descendants(at(object, 'spec')).some(({ value }) => amounts.includes(bytesOf(value) ?? -1));
}

/**
 * @param siblings all running workloads of the release.
 * @returns the values to change, or why they can't be told, as a predicate of the release.
 */
export function matchValues(
  values: unknown,
  wanted: RunningWorkload,
  siblings: readonly RunningWorkload[],
): MatchedValue[] | string {
  const all = descendants(at(values, 'spec'), ['spec']);
  const pathsOf = (bytes: number | undefined, field: AmountChange['field']): Path[] =>
    all.flatMap(({ path, value }) =>
      bytes && bytesOf(value) === bytes && fieldOf(path) === field ? [path] : [],
    );
  const matched: MatchedValue[] = [];
  for (const change of wanted.changes) {
    const { field, fromBytes, toBytes } = change;
    const rivals = rivalsOf(change, wanted, siblings);
    const [path, ...others] = pathsOf(fromBytes, field);
    const amount = `the ${field.slice(0, -1)} of ${change.container ?? 'the pod'}`;
    if (path === undefined) {
      const [done] = pathsOf(toBytes, field).filter((one) =>
        isOwn(one, change, wanted, rivalsOf({ ...change, fromBytes: toBytes }, wanted, siblings)),
      );
      if (done !== undefined) matched.push({ change, path: done });
      else if (!matched.some((limit) => follows(change, limit.change))) return `has no value for ${amount}`;
    } else if (others.length > 0) {
      const names = enumerate([path, ...others].map((one) => one.slice(1).join('.')));
      return `has ${formatMebibytes(fromBytes ?? 0)} in ${names}`;
    } else if (isOwn(path, change, wanted, rivals)) matched.push({ change, path });
    else return `has ${path.slice(1).join('.')}, which may belong to another container`;
  }
  return matched;
}

/** Undefined if the keys say that it is neither. Only the last keys count, because the first ones name components. */
function fieldOf(path: Path): AmountChange['field'] | undefined {
  const keys = path.slice(1).map(String);
  const last = keys.slice(-2).join('.');
  const isMemory = /mem/i.test(keys.at(-1) ?? '') || /^mem/i.test(keys.at(-2) ?? '');
  if (!(isMemory && /req|lim|resources/i.test(last)) && keys.slice(-2).some((key) => otherWords.test(key)))
    return undefined;
  if (keys.some((key) => /^(env|extraEnv\w*|environment)$/.test(key))) return undefined;
  return limitWords.test(last) ? 'limits' : 'requests';
}

/** A request that only exists as the default of its limit. */
function follows(request: AmountChange, limit: AmountChange): boolean {
  return (['container', 'fromBytes', 'toBytes'] as const).every((key) => request[key] === limit[key]);
}

/** The names of other containers that have this amount, or get it: a second run must not take their value. */
function rivalsOf(
  { container, field, fromBytes }: AmountChange,
  wanted: RunningWorkload,
  siblings: readonly RunningWorkload[],
): (readonly string[])[] {
  return siblings.flatMap((sibling) =>
    sibling.containers.flatMap(({ name, requestBytes, limitBytes }) => {
      const next = sibling.changes.find((one) => one.container === name && one.field === field)?.toBytes;
      const hasAmount = [field === 'requests' ? requestBytes : limitBytes, next].includes(fromBytes);
      return hasAmount && !(sibling === wanted && name === container) ? [namesOf(sibling, name)] : [];
    }),
  );
}

/** True if the keys name this container more than any rival. */
function isOwn(
  path: Path,
  { container }: AmountChange,
  wanted: RunningWorkload,
  rivals: readonly (readonly string[])[],
): boolean {
  const keys = path.map((key) => String(key).toLowerCase().replaceAll('-', ''));
  const score = (names: readonly string[]): number => names.filter((name) => keys.includes(name)).length;
  return rivals.every((rival) => score(rival) < score(namesOf(wanted, container ?? '')));
}

function namesOf({ workload }: RunningWorkload, container: string): string[] {
  return [container.replaceAll('-', ''), workload.name.split('-').at(-1) ?? ''];
}
