/** Splits a text into the parts that are about one pod. */
// cspell:ignore dsmhdy
import { z } from 'zod';
import { FileError } from '../../base/foundation/file-limits.ts';
import { objectsOf, parseDocuments } from '../../base/foundation/parse-documents.ts';
import { describedFacts, objectFacts, type PodFacts } from './containers.ts';
import { plainText } from './plain-text.ts';

export interface Passage {
  readonly pod: string | undefined;
  readonly node?: string | undefined;
  /** Plain text. */
  readonly text: string;
  readonly facts?: PodFacts;
}

const name = z.string().regex(/^[\w.:-]{1,253}$/);
const reference = z.object({ kind: z.string().optional(), name, namespace: name.optional() });
const podOrEvent = z.object({
  kind: z.enum(['Pod', 'Event', 'Node']).optional(),
  metadata: reference.optional(),
  involvedObject: reference.optional(),
  regarding: reference.optional(),
  status: z.looseObject({}).optional(),
});

/** The head of `kubectl describe`, a row of `kubectl get events`, or a row of an evicted or killed pod. */
const SUBJECT =
  /^Name: +(?<described>[a-z\d.-]{1,253}) *$(?:\nNamespace: +(?<namespace>[a-z\d-]{1,63}))?|\b(?:Normal|Warning)(?<=(?:^(?<eventNamespace>[a-z][a-z\d-]{0,62}) {1,80}\d[\dsmhdy]{1,9} {1,80})?(?:Normal|Warning)) +\w{1,64} +(?<kind>[A-Za-z]{1,64})\/(?<involved>[a-z\d.-]{1,253})(?= )|(?<![\w./-])(?<listed>[a-z\d.-]{1,253}) +\d{1,3}\/\d{1,3} +(?=Evicted|OOMKilled|OutOf)/gm;

/** The kubelet's log entry with a pod and its message, as text or JSON. */
const EVICTING =
  /"Evicting pod"[^\n]{0,20}?\s?pod(?:="(?<logged>[a-z\d./-]{1,317})"|":\{"name":"(?<name>[a-z\d.-]{1,253})","namespace":"(?<namespace>[a-z\d-]{1,63})")(?:(?!"Evicting pod")[\s\S]){0,4000}?\.\s?"/g;

export function passagesOf(text: string): Passage[] {
  return (
    objectPassages(text) ??
    textPassages(plainText(text))
      .flatMap(splitLogEntries)
      .map((one) => ({ ...one, facts: describedFacts(one.text) }))
  );
}

function splitLogEntries({ pod, node, text }: Passage): Passage[] {
  const passages: Passage[] = [];
  let start = 0;
  for (const { 0: entry, index, groups = {} } of text.matchAll(EVICTING)) {
    passages.push(
      { pod, node, text: text.slice(start, index) },
      { pod: groups.logged ?? fullName(groups.namespace, groups.name), text: entry },
    );
    start = index + entry.length;
  }
  return [...passages, { pod, node, text: text.slice(start) }];
}

/** Undefined unless the text is well-formed JSON or YAML of Kubernetes objects. */
function objectPassages(text: string): Passage[] | undefined {
  if (!/\b(?:metadata|involvedObject|regarding)"?:/.test(text)) return undefined;
  try {
    return objectsOf(parseDocuments(text)).map(objectPassage);
  } catch (error) {
    // The messages in a damaged or very long document can still be read as text.
    if (error instanceof FileError) return undefined;
    throw error;
  }
}

function objectPassage(object: unknown): Passage {
  const { metadata, status, regarding, involvedObject = regarding } = podOrEvent.safeParse(object).data ?? {};
  // The items of a list from the API server have no kind.
  const ownKind = status?.nodeInfo === undefined ? 'Pod' : 'Node';
  const { kind = ownKind, namespace, name } = involvedObject ?? (status && metadata) ?? {};
  return {
    pod: kind === 'Pod' ? fullName(namespace, name) : undefined,
    node: kind === 'Node' ? name : undefined,
    facts: objectFacts(object),
    // A word such as OOMKilled in the spec of a pod says nothing about its end.
    text: plainText(JSON.stringify(status ?? object)),
  };
}

function textPassages(text: string): Passage[] {
  const heads = [...text.matchAll(SUBJECT)];
  const headed = heads.flatMap(({ index, groups = {} }, i): Passage[] => {
    const { described, eventNamespace, namespace = eventNamespace, kind, involved, listed } = groups;
    const part = text.slice(index, heads[i + 1]?.index);
    const isPod = described === undefined ? /^pod$/i.test(kind ?? 'pod') : !/^Roles:/m.test(part);
    const pod = isPod ? fullName(namespace, described ?? involved ?? listed) : undefined;
    const isNode = described === undefined ? /^node$/i.test(kind ?? '') : !isPod;
    // What follows a list of pods may be about any of them.
    const end = listed === undefined ? part.length : part.search(/$/m);
    return [
      { pod, node: isNode ? (described ?? involved) : undefined, text: part.slice(0, end) },
      { pod: undefined, text: part.slice(end) },
    ];
  });
  return [{ pod: undefined, text: text.slice(0, heads[0]?.index) }, ...headed];
}

function fullName(namespace: string | undefined, name: string | undefined): string | undefined {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

export interface PodPassage extends Passage {
  readonly facts: PodFacts;
}

/** One passage for each named pod, so that its row, its events and its description are read together. */
export function joinedByPod(passages: readonly Passage[]): PodPassage[] {
  // Tables omit the namespace. A name that occurs in two namespaces stays as it is.
  const fullNames = new Map<string | undefined, string | undefined>();
  for (const pod of new Set(passages.map((one) => one.pod))) {
    const bare = pod?.split('/')[1];
    if (bare !== undefined) fullNames.set(bare, fullNames.has(bare) ? bare : pod);
  }
  const joined = new Map<string | number, PodPassage>();
  for (const [i, { text, facts, pod: given }] of passages.entries()) {
    const pod = fullNames.get(given) ?? given;
    const earlier = joined.get(pod ?? i);
    const known = earlier?.facts.containers.length ? earlier.facts : facts;
    joined.set(pod ?? i, {
      pod,
      // The semicolon keeps a message that is cut off from continuing in the next passage.
      text: earlier === undefined ? text : `${earlier.text};${text}`,
      facts: known ?? { containers: [], memoryLimit: undefined },
    });
  }
  return [...joined.values()];
}
