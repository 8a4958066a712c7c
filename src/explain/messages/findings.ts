/** Finds and explains everything about ended pods in a pasted text. */

import { sentences } from '../../base/foundation/words.ts';
import { controllerNameOf } from '../../rank/cluster/names/generated-name.ts';
import { uncheckedAdvice } from '../advice/remedies/ending-advice.ts';
import { amountOf } from './amounts.ts';
import { noLimit, type PodFacts } from './containers.ts';
import { type EvictionMeaning, explainKubeletMessage, type UsageFacts } from './eviction-message.ts';
import { explainKubeletLog, type Logged, type RankedPods } from './kubelet-log.ts';
import { findKubeletMessages, type KubeletMessage, type NamedUsage } from './kubelet-messages.ts';
import { askForMore } from './next-text.ts';
import { explainNodeSigns, explainNoPressure } from './node-signs.ts';
import { explainKernelKill, explainOomKills, findKernelKills } from './oom-kills.ts';
import { explainOtherCauses, explainWeakSigns, type OtherCause } from './other-causes.ts';
import { joinedByPod, type PodPassage, passagesOf } from './passages.ts';
import { plainText, squeezed } from './plain-text.ts';
import { withoutRepetitions } from './repetitions.ts';

interface AboutPod {
  /** `name` or `namespace/name`, if the text shows it. */
  readonly pod: string | undefined;
}

export type Finding = ((EvictionMeaning | OtherCause) & AboutPod) | Logged | RankedPods;
type PodMessage = KubeletMessage & AboutPod;

/**
 * Returns the findings in this order: the kubelet's messages, its log, other causes, and the state of nodes. A repeated finding
 * counts once.
 * @throws QuantityError if an amount in a message is not a valid quantity.
 */
export function explainPastedText(text: string): Finding[] {
  const parts = passagesOf(text);
  const passages = joinedByPod(parts);
  const inPassages = <T>(find: (text: string, facts: PodFacts) => readonly T[]): (T & AboutPod)[] =>
    distinct(
      passages.flatMap(({ pod, text, facts }) => find(squeezed(text), facts).map((one) => ({ ...one, pod }))),
    );
  const evictions = explainMessages(
    withoutRepetitions(inPassages(findKubeletMessages), contentOf, isCut),
    passages,
  );
  const resources = new Set(evictions.map((one) => ('resource' in one ? one.resource : undefined)));
  const withMessage = new Set(evictions.map((one) => ('pod' in one ? one.pod : undefined)));
  const isRepeat = (one: Logged | RankedPods): boolean =>
    one.kind === 'logged_eviction'
      ? one.pod !== undefined && withMessage.has(one.pod)
      : one.kind === 'reclaim' && resources.has(one.resource);
  const logged = withoutRepetitions(explainKubeletLog(plainText(text)), contentOfEntry).filter(
    (one) => !isRepeat(one),
  );
  const kernelKills = withoutRepetitions(
    findKernelKills(parts.map((one) => one.text).join('\n')),
    (kill) => kill,
  );
  const found = [
    ...evictions,
    ...logged,
    ...kernelKills.map(explainKernelKill).map(aboutNoPod),
    ...inPassages((text, facts) => [
      ...explainOomKills(text, facts, kernelKills),
      ...explainOtherCauses(text),
    ]),
  ];
  const shortages = new Set([...resources, ...logged.map(({ resource }) => resource)]);
  const nodeSigns = distinct(parts.flatMap((one) => explainNodeSigns(one, shortages))).map(aboutNoPod);
  const nextStep = `To find the cause, ${askForMore(text)}.`;
  const weak = inPassages((text) => explainWeakSigns(text, nextStep));
  if (found.length + weak.length + nodeSigns.length === 0)
    return distinct(parts.flatMap(explainNoPressure)).map(aboutNoPod);
  if (found.length === 0) return [...weak, ...nodeSigns];
  const explained = new Set(found.map((one) => ('pod' in one ? bareName(one.pod) : undefined)));
  const unexplained = weak.filter(
    ({ cause, pod }) => cause === 'unknown' && pod && !explained.has(bareName(pod)),
  );
  // A message without a name, as grep prints it, is probably that of a listed pod.
  const unnamed = evictions.filter((one) => 'pod' in one && one.pod === undefined);
  return [...found, ...(unexplained.length > unnamed.length ? unexplained : []), ...nodeSigns];
}

function aboutNoPod(cause: OtherCause): Finding {
  return { ...cause, pod: undefined };
}

/** Moves the first logged order to the front, for a comparison with the predicted one. */
export function orderFirst(findings: readonly Finding[]): readonly Finding[] {
  const order = findings.find(({ kind }) => kind === 'ranked_pods');
  return order === undefined ? findings : [order, ...findings.filter((one) => one !== order)];
}

function bareName(pod: string | undefined): string | undefined {
  return pod?.split('/').at(-1);
}

function distinct<T>(all: readonly T[]): T[] {
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

function contentOf(message: PodMessage): object {
  // Compare the owner word by word, because a message that is cut off lacks the owner's name.
  if (message.kind === 'storage_limit') return { ...message, owner: { ...message.owner.split(' ') } };
  return { ...message, missing: undefined };
}

function contentOfEntry(entry: Logged | RankedPods): object {
  const { kind, resource } = entry;
  if (entry.kind !== 'ranked_pods') return { kind, resource, pod: entry.pod };
  // An order without caveats is complete. Include its length, so that it isn't taken for the start of a longer one.
  const length = entry.caveats.length === 0 ? entry.pods.length : undefined;
  return { kind, resource, places: { ...entry.pods }, length };
}

function isCut(message: PodMessage): boolean {
  return message.kind === 'node_pressure' && message.missing !== undefined;
}

/** A key that replicas share: pods whose names differ only in a generated suffix, with the same container and request. */
function replicaKey({ pod = '' }: AboutPod, { name, request }: NamedUsage): string {
  return `${controllerNameOf(pod) ?? pod} ${name} ${request}`;
}

/** The request of a container is bounded by its own limit, or else by that of its pod. */
function limitOf({ what, name }: NamedUsage, pod: PodFacts | undefined): Omit<UsageFacts, 'peakBytes'> {
  const container = pod?.containers.find((one) => what === 'container' && (one.name ?? name) === name);
  const limit = container?.memoryLimit ?? pod?.memoryLimit;
  return {
    memoryLimit: limit === noLimit ? undefined : limit,
    isPodLimit: container?.memoryLimit === undefined,
  };
}

function explainMessages(messages: readonly PodMessage[], passages: readonly PodPassage[]): Finding[] {
  const described = passages.filter(({ facts }) => facts.containers.length > 0 || facts.memoryLimit);
  const byPod = new Map(described.filter(({ pod }) => pod).map(({ pod, facts }) => [pod, facts]));
  // A message without the name of its pod belongs to the only pod that the text describes.
  const [only, another] = described;
  if (only !== undefined && another === undefined) byPod.set(undefined, only.facts);
  const peaks = new Map<string, number>();
  for (const message of messages) {
    if (message.kind !== 'node_pressure' || message.resource !== 'memory') continue;
    for (const named of message.named) {
      const key = replicaKey(message, named);
      peaks.set(key, Math.max(peaks.get(key) ?? 0, amountOf(named.usage)));
    }
  }
  return messages.map((message) => {
    const factsOf = (named: NamedUsage): UsageFacts => ({
      peakBytes: peaks.get(replicaKey(message, named)) ?? amountOf(named.usage),
      ...limitOf(named, byPod.get(message.pod)),
    });
    const meaning = explainKubeletMessage(message, factsOf, byPod.get(message.pod)?.requests);
    const caveats = sentences(
      ...meaning.caveats,
      mayLackContainers(message) && 'If the text was cut off, the sentences about containers are missing.',
      meaning.remedies.length > 0 && uncheckedAdvice,
    );
    return { ...meaning, caveats, pod: message.pod };
  });
}

/** Whether the sentences about containers may be missing. A text that is cut between two sentences shows no sign of it. */
function mayLackContainers(message: KubeletMessage): boolean {
  if (message.kind !== 'node_pressure') return false;
  return (
    /^(?:memory|ephemeral-storage)$/.test(message.resource ?? '') &&
    message.named.length === 0 &&
    message.missing === undefined
  );
}
