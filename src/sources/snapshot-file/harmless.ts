/**
 * Lists all texts that a redacted snapshot may have: the fields and constants of the format, pseudonyms, and a few words of
 * Kubernetes. Any other text becomes `[redacted]`, and any other field is left out.
 */
import { causeByProof } from '../../base/kubelet/kill-cause.ts';
import { SIGNALS } from '../../base/kubelet/threshold.ts';
import { statePrefix } from '../../base/kubernetes/scheduling-rules.ts';
import { abstentions } from '../../explain/sizing/recommendation.ts';
import { orderDoubtKinds } from '../../rank/cluster/problems/order-doubts.ts';
import { problemKinds } from '../../rank/cluster/problems/problem.ts';
import { inputCatalogue, inputIds } from '../../rank/inputs/catalogue/catalogue.ts';
import { sameFields } from './fields.ts';
import type { StoredSnapshot } from './format-4.ts';

const nameKinds = [
  'cluster',
  'namespace',
  'node',
  'pod',
  'uid',
  'workload',
  'kind',
  'class',
  'taint',
  'limit',
] as const;
export type NameKind = (typeof nameKinds)[number];

/** Kubernetes names have no underscores, so no real name looks like a pseudonym. */
const pseudonym = new RegExp(`^(?:${statePrefix.replaceAll('.', '[.]')})?(?:${nameKinds.join('|')})_\\d+$`);

/** Custom kinds may reveal names. */
export const builtInKinds: readonly string[] = [
  'Pod',
  'Node',
  'Deployment',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'CronJob',
];

const keysOf = <Key extends string>(table: Readonly<Record<Key, unknown>>): Key[] =>
  Object.keys(table) as Key[];

const groups = ['no_stats', 'exceeds_request', 'within_request', 'protected'] as const;
const thresholdSources = ['kubelet', 'setting', 'default', 'allocatable'] as const;

/** The constants of each field. In another field, the same word could be a name. */
const constants = {
  abstention: keysOf(abstentions),
  hasMemoryAutoscaler: ['maybe'],
  conditions: ['MemoryPressure', 'DiskPressure', 'PIDPressure'],
  confidence: ['high', 'medium', 'low'],
  decidedBy: ['no_stats', 'exceeds_request', 'priority', 'over_request', 'tie'],
  effect: ['NoSchedule', 'PreferNoSchedule', 'NoExecute'],
  group: groups,
  killedByHand: ['init', 'pod_limit'],
  killProof: keysOf(causeByProof),
  kind: [...problemKinds, 'emptyDir', 'container', 'pod'],
  layout: ['single', 'dedicated', 'split'],
  missingEvidence: keysOf(abstentions),
  notReady: ['False', 'Unknown'],
  orderDoubts: orderDoubtKinds,
  outcome: ['ok', 'empty', 'failed'],
  phase: ['Running', 'Pending'],
  platform: ['windows', 'virtual'],
  pressureSource: thresholdSources,
  qosClass: ['Guaranteed', 'Burstable', 'BestEffort'],
  thresholdSource: thresholdSources,
} as const;

const inputNames: ReadonlySet<string> = new Set([
  ...inputIds,
  ...Object.values(inputCatalogue).flatMap(({ sources }) => sources.map(({ metric }) => metric)),
]);
const namesInputs = (text: string): boolean => text.split(', ').every((part) => inputNames.has(part));

/** The harmless texts of fields that the format doesn't restrict. */
const forms: Readonly<Record<string, (text: string) => boolean>> = {
  gracePeriod: (text) => /^(?:[\d.]+(?:ms|s|m|h))+$/.test(text),
  id: namesInputs,
  kind: (text) => builtInKinds.includes(text),
  kubeletVersion: (text) => /^v1\.\d+$/.test(text),
  source: namesInputs,
  subject: namesInputs,
};

/** Keys are texts too: a map could have a label or a custom resource as its key. */
const fields = [
  ...Object.values(sameFields).flat(),
  ...keysOf(SIGNALS),
  ...groups,
  ...(['cpu', 'memory', 'ephemeral-storage'] as const),
  ...([
    'anonymousBytes',
    'atMs',
    'available',
    'bytes',
    'capacity',
    'cause',
    'comeAndGo',
    'container',
    'dailyBytes',
    'dailyKills',
    'decidedBy',
    'distanceAtMostBytes',
    'distanceBytes',
    'effect',
    'emptyPools',
    'ending',
    'endingBytes',
    'exception',
    'expected',
    'expectedBytes',
    'fewPods',
    'firstDay',
    'group',
    'growth',
    'hasAutoMargin',
    'headroom',
    'heldBytes',
    'highDays',
    'hourly',
    'hourlyBytes',
    'inodes',
    'inputs',
    'isGrowthUnknown',
    'isPodLimit',
    'key',
    'largestBytes',
    'largestOfPoolBytes',
    'largestPassingBytes',
    'lastHour',
    'lastPeakBytes',
    'leak',
    'localVolumes',
    'logs',
    'lookBack',
    'minimumReclaims',
    'mostHeldBytes',
    'mostSecondsLeft',
    'now',
    'otherDays',
    'overRequestBytes',
    'peak',
    'pod',
    'podCounts',
    'pressure',
    'pressureSource',
    'pressureThresholds',
    'earlierNeed',
    'priorities',
    'problems',
    'rank',
    'rarePeak',
    'recent',
    'recentBytes',
    'requestMargin',
    'rootfs',
    'row',
    'secondsLeft',
    'sentence',
    'softPressureThresholds',
    'tied',
    'usageRequestRatio',
    'usedBytes',
    'value',
    'wantedLimitBytes',
    'workloads',
  ] as const),
];
const knownFields: ReadonlySet<string> = new Set(fields);

/** The filter for `serializeSnapshot`. It is called for each object and list, and then for their contents. */
export function harmlessOnly(field: string, value: unknown): unknown {
  // The items of a list are called with their index, so its texts are checked with the list, and wrapped to mark that.
  if (Array.isArray(value))
    return value.map((item) => (typeof item === 'string' ? Object(kept(field, item)) : item));
  if (typeof value === 'string') return kept(field, value);
  if (typeof value !== 'object' || value === null || value instanceof String) return value;
  return Object.fromEntries(Object.entries(value).filter(([key]) => knownFields.has(key)));
}

function kept(field: string, text: string): string {
  const listed: Readonly<Record<string, readonly string[]>> = constants;
  const isHarmless =
    text === '' || pseudonym.test(text) || listed[field]?.includes(text) || forms[field]?.(text);
  return isHarmless ? text : '[redacted]';
}

/** What a redacted snapshot never has. */
type Omitted = 'mounts' | 'labels' | 'rules' | 'distribution';

/** Each field below a type as `FIELD`, and each of its constants as `FIELD=CONSTANT`. */
type TextsOf<Value, Field extends string = ''> = Value extends string
  ? string extends Value
    ? never
    : `${Field}=${Value}`
  : Value extends readonly (infer Item)[]
    ? TextsOf<Item, Field>
    : Value extends object
      ? string extends keyof Value
        ? never
        : {
            [Key in Exclude<keyof Value & string, Omitted>]: Key | TextsOf<Value[Key], Key>;
          }[Exclude<keyof Value & string, Omitted>]
      : never;

type Unlisted = Exclude<TextsOf<StoredSnapshot>, (typeof fields)[number] | TextsOf<typeof constants>>;

// If this fails to compile, the format has a new field or constant. List it above, or a redacted snapshot loses it.
({}) satisfies Record<Unlisted, never>;
