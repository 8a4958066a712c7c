import { compareQuantities, formatQuantity, parseQuantity } from '../foundation/quantity.ts';
import type { ComparatorGroup } from '../kubelet/rank.ts';
import { sentences } from './wording.ts';

/** What the message of an evicted pod means. */
export type EvictionMeaning = NonNullable<ReturnType<typeof explainEvictionMessage>>;

/** Where a message starts in a pasted text: a line of `kubectl describe`, an event, a log. */
const messageStart =
  /The node was low on resource: |The node had condition: |Container \S+ exceeded its local |Pod ephemeral local storage usage |Usage of EmptyDir volume /;

/**
 * Explains an eviction message, or the kubelet's log line with the order. Undefined if the text has neither.
 * @throws QuantityError if a number in it is not one.
 */
export function explainEvictionMessage(text: string) {
  const start = messageStart.exec(text)?.index;
  if (start === undefined) return explainRankedPods(text);
  // A terminal may have wrapped the message over several lines.
  const message = text.slice(start).replaceAll(/\s+/g, ' ');
  return explainStorageLimit(message) ?? explainRejection(message) ?? explainNodePressure(message);
}

/** Pod names in log lines. Bounded lengths keep matching fast on any text. */
const loggedPods = [
  // With `--logging-format=json`.
  /"name":"(?<pod>[^"]{1,253})","namespace":"(?<namespace>[^"]{1,63})"/g,
  // `pods=["ns/a","ns/b"]`
  /(?<namespace>[\w-]{1,63})\/(?<pod>[\w.-]{1,253})/g,
  // Up to Kubernetes 1.20: `a_ns(uid), b_ns(uid)`.
  /(?<pod>[a-z\d.-]{1,253})_(?<namespace>[a-z\d-]{1,63})\(/g,
];

/** The line in pkg/kubelet/eviction/eviction_manager.go that lists pods in eviction order. */
export function explainRankedPods(text: string) {
  const [, list = ''] = /pods ranked for eviction(.*)/i.exec(text) ?? [];
  const pods = loggedPods
    .map((format) => [...list.matchAll(format)].map(({ groups }) => `${groups?.namespace}/${groups?.pod}`))
    .find(({ length }) => length > 0);
  return (
    pods && { kind: 'ranked_pods' as const, summary: 'The kubelet evicts these pods in this order:', pods }
  );
}

/** The three formats in pkg/kubelet/eviction/eviction_manager.go: what is limited, and to how much. */
const STORAGE_LIMIT =
  /^(?:Usage of )?([^.]+?) (?:exceeded its local ephemeral storage limit|ephemeral local storage usage exceeds the total limit of containers|exceeds the limit) "?([^\s"]+?)"?\.(?: |$)/;

/** Evicted because the pod exceeded its own limit. */
function explainStorageLimit(message: string) {
  const [, what, limit] = STORAGE_LIMIT.exec(message) ?? [];
  if (what === undefined || limit === undefined) return undefined;
  const name = `the ${what.charAt(0).toLowerCase()}${what.slice(1)}`.replaceAll('"', '');
  return {
    kind: 'storage_limit' as const,
    summary: `Evicted because ${name} used more local storage than its own limit of ${quantityText(limit)}; the node and other pods were not involved.`,
    resource: undefined,
    threshold: undefined,
    group: undefined,
    decidedBy: undefined,
    named: [],
    reasons: [],
    remedies: [`Raise the limit of ${name}, or write less.`],
    caveats: [],
  };
}

/** Of a pod that the kubelet refused to start (`Admit` in pkg/kubelet/eviction/eviction_manager.go). */
function explainRejection(message: string) {
  const [, conditions] = /^The node had condition: \[([^\]]+)\]/.exec(message) ?? [];
  if (conditions === undefined) return undefined;
  const isMemory = conditions === 'MemoryPressure';
  return {
    kind: 'rejected' as const,
    summary: `Never started: the node was under pressure (${conditions}), so the kubelet rejected the pod.`,
    reasons: isMemory
      ? [
          'While a node is short of memory, the kubelet starts no pods without requests and limits (BestEffort).',
        ]
      : [
          'While a node is short of disk space or process IDs, the kubelet starts no pods except critical ones.',
        ],
    remedies: isMemory
      ? ['Request memory for its containers, or find what uses the memory of the node.']
      : [],
    caveats: [],
  };
}

/** Kubernetes 1.20 and later (pkg/kubelet/eviction/helpers.go); the threshold since 1.25. */
const NODE_LOW =
  /^The node was low on resource: (\S+)\. ?(?:Threshold quantity: (\S+), available: (\S+)\. ?)?/;
/** Sentences that follow each other. */
const USAGES =
  /(Container|Pod) (\S+) was using ([^\s,]+), (?:which exceeds its request of (\S+)|request is ([^\s,]+), has larger consumption of \S+)\.(?: |$)/gy;

/** Evicted because the node ran low on a resource. */
function explainNodePressure(message: string) {
  const [start, resource, quantity, available] = NODE_LOW.exec(message) ?? [];
  if (start === undefined || resource === undefined) return undefined;
  const threshold =
    quantity === undefined || available === undefined
      ? undefined
      : { quantity: quantityText(quantity), available: quantityText(available) };
  const named = [...message.slice(start.length).matchAll(USAGES)].map(
    ([, what, name = '', usage = '', oldRequest = '', request = oldRequest]) => ({
      what: what === 'Pod' ? ('pod' as const) : ('container' as const),
      name,
      usage: quantityText(usage),
      request: quantityText(request),
    }),
  );
  const level =
    threshold === undefined
      ? ''
      : `: ${threshold.available} available, below the threshold of ${threshold.quantity}`;
  return {
    kind: 'node_pressure' as const,
    summary: `Evicted because the node ran low on ${resource}${level}.`,
    resource,
    threshold,
    named,
    ...explainChoice(resource, named),
  };
}

/** Checked, and in its canonical form. */
function quantityText(text: string): string {
  return formatQuantity(parseQuantity(text));
}

/** What selects a pod of each group. */
const deciders = { exceeds_request: 'exceeds_request', within_request: 'priority' } as const;

/** Why the kubelet chose a pod. The group is undefined if the message doesn't prove it. */
interface Choice {
  readonly group: ComparatorGroup | undefined;
  readonly decidedBy: (typeof deciders)[keyof typeof deciders] | undefined;
  readonly reasons: readonly string[];
  readonly remedies: readonly string[];
  readonly caveats: readonly string[];
}

interface NamedUsage {
  readonly what: 'pod' | 'container';
  readonly name: string;
  readonly usage: string;
  readonly request: string;
}

/**
 * Explains why this pod was evicted. The message compares containers, but the ranking compares pods: a pod within its
 * request may have a container above its own, so containers alone don't show the group. If the message is about the
 * pod, it names the request that ranks it.
 */
function explainChoice(resource: string, named: readonly NamedUsage[]): Choice {
  const hasRequests = resource === 'memory' || resource === 'ephemeral-storage';
  if (hasRequests && named.length === 0) return explainUnnamed(resource);
  const isPodNamed = named.some(({ what }) => what === 'pod');
  // Containers are named only if they exceed their request; pods are always named.
  const above = isPodNamed ? named.filter((one) => one.what === 'pod' && isAbove(one)) : named;
  const isWithin = above.length === 0 && hasRequests;
  const isProbablyOver = above.length > 0 && !isPodNamed;
  const group: ComparatorGroup | undefined = isWithin
    ? 'within_request'
    : isPodNamed
      ? 'exceeds_request'
      : undefined;
  return {
    group,
    decidedBy: group && deciders[group],
    reasons: sentences(
      ...above.map(usageSentence),
      above.length > 0 &&
        `The pod was ${isProbablyOver ? 'probably ' : ''}over its request, and the kubelet evicts such pods first.`,
      isWithin &&
        `The pod was within its ${resource} request, so its priority decided: no remaining pod had a lower one.`,
    ),
    remedies:
      above.length === 0
        ? [`Give it a higher priority, or find which pods use most ${resource}.`]
        : above.map(
            ({ name, usage }) => `Request at least ${usage} of ${resource} for ${name}, or make it use less.`,
          ),
    caveats: sentences(
      isProbablyOver &&
        'The message compares each container with its own request, but the kubelet ranks whole pods. If the pod has other containers or init containers, it may have been within its request: then its priority decided.',
    ),
  };
}

/** A message without containers fits every group. */
function explainUnnamed(resource: string): Choice {
  return {
    group: undefined,
    decidedBy: undefined,
    reasons: [
      'The message names no container over its request, so it does not show why this pod was chosen.',
    ],
    remedies: [
      'If its containers were not running, fix that: the kubelet evicts pods without stats first, whatever their priority.',
      `If it was running within its request, give it a higher priority, or find which pods use most ${resource}.`,
    ],
    caveats: ['Data in emptyDir volumes can put a pod over its request without appearing in the message.'],
  };
}

export function usageSentence({ what, name, usage, request }: NamedUsage): string {
  return `${what === 'pod' ? 'Pod' : 'Container'} ${name} used ${usage} with a request of ${request}.`;
}

function isAbove({ usage, request }: NamedUsage): boolean {
  return compareQuantities(parseQuantity(usage), parseQuantity(request)) > 0;
}
