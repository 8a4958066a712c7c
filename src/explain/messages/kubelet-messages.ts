/** Finds the messages of pkg/kubelet/eviction/helpers.go and eviction_manager.go in a text. */
import { formatQuantity, parseQuantity, QuantityError } from '../../base/foundation/quantity.ts';
import { squeezed, squeezedPattern } from './plain-text.ts';

export interface NamedUsage {
  readonly what: 'pod' | 'container';
  readonly name: string;
  readonly usage: string;
  readonly request: string;
}

export interface PressureMessage {
  readonly kind: 'node_pressure';
  readonly resource: string | undefined;
  readonly threshold: { readonly quantity: string; readonly available: string } | undefined;
  readonly named: readonly NamedUsage[];
  /** The part that is visibly cut off or unreadable. */
  readonly missing: 'start' | 'end' | undefined;
}

export interface LimitMessage {
  readonly kind: 'storage_limit';
  /** `pod`, `container app` or `emptyDir volume cache`. */
  readonly owner: string;
  readonly limit: string | undefined;
}

export interface RejectionMessage {
  readonly kind: 'rejected';
  /** The node's conditions; empty if they are cut off. */
  readonly conditions: readonly string[];
}

export type KubeletMessage = PressureMessage | LimitMessage | RejectionMessage;

// Bounded lengths keep matching fast on any text.
const NAME = '[a-z\\d][a-z\\d._-]{0,252}?';
/** Reports often replace a name with a placeholder such as `<APP>`. */
const NAME_OR_PLACEHOLDER = '(?:(?!Container)[\\w.<>[\\]{}$-]){1,253}?';
const ANY_AMOUNT = '[\\w.+-]{1,40}';
/** An amount that is certainly whole: `12` or `128M` at the end of a text may be the start of `128Mi`. */
const WHOLE_AMOUNT =
  '\\d{1,30}(?:\\.\\d{1,9})?[KMGTPE]i|\\d{1,30}(?:(?:\\.\\d{1,9})?[kMGTPE]|m|e\\d{1,2})?(?=[.,])|0';
/** Old kubelets name the file system. */
export const RESOURCE = 'memory|ephemeral-storage|inodes|pids|(?:node|image)fs(?:Inodes)?';

function pattern(source: string, flags = ''): RegExp {
  return new RegExp(squeezed(source), flags);
}

const START = pattern(
  `[Nn]ode was low on | [Nn]ode had condition | Usage of EmptyDir volume | Pod ephemeral local storage usage
  | Container ${NAME} exceeded its local | (?:Container|Pod) ${NAME} was using \\d`,
  'g',
);
const NODE_LOW = pattern(`^[Nn]ode was low on (?:resource:?)? (?:"?(${RESOURCE})"?\\.?)?`);
/** Messages include the threshold since Kubernetes 1.25. */
const THRESHOLD = pattern(`^Threshold quantity: (${ANY_AMOUNT}), available: (${WHOLE_AMOUNT})\\.?`);
const USAGE = pattern(
  `^(Container|Pod) (${NAME_OR_PLACEHOLDER}) was using (${ANY_AMOUNT}),
  (?:which exceeds its request of | request is) (${WHOLE_AMOUNT})
  (?:, has larger consumption of (${RESOURCE}))? \\.?`,
);
const UNFINISHED = pattern(
  `^(?:… | ,h | Thr | (?:Container|Pod) (?:${NAME_OR_PLACEHOLDER})? (?:was us | ["'…;] | $))`,
);
const REJECTION = squeezedPattern(
  /^[Nn]ode (?:had condition:? \[?|was low on resource: \[)(?:([A-Za-z,]{1,60})\])?/,
);
const LIMIT = `(?:"{1,2}(${ANY_AMOUNT})"{1,2}\\. | "{0,2}(${WHOLE_AMOUNT}))?`;
const LIMITS = Object.entries({
  'emptyDir volume': pattern(
    `^Usage of EmptyDir volume (?:"{0,2}(${NAME})"{0,2} exceeds the limit ${LIMIT})?`,
  ),
  container: pattern(`^Container (${NAME}) exceeded its local (?:ephemeral storage limit ${LIMIT})?`),
  pod: pattern(`^Pod() ephemeral local storage usage (?:exceeds the total limit of containers ${LIMIT})?`),
});

/**
 * @param text the text after `plainText` and `squeezed`.
 * @throws QuantityError if an amount in a message is not a valid quantity.
 */
export function findKubeletMessages(text: string): KubeletMessage[] {
  const found: KubeletMessage[] = [];
  let readUntil = 0;
  for (const { index } of text.matchAll(START)) {
    if (index < readUntil) continue;
    const rest = text.slice(index);
    const short = readRejection(rest) ?? readLimit(rest);
    const { message, length } = short === undefined ? readPressure(rest) : { message: short, length: 0 };
    if (message !== undefined) found.push(message);
    readUntil = index + length;
  }
  return found;
}

function readRejection(text: string): RejectionMessage | undefined {
  const match = REJECTION.exec(text);
  if (match === null) return undefined;
  return { kind: 'rejected', conditions: match[1]?.match(/(?:Memory|Disk|PID)Pressure/g) ?? [] };
}

function readLimit(text: string): LimitMessage | undefined {
  for (const [what, format] of LIMITS) {
    const [match, name = '', quoted, limit = quoted] = format.exec(text) ?? [];
    if (match === undefined) continue;
    return { kind: 'storage_limit', owner: `${what} ${name}`.trim(), limit: limit && canonical(limit) };
  }
  return undefined;
}

interface PressureReading {
  readonly message: PressureMessage | undefined;
  readonly length: number;
}

function readPressure(text: string): PressureReading {
  let length = 0;
  const take = (format: RegExp): readonly (string | undefined)[] => {
    const match = format.exec(text.slice(length));
    length += match?.[0].length ?? 0;
    return match ?? [];
  };
  let [start, resource] = take(NODE_LOW);
  const [, quantity, available] = take(THRESHOLD);
  const named: NamedUsage[] = [];
  for (let sentence = take(USAGE); sentence.length > 0; sentence = take(USAGE)) {
    const [, what, name = '', usage = '', request = '', consumed] = sentence;
    resource ??= consumed;
    named.push({
      what: what === 'Pod' ? 'pod' : 'container',
      name,
      usage: canonical(usage),
      request: canonical(request),
    });
  }
  if (length === 0) return { message: undefined, length };
  const threshold =
    quantity && available ? { quantity: canonical(quantity), available: canonical(available) } : undefined;
  const isUnfinished = resource === undefined || UNFINISHED.test(text.slice(length));
  const missingEnd = isUnfinished ? 'end' : undefined;
  const missing = start === undefined ? 'start' : missingEnd;
  return { message: { kind: 'node_pressure', resource, threshold, named, missing }, length };
}

function canonical(quantity: string): string {
  try {
    return formatQuantity(parseQuantity(quantity));
  } catch {
    const remedy = 'paste its text unchanged, or write the amount like 1408Mi';
    throw new QuantityError(`"${quantity}" is not an amount that the kubelet writes`, quantity, remedy);
  }
}
