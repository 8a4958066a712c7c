import { readAmount, readSize } from '../../../base/foundation/amount.ts';
import { describeError, EvictrankError, UsageError } from '../../../base/foundation/errors.ts';
import { OLDEST_RULES } from '../../../base/kubelet/kubelet-version.ts';
import { readMinimumReclaim, readThreshold } from '../../../base/kubelet/threshold.ts';
import type { PodFigures } from '../../../rank/cluster/pods/memory-candidates.ts';

/** Changes to simulate on one node. */
export interface Scenario {
  /** Additional memory used outside pods; may be negative. It doesn't count against the common limit of the pods. */
  readonly extraNodeUsageBytes?: number | undefined;
  /** Additional memory used by the pods together; may be negative. */
  readonly extraPodUsageBytes?: number | undefined;
  /** Hard threshold of memory.available, such as `100Mi` or `5%`. */
  readonly threshold?: string | undefined;
  /** `evictionMinimumReclaim` of memory.available. */
  readonly minimumReclaim?: string | undefined;
  readonly pods?: readonly PodChange[] | undefined;
}

/** One pod with another priority, request or usage. */
export interface PodChange extends PodFigures {
  readonly namespace: string;
  readonly pod: string;
}

/** A scenario that can't be simulated. */
export class ScenarioError extends EvictrankError {
  override readonly name = 'ScenarioError';
  readonly kind: 'unknown_pod' | 'node_incomplete';

  constructor(kind: ScenarioError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

const flags = {
  extraNodeUsage: '--extra-node-usage',
  extraPodUsage: 'additional memory',
  threshold: '--threshold',
  minimumReclaim: '--minimum-reclaim',
  pod: '--pod',
} as const;

type ScenarioOptions = Readonly<Partial<Record<keyof typeof flags, string | readonly string[] | undefined>>>;

/** Reads the options of `simulate`. @throws UsageError */
export function scenarioOf(given: ScenarioOptions): Scenario {
  const read = <T>(option: keyof ScenarioOptions, parse: (text: string) => T): T | undefined =>
    given[option] === undefined ? undefined : asUsage(flags[option], () => parse(String(given[option])));
  /** The kubelet version is still unknown, so this refuses only what no version accepts. */
  const checked = (option: 'threshold' | 'minimumReclaim', check: (text: string) => unknown) =>
    read(option, (text) => {
      check(text);
      return text;
    });
  return {
    extraNodeUsageBytes: read('extraNodeUsage', readAmount),
    extraPodUsageBytes: read('extraPodUsage', readAmount),
    threshold: checked('threshold', (text) => readThreshold(text, OLDEST_RULES)),
    minimumReclaim: checked('minimumReclaim', readMinimumReclaim),
    pods: ((given.pod ?? []) as readonly string[]).map(parsePodChange),
  };
}

const fields: Readonly<Record<string, (value: string) => Partial<PodChange>>> = {
  priority: (value) => ({ priority: priorityOf(value) }),
  request: (value) => ({ requestBytes: readSize(value) }),
  usage: (value) => ({ usageBytes: readSize(value) }),
};

/** Splits the value of `--pod` into the name and its fields. A comma within an amount stays there, so that it is reported. */
export function splitPodChange(text: string): readonly string[] {
  return text.split(/,(?=[^,=]*=)/);
}

/** `namespace/name,priority=-1000,request=1Gi,usage=2Gi`. @throws UsageError */
function parsePodChange(text: string): PodChange {
  const [name = '', ...parts] = splitPodChange(text);
  const [namespace, pod, ...rest] = name.split('/');
  if (!namespace || !pod || rest.length > 0 || parts.length === 0) {
    throw new UsageError(
      `--pod ${text} must be written NAMESPACE/NAME,priority=N,request=QUANTITY,usage=QUANTITY with at least one of the three`,
    );
  }
  const changes = parts.map((part) => {
    const [key = '', value] = part.split('=', 2);
    const read = Object.hasOwn(fields, key) ? fields[key] : undefined;
    if (read === undefined || value === undefined) {
      throw new UsageError(`--pod ${name}: "${part}" must be priority=N, request=QUANTITY or usage=QUANTITY`);
    }
    return asUsage(`--pod: ${key}`, () => read(value));
  });
  return Object.assign({ namespace, pod }, ...changes);
}

export function priorityOf(value: string): number {
  const priority = Number(value);
  if (/^-?\d+$/.test(value) && priority === (priority | 0)) return priority;
  throw new UsageError(`${value} must be a 32-bit whole number`);
}

export function asUsage<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new UsageError(`${name}: ${describeError(cause)}`, { cause });
  }
}
