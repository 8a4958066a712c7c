/** Splits a text into the parts that are about one pod. */
import { z } from 'zod';
import { FileError } from '../foundation/file-limits.ts';
import { objectsOf, parseDocuments } from '../foundation/parse-documents.ts';
import { plainText } from './plain-text.ts';

export interface Passage {
  readonly pod: string | undefined;
  /** Plain text. */
  readonly text: string;
}

const name = z.string().regex(/^[\w.:-]{1,253}$/);
const reference = z.object({ kind: z.string().optional(), name, namespace: name.optional() });
const podOrEvent = z.object({
  kind: z.enum(['Pod', 'Event']).optional(),
  metadata: reference.optional(),
  involvedObject: reference.optional(),
  regarding: reference.optional(),
  status: z.looseObject({}).optional(),
});

/** The head of `kubectl describe`, a row of `kubectl get events`, or a row of an evicted or killed pod. */
const SUBJECT =
  /^Name: +(?<described>[a-z\d.-]{1,253}) *$(?:\nNamespace: +(?<namespace>[a-z\d-]{1,63}))?|\b(?:Normal|Warning) +\w{1,64} +(?<kind>[A-Za-z]{1,64})\/(?<involved>[a-z\d.-]{1,253})(?= )|(?<![\w./-])(?<listed>[a-z\d.-]{1,253}) +\d{1,3}\/\d{1,3} +(?=Evicted|OOMKilled|OutOf)/gm;

/** The kubelet's log entry with a pod and its message, as text or JSON. */
const EVICTING =
  /"Evicting pod"[^\n]{0,20}?\s?pod(?:="(?<logged>[a-z\d./-]{1,317})"|":\{"name":"(?<name>[a-z\d.-]{1,253})","namespace":"(?<namespace>[a-z\d-]{1,63})")(?:(?!"Evicting pod")[\s\S]){0,4000}?\.\s?"/g;

export function passagesOf(text: string): Passage[] {
  return objectPassages(text) ?? textPassages(plainText(text)).flatMap(splitLogEntries);
}

function splitLogEntries({ pod, text }: Passage): Passage[] {
  const passages: Passage[] = [];
  let start = 0;
  for (const { 0: entry, index, groups = {} } of text.matchAll(EVICTING)) {
    passages.push(
      { pod, text: text.slice(start, index) },
      { pod: groups.logged ?? fullName(groups.namespace, groups.name), text: entry },
    );
    start = index + entry.length;
  }
  return [...passages, { pod, text: text.slice(start) }];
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
  const { kind = 'Pod', namespace, name } = involvedObject ?? (status && metadata) ?? {};
  return {
    pod: kind === 'Pod' ? fullName(namespace, name) : undefined,
    // A word such as OOMKilled in the spec of a pod says nothing about its end.
    text: plainText(JSON.stringify(status ?? object)),
  };
}

function textPassages(text: string): Passage[] {
  const heads = [...text.matchAll(SUBJECT)];
  const headed = heads.flatMap(({ index, groups = {} }, i): Passage[] => {
    const { described, namespace, kind, involved, listed } = groups;
    const part = text.slice(index, heads[i + 1]?.index);
    const isPod = described === undefined ? /^pod$/i.test(kind ?? 'pod') : !/^Roles:/m.test(part);
    const pod = isPod ? fullName(namespace, described ?? involved ?? listed) : undefined;
    // What follows a list of pods may be about any of them.
    const end = listed === undefined ? part.length : part.search(/$/m);
    return [
      { pod, text: part.slice(0, end) },
      { pod: undefined, text: part.slice(end) },
    ];
  });
  return [{ pod: undefined, text: text.slice(0, heads[0]?.index) }, ...headed];
}

function fullName(namespace: string | undefined, name: string | undefined): string | undefined {
  return namespace === undefined ? name : `${namespace}/${name}`;
}
