import { requestText, sentences } from '../../base/foundation/words.ts';
import type { ComparatorGroup } from '../../base/kubelet/place.ts';
import type { EndingAdvice } from '../advice/remedies/ending-advice.ts';
import { withMargin } from '../sizing/margin.ts';
import { amountOf, comparableSizes } from './amounts.ts';
import type { PodRequests } from './containers.ts';
import {
  findKubeletMessages,
  type KubeletMessage,
  type LimitMessage,
  type NamedUsage,
  type PressureMessage,
  type RejectionMessage,
} from './kubelet-messages.ts';
import { plainText, squeezed } from './plain-text.ts';

/** Why the kubelet chose a pod. The group is undefined if the message doesn't prove it. */
interface Choice extends Omit<EndingAdvice, 'summary'> {
  readonly group: ComparatorGroup | undefined;
  readonly decidedBy: 'exceeds_request' | 'priority' | undefined;
}

interface Evicted<Kind> extends Choice, Pick<PressureMessage, 'resource' | 'threshold' | 'named'> {
  readonly kind: Kind;
  readonly summary: string;
}

interface Rejected extends EndingAdvice {
  readonly kind: 'rejected';
}

/** What the message of an evicted pod means. */
export type EvictionMeaning = Evicted<'node_pressure'> | Evicted<'storage_limit'> | Rejected;

/** What the rest of a text shows about a container or pod in a message. */
export interface UsageFacts {
  /** What a request has to cover. */
  readonly peakBytes: number;
  readonly memoryLimit: string | undefined;
  /** True if that limit is in the pod-level resources. */
  readonly isPodLimit?: boolean;
}

type FactsOf = (named: NamedUsage) => UsageFacts;

const unproven = { group: undefined, decidedBy: undefined } as const;
const wholeMessage = "Get the whole message with kubectl get pod NAME -o jsonpath='{.status.message}'.";
const cutOff = `Part of the message is missing or unreadable. ${wholeMessage}`;

/**
 * Explains the message of one pod. Undefined if it is not about an eviction.
 * @throws QuantityError if a number in it is not one.
 */
export function explainEvictionMessage(text: string): EvictionMeaning | undefined {
  const [message] = findKubeletMessages(squeezed(plainText(text)));
  return message && explainKubeletMessage(message);
}

export function explainKubeletMessage(
  message: KubeletMessage,
  factsOf: FactsOf = ({ usage }) => ({ peakBytes: amountOf(usage), memoryLimit: undefined }),
  requests?: PodRequests,
): EvictionMeaning {
  if (message.kind === 'storage_limit') return explainStorageLimit(message);
  return message.kind === 'rejected'
    ? explainRejection(message)
    : explainNodePressure(message, factsOf, requests);
}

/** Explains the eviction of a pod that exceeded its own storage limit. */
function explainStorageLimit({ owner, limit }: LimitMessage): EvictionMeaning {
  const amount = limit === undefined ? '' : ` of ${limit}`;
  return {
    kind: 'storage_limit',
    summary: `Evicted because the ${owner} used more local storage than its own limit${amount}; the node and other pods were not involved.`,
    resource: undefined,
    threshold: undefined,
    ...unproven,
    named: [],
    reasons: [],
    remedies: [`Raise the limit of the ${owner}, or write less.`],
    caveats: sentences(limit === undefined && cutOff),
  };
}

/** The next step on a node that is short of a resource. */
export function nodeRemedy(resource: string): string {
  if (resource === 'memory') return 'Find what uses the memory of the node: evictrank node NODE.';
  if (resource === 'pids')
    return 'Find the pod that starts too many processes or threads, and set podPidsLimit in the kubelet.';
  return /inodes/i.test(resource)
    ? 'Find what creates many small files on the node (du --inodes), and remove them.'
    : 'Find what fills the disk of the node: emptyDir volumes, logs, files written in containers, or images. Free space, or use a larger disk.';
}

/** Explains the message of a pod that the kubelet refused to start (`Admit` in pkg/kubelet/eviction/eviction_manager.go). */
function explainRejection({ conditions }: RejectionMessage): Rejected {
  const isKnown = conditions.length > 0;
  const isMemory = conditions.join() === 'MemoryPressure';
  return {
    kind: 'rejected',
    summary: `Never started: the node was under pressure${isKnown ? ` (${conditions.join(' ')})` : ''}, so the kubelet rejected the pod.`,
    reasons: sentences(
      isMemory &&
        'While a node is short of memory, the kubelet starts no pods without requests and limits (BestEffort).',
      isKnown &&
        !isMemory &&
        'While a node is short of disk space or process IDs, the kubelet starts no pods except critical ones.',
    ),
    remedies: sentences(
      isMemory && 'Request memory for its containers, or find what uses the memory of the node.',
      conditions.includes('DiskPressure') && nodeRemedy('ephemeral-storage'),
      conditions.includes('PIDPressure') && nodeRemedy('pids'),
    ),
    caveats: sentences(!isKnown && cutOff),
  };
}

/** Explains an eviction from a node that ran low on a resource. */
function explainNodePressure(
  message: PressureMessage,
  factsOf: FactsOf,
  requests?: PodRequests,
): EvictionMeaning {
  const { kind, resource, threshold, named, missing } = message;
  const choice = explainChoice(message, factsOf, requests);
  return {
    kind,
    summary:
      resource === undefined
        ? 'The node ran low on a resource, but the text does not show which.'
        : `Evicted because the node ran low on ${resource}${levelText(resource, threshold)}.`,
    resource,
    threshold,
    named,
    ...choice,
    caveats: sentences(missing !== undefined && cutOff, ...choice.caveats),
  };
}

function isCounted(resource: string): boolean {
  return /inodes|pids/i.test(resource);
}

function levelText(resource: string, threshold: PressureMessage['threshold']): string {
  if (threshold === undefined) return '';
  const amounts = [threshold.available, threshold.quantity] as const;
  const [available, quantity] = isCounted(resource) ? amounts.map(amountOf) : comparableSizes(...amounts);
  // With a minimum reclaim, evictions continue above the threshold.
  const relation = amountOf(threshold.available) < amountOf(threshold.quantity) ? 'below the' : 'with a';
  return `: ${available} available, ${relation} threshold of ${quantity}`;
}

function explainChoice(
  { resource, named, missing }: PressureMessage,
  factsOf: FactsOf,
  requests?: PodRequests,
): Choice {
  const unread = { ...unproven, reasons: named.map(usageSentence), remedies: [], caveats: [] };
  if (resource === undefined) return unread;
  if (isCounted(resource)) return explainCounted(resource);
  if (resource !== 'memory') return explainDisk(named);
  // The sentence about the whole pod comes first, and overrules those about its containers.
  if (missing === 'start') return unread;
  const request = podRequestOf(named, requests);
  if (named.length > 0) return explainMemory(named, factsOf, request);
  if (request?.atMostBytes === 0) return withoutRequest;
  return missing === undefined ? unnamedMemory : unread;
}

function explainCounted(resource: string): Choice {
  return {
    ...unproven,
    reasons: [`Pods cannot request ${resource}, so the kubelet ranks them by priority, then by usage.`],
    remedies: [nodeRemedy(resource), 'If another pod is the cause, give this one a higher priority.'],
    caveats: [],
  };
}

/** The message leaves out volumes, so its amounts are no basis for a request. */
function explainDisk(named: readonly NamedUsage[]): Choice {
  return {
    ...unproven,
    reasons: [
      ...named.map(usageSentence),
      'The kubelet first evicts pods over their ephemeral-storage request, lowest priority first. Another pod may have filled the disk.',
    ],
    remedies: [
      nodeRemedy('ephemeral-storage'),
      'Request ephemeral-storage for all that the pod writes, including its emptyDir volumes, or give it a higher priority.',
    ],
    caveats: [
      'The message counts only the logs and writable layers of containers. It leaves out volumes such as emptyDir, so the pod may have used much more.',
    ],
  };
}

interface PodRequest {
  readonly atMostBytes: number;
  readonly isExact: boolean;
}

/** Returns the pod's request, or undefined if it is unknown or the message names other requests, as it does after a resize. */
function podRequestOf(
  named: readonly NamedUsage[],
  requests: PodRequests | undefined,
): PodRequest | undefined {
  if (requests === undefined) return undefined;
  const { bytesByContainer, hasInitContainers } = requests;
  if (named.some(({ name, request }) => bytesByContainer.get(name) !== amountOf(request))) return undefined;
  const atMostBytes = [...bytesByContainer.values()].reduce((sum, bytes) => sum + bytes, 0);
  return { atMostBytes, isExact: !hasInitContainers };
}

/**
 * The message compares containers, but the ranking compares pods: a pod within its request may have a container above
 * its own, so containers alone don't show the group. If the message is about the pod, it names the request that ranks it.
 */
function explainMemory(
  named: readonly NamedUsage[],
  factsOf: FactsOf,
  request: PodRequest | undefined,
): Choice {
  // Containers are named only if they exceed their request; pods are always named.
  const pod = named.find(({ what }) => what === 'pod');
  if (pod !== undefined && !isAbove(pod)) return withinRequest;
  const above = pod === undefined ? named.filter(isAbove) : [pod];
  if (above.length === 0) return unnamedMemory;
  const usedBytes = above.reduce((sum, { usage }) => sum + amountOf(usage), 0);
  const isProven = pod !== undefined || usedBytes > (request?.atMostBytes ?? Infinity);
  const remedies = above.map((one) => requestRemedy(one, factsOf(one)));
  if (!isProven && request?.isExact) {
    const [total, rest] = [request.atMostBytes, request.atMostBytes - usedBytes].map(requestText);
    return {
      ...unproven,
      reasons: [
        ...above.map(usageSentence),
        `The kubelet ranks whole pods, and this one requests ${total}. It was over its request only if the rest of the pod used more than ${rest}. Otherwise its priority decided.`,
      ],
      remedies: [...remedies, 'If the pod was within its request, give it a higher priority.'],
      caveats: [],
    };
  }
  const group = isProven ? 'exceeds_request' : undefined;
  return {
    group,
    decidedBy: group,
    reasons: [
      ...above.map(usageSentence),
      `The pod was ${isProven ? '' : 'probably '}over its request, and the kubelet evicts such pods first.`,
    ],
    remedies,
    caveats: sentences(
      !isProven &&
        'The message compares each container with its own request, but the kubelet ranks whole pods. If the pod has other containers or init containers, it may have been within its request: then its priority decided.',
    ),
  };
}

function requestRemedy({ name, usage }: NamedUsage, facts: UsageFacts): string {
  const { peakBytes, memoryLimit, isPodLimit } = facts;
  const basis = peakBytes > amountOf(usage) ? 'its highest usage in these evictions' : 'its usage';
  const bytes = withMargin(peakBytes, 'auto');
  const request = requestText(bytes);
  const advice = `Request ${request} of memory for ${name} (${basis}, ${requestText(peakBytes)}, plus the default margin), or make it use less.`;
  return memoryLimit === undefined || bytes <= amountOf(memoryLimit)
    ? advice
    : `${advice} With that request, also raise the ${isPodLimit ? 'pod-level ' : ''}memory limit from ${memoryLimit} to at least ${request}: the API server refuses a request above the limit.`;
}

const withinRequest: Choice = {
  group: 'within_request',
  decidedBy: 'priority',
  reasons: [
    'The pod was within its memory request, so its priority decided: no remaining pod had a lower one.',
  ],
  remedies: ['Give it a higher priority, or find which pods use most memory.'],
  caveats: [],
};

/** The choice of a pod without a request. Its group is not proven, because it would also be evicted first if it had no stats. */
const withoutRequest: Choice = {
  ...unproven,
  reasons: [
    'The pod requests no memory, so any usage is over its request, and the kubelet evicts such pods first.',
  ],
  remedies: ['Request memory for its containers: evictrank review recommends an amount.'],
  caveats: [],
};

/** A message that names no container is possible for a pod of any group. */
const unnamedMemory: Choice = {
  ...unproven,
  reasons: ['The message names no container over its request, so it does not show why this pod was chosen.'],
  remedies: [
    'If its containers were not running, fix that: the kubelet evicts pods without stats first, whatever their priority.',
    'If it was running within its request, give it a higher priority, or find which pods use most memory.',
  ],
  caveats: ['Data in emptyDir volumes can put a pod over its request without appearing in the message.'],
};

export function usageSentence({ what, name, usage, request }: NamedUsage): string {
  const [used, requested] = comparableSizes(usage, request);
  return `${what === 'pod' ? 'Pod' : 'Container'} ${name} used ${used} with a request of ${requested}.`;
}

function isAbove({ usage, request }: NamedUsage): boolean {
  return amountOf(usage) > amountOf(request);
}
