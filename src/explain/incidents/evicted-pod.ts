import { readableBytes } from '../../base/foundation/byte-text.ts';
import { parseQuantity, QuantityError, quantityToNumber } from '../../base/foundation/quantity.ts';
import type { ContainerSpec, PodSpec } from '../../base/kubelet/pod-spec.ts';
import { podRequest } from '../../base/kubelet/request.ts';
import { uncheckedAdvice } from '../advice/remedies/ending-advice.ts';
import { type EvictionMeaning, explainEvictionMessage, usageSentence } from '../messages/eviction-message.ts';
import type { PodEnd } from './pod-end.ts';

type PodMeaning = EvictionMeaning;
type PressureMeaning = Extract<EvictionMeaning, { kind: 'node_pressure' }>;

/** The kubelet's message, with what the pod's spec and status add. Undefined if the message is not understood. */
export function explainEvictedPod(ending: PodEnd): PodMeaning | undefined {
  const meaning = explainWithPod(ending);
  if (meaning === undefined || meaning.remedies.length === 0) return meaning;
  return { ...meaning, caveats: [...meaning.caveats, uncheckedAdvice] };
}

function explainWithPod({ report }: PodEnd): PodMeaning | undefined {
  const { message = '', object } = report ?? {};
  const meaning = readMessage(message);
  if (meaning?.kind !== 'node_pressure' || meaning.resource !== 'memory' || object === undefined)
    return meaning;
  if (meaning.named.length === 0) return object.end?.wasDown ? withoutStats(meaning) : meaning;
  return meaning.group === undefined ? againstPodRequest(meaning, object.spec) : meaning;
}

/** The least that the pod used at its eviction, by the kubelet's message. Undefined if that names no container. */
export function reportedUsage({ report }: PodEnd): number | undefined {
  const meaning = readMessage(report?.message ?? '');
  if (meaning?.kind !== 'node_pressure' || meaning.resource !== 'memory') return undefined;
  return meaning.named.length === 0 ? undefined : namedUsage(meaning);
}

function namedUsage({ named }: PressureMeaning): number {
  return named.reduce((sum, { usage }) => sum + quantityToNumber(parseQuantity(usage)), 0);
}

function readMessage(message: string): PodMeaning | undefined {
  try {
    return explainEvictionMessage(message);
  } catch (error) {
    // One malformed message must not hide the other evictions.
    if (error instanceof QuantityError) return undefined;
    throw error;
  }
}

function withoutStats(meaning: PressureMeaning): PressureMeaning {
  return {
    ...meaning,
    group: undefined,
    decidedBy: undefined,
    reasons: [
      'Its status shows no running container at that time, so the kubelet probably had no stats for it.',
      'The kubelet evicts pods without stats first, whatever their priority and request.',
    ],
    remedies: ['Fix what kept its containers from running, such as a crash loop or a missing image.'],
    caveats: [],
  };
}

/**
 * Compares the pod's request with the usage of the containers that the message names, which is a lower bound of the pod's usage.
 */
function againstPodRequest(meaning: PressureMeaning, spec: PodSpec): PressureMeaning {
  const { named } = meaning;
  // The spec may have a resize that was never applied. The message has the request that counted.
  const asRanked = (container: ContainerSpec): ContainerSpec => {
    const request = named.find(({ name }) => name === container.name)?.request;
    return request === undefined ? container : { ...container, requests: { memory: parseQuantity(request) } };
  };
  const ranked = {
    ...spec,
    containers: spec.containers.map(asRanked),
    initContainers: spec.initContainers.map(asRanked),
  };
  const requestBytes = quantityToNumber(podRequest(ranked, 'memory'));
  const usedBytes = namedUsage(meaning);
  const usages = named.map(usageSentence);
  if (usedBytes > requestBytes) {
    return {
      ...meaning,
      group: 'exceeds_request',
      decidedBy: 'exceeds_request',
      reasons: [...usages, 'The pod was over its request, and the kubelet evicts such pods first.'],
      caveats: [],
    };
  }
  return {
    ...meaning,
    reasons: [
      ...usages,
      `The kubelet ranks whole pods. This one requested ${readableBytes(requestBytes)}, and the message accounts for only ${readableBytes(usedBytes)}, so it may have been within its request.`,
    ],
    remedies: [
      `A higher priority, or a higher request if the whole pod used more than ${readableBytes(requestBytes)}.`,
    ],
    caveats: ['The message omits containers that were within their own request.'],
  };
}
