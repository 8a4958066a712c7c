/** One search for the kubelet's eviction settings by their names, whichever installer's file holds them. */
import { FileError } from '../foundation/file-limits.ts';
import { objectsOf, parseDocuments } from '../foundation/parse-documents.ts';
import { printable } from '../foundation/text.ts';
import type { KubeletSettings } from './kubelet-config.ts';
import {
  type Flag,
  fieldOfFlag,
  findFlags,
  flagsInFields,
  hasEvictionField,
  settingsOfFlags,
} from './kubelet-flags.ts';

export interface FoundSettings {
  /** Such as `ConfigMap kubelet-config, data.kubelet`. */
  readonly place: string;
  /** `active` is what a kubelet runs with. A `fragment` and `flags` are combined with settings from elsewhere. */
  readonly form: 'active' | 'file' | 'fragment' | 'flags';
  readonly settings: KubeletSettings;
}

interface Found extends FoundSettings {
  readonly owner: Place['owner'];
}

interface Place {
  /** The top-level object. */
  readonly owner: { readonly kind?: unknown; readonly name?: unknown };
  readonly path: string;
  /** How many strings this is inside of. */
  readonly embedding: number;
}

const deepestEmbedding = 3;
const MENTION = /eviction|KubeletConfiguration|enforce-node-allocatable/;
/** The lines around a document in a script, a MIME message or Markdown. */
const FENCE =
  /^(?:--(?![a-z-]+(?:=|$))\S+|---|```.*|Content-Type:.*|.*<<-? ?["']?[A-Z]{2}.*|[A-Z_]{3,20}|\$ .*)$/m;

/** @throws FileError if nothing is found in a malformed text, KubeletConfigError */
export function findKubeletSettings(text: string): FoundSettings[] {
  return withFlagsApplied(searchText(text, { owner: {}, path: '', embedding: 0 }));
}

function isMapping(value: unknown): value is KubeletSettings {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function foundAt({ owner, path }: Place, form: Found['form'], settings: KubeletSettings): Found {
  const object = [owner.kind, owner.name].filter((part) => typeof part === 'string').join(' ');
  const where = printable([object, path].filter(Boolean).join(', '));
  const place = form === 'flags' ? `flags${where && ` of ${where}`}` : where || 'the top level';
  return { owner, place, form, settings };
}

function foundFlags(place: Place, flags: readonly Flag[]): Found[] {
  return flags.length === 0 ? [] : [foundAt(place, 'flags', settingsOfFlags(flags))];
}

/** Returns a syntax error, and throws if a limit is exceeded. */
function tryToParse(text: string): unknown[] | FileError {
  try {
    return parseDocuments(text).filter((document) => typeof document === 'object');
  } catch (error) {
    if (error instanceof FileError && error.line !== undefined) return error;
    throw error;
  }
}

function searchText(text: string, place: Place): Found[] {
  if (text.includes('FLAG: --')) return foundFlags(place, loggedFlags(text));
  const documents = tryToParse(text);
  const structured = Array.isArray(documents) ? searchDocuments(documents, place) : [];
  if (structured.length > 0) return structured;
  const parts = text.split(FENCE).filter((part) => MENTION.test(part));
  const found: Found[] = [];
  const unstructured: string[] = [];
  for (const part of parts) {
    const inner = part === text ? documents : tryToParse(part);
    // The flags alone would be a wrong answer if the fields next to them cannot be read.
    if (inner instanceof FileError && /^[ \t]*"?eviction[A-Z]\w+"?:/m.test(part))
      throw documents instanceof FileError ? documents : inner;
    const inPart = Array.isArray(inner) && part !== text ? searchDocuments(inner, place) : [];
    if (inPart.length === 0) unstructured.push(part);
    found.push(...inPart);
  }
  found.push(...foundFlags(place, unstructured.flatMap(findFlags)), ...searchTables(text, place));
  if (found.length === 0 && place.embedding === 0 && documents instanceof FileError) throw documents;
  return found;
}

/** At each start, the kubelet logs all flags. Those that were not given are empty, which disables nothing. */
function loggedFlags(log: string): Flag[] {
  const given = [...new Map(findFlags(log))].filter(([, value]) => /^\w/.test(value));
  return given.some(([name]) => name === 'eviction-hard' || name === 'eviction-soft') ? given : [];
}

/** TOML tables that are named after flags, as in Bottlerocket. */
function searchTables(text: string, place: Place): Found[] {
  const fields = [...text.matchAll(/^ *\[[\w.]{0,80}(eviction-[a-z-]{1,40})\]([^[]*)/gm)].flatMap(
    ([, name = '', body = '']) => {
      const field = fieldOfFlag(name);
      const entries = [...body.matchAll(/^ *"([\w.]+)" *= *["'](.*?)["']/gm)].map(([, key, value]) => [
        key,
        value,
      ]);
      return field === undefined ? [] : [[field, Object.fromEntries(entries)]];
    },
  );
  return fields.length === 0 ? [] : [foundAt(place, 'fragment', Object.fromEntries(fields))];
}

function searchDocuments(documents: readonly unknown[], place: Place): Found[] {
  const objects = documents.flatMap((document) =>
    Array.isArray(document) ? [document] : objectsOf([document]),
  );
  return objects.flatMap((object) => {
    if (place.embedding > 0 || !isMapping(object)) return search(object, place);
    const name = isMapping(object.metadata) ? object.metadata.name : undefined;
    return search(object, { ...place, owner: { kind: object.kind, name } });
  });
}

function formOf(value: KubeletSettings, { path }: Place): Found['form'] | undefined {
  // The output of `jq .kubeletconfig` has no kind. A file always has one, and rarely sets enableServer.
  if (path === 'kubeletconfig' || (value.kind === undefined && value.enableServer !== undefined))
    return 'active';
  if (value.kind === 'KubeletConfiguration') return 'file';
  return hasEvictionField(value) ? 'fragment' : undefined;
}

function search(value: unknown, place: Place): Found[] {
  if (typeof value === 'string') {
    const isWorthReading = place.embedding < deepestEmbedding && MENTION.test(value);
    return isWorthReading ? searchText(value, { ...place, embedding: place.embedding + 1 }) : [];
  }
  if (Array.isArray(value)) return searchEntries(argumentEntries(value), place);
  if (!isMapping(value)) return [];
  const form = formOf(value, place);
  if (form === undefined) return searchEntries(Object.entries(value), place);
  const asFlags = form === 'fragment' ? settingsOfFlags(flagsInFields(value)) : {};
  return [foundAt(place, form, { ...value, ...asFlags })];
}

type Entry = readonly [key: string, value: unknown];

function flagName(key: unknown): string | undefined {
  const name = typeof key === 'string' ? key.replace(/^--/, '') : '';
  return fieldOfFlag(name) === undefined ? undefined : name;
}

/** A list may hold a flag as two items, or as kubeadm's `{name, value}`. */
function argumentEntries(items: readonly unknown[]): Entry[] {
  return items.map((item, i) => {
    const [key, value] = isMapping(item) ? [item.name, item.value] : [item, items[i + 1]];
    const name = flagName(key);
    return name === undefined ? [`[${i}]`, item] : [name, value];
  });
}

/** The flags in one list or mapping belong to one kubelet. */
function searchEntries(entries: readonly Entry[], place: Place): Found[] {
  const flags: Flag[] = [];
  const fields: Record<string, unknown> = {};
  const deeper: Found[] = [];
  for (const [key, value] of entries) {
    // This annotation repeats an earlier state of the object.
    if (key.endsWith('/last-applied-configuration')) continue;
    const name = flagName(key);
    const isLine = typeof value === 'string' && !/\n.|^\s*\{/.test(value);
    if (name !== undefined && isMapping(value)) fields[fieldOfFlag(name) ?? name] = value;
    else if (name !== undefined) flags.push([name, flagText(value)]);
    else if (isLine) flags.push(...findFlags(value));
    else {
      const separator = place.path === '' || key.startsWith('[') ? '' : '.';
      deeper.push(...search(value, { ...place, path: place.path + separator + key }));
    }
  }
  const own = hasEvictionField(fields) ? [foundAt(place, 'fragment', fields)] : [];
  return [...own, ...foundFlags(place, flags), ...deeper];
}

/** OpenShift 3 has a list of values for each flag. */
function flagText(value: unknown): string {
  return [value ?? '']
    .flat()
    .map((part) => (typeof part === 'string' ? part : JSON.stringify(part)))
    .join(',');
}

/** Flags override the configuration next to them, if it is clear which one that is. */
function withFlagsApplied(found: readonly Found[]): Found[] {
  const configurations = found.filter(({ form }) => form !== 'flags');
  const overridden = new Set<Found>();
  const applied = found.map((one) => {
    if (one.form !== 'flags') return one;
    const [base, another] = configurations.filter(({ owner }) => owner.name === one.owner.name);
    if (base === undefined || another !== undefined) return one;
    overridden.add(base);
    return {
      ...one,
      place: `${base.place}, overridden by ${one.place}`,
      settings: { ...base.settings, ...one.settings },
    };
  });
  return applied.filter((one) => !overridden.has(one));
}
