import { z } from 'zod';
import { readAmount } from '../foundation/amount.ts';
import { describeError, UsageError } from '../foundation/errors.ts';
import { parseDurationMs } from '../foundation/time.ts';
import { DEFAULT_EVICTION_HARD, readThreshold, type ThresholdValue } from '../kubelet/threshold.ts';

/** Schemas that parse the text of settings. Messages say what is expected, with an example. */

export const optionalText = z.string().transform((value) => (value === '' ? undefined : value));

export const flag = z.enum(['true', 'false'], 'must be true or false').transform((value) => value === 'true');

/** Parses a duration into milliseconds. The bounds are text, so that messages can show them. */
export function duration(bounds: { min: string; max: string }) {
  const minMs = parseDurationMs(bounds.min) ?? 0;
  const maxMs = parseDurationMs(bounds.max) ?? Number.POSITIVE_INFINITY;
  return z.string().transform((value, context) => {
    const ms = parseDurationMs(value);
    if (ms !== undefined && ms >= minMs && ms <= maxMs) return ms;
    context.addIssue(`must be a duration from ${bounds.min} to ${bounds.max}, such as 30s, 5m or 7d`);
    return z.NEVER;
  });
}

export function wholeNumber(bounds: { min: number; max: number }) {
  return z.string().transform((value, context) => {
    const number = Number(value);
    if (/^\d+$/.test(value) && number >= bounds.min && number <= bounds.max) return number;
    context.addIssue(`must be a whole number from ${bounds.min} to ${bounds.max}`);
    return z.NEVER;
  });
}

/** A number of queries, or `auto`. */
export const concurrency = z.string().transform((value, context): number | 'auto' => {
  if (value === 'auto') return value;
  if (/^\d+$/.test(value) && Number(value) >= 1 && Number(value) <= 32) return Number(value);
  context.addIssue('must be a whole number from 1 to 32, or auto');
  return z.NEVER;
});

/** Parses a quantity such as `512Mi` into bytes. Returns NaN if the text is not a quantity. */
export function bytesOf(text: string): number {
  try {
    return readAmount(text);
  } catch (error) {
    if (error instanceof UsageError) return Number.NaN;
    throw error;
  }
}

/** Whole MiB, or `auto`. */
export const heapLimit = z.string().transform((value, context): number | 'auto' => {
  if (value === 'auto') return value;
  const mebibytes = Math.floor(bytesOf(value) / 2 ** 20);
  if (mebibytes >= 16 && mebibytes <= 2 ** 16) return mebibytes;
  context.addIssue('must be an amount of memory from 16Mi to 64Gi, such as 2Gi, or auto');
  return z.NEVER;
});

/** `15%` or `0.15`, as a fraction. */
export const share = z.string().transform((value, context) => {
  const match = /^(\d+(?:\.\d+)?)(%?)$/.exec(value);
  const fraction = match === null ? Number.NaN : Number(match[1]) / (match[2] === '%' ? 100 : 1);
  if (fraction >= 0 && fraction <= 10) return fraction;
  context.addIssue('must be a share such as 15% or 0.15');
  return z.NEVER;
});

/** A share, or `auto`. */
export const margin = z.string().transform((value, context): number | 'auto' => {
  const parsed = value === 'auto' ? value : share.safeParse(value).data;
  if (parsed !== undefined) return parsed;
  context.addIssue('must be a share such as 15% or 0.15, or auto');
  return z.NEVER;
});

/**
 * Rejects a URL with credentials, because they would appear in process lists, logs and errors.
 * @param secretFlags the flags that the error message recommends for the credentials.
 */
function urlWithoutPassword(example: string, secretFlags: string): z.ZodString {
  return z.string().superRefine((value, context) => {
    const url = URL.canParse(value) ? new URL(value) : undefined;
    if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
      context.addIssue(`must be an http or https URL, such as ${example}`);
    } else if (url.username !== '' || url.password !== '') {
      context.addIssue(`must not contain a user or password: use ${secretFlags}`);
    }
  });
}

export const httpUrl = urlWithoutPassword(
  'http://prometheus.monitoring:9090',
  '--prometheus.username and --prometheus.password-file',
);

export const externalUrls = z.array(urlWithoutPassword('https://evictrank.example.com', '--web.config.file'));

export function optionalUrl(example: string, secretFlags: string): z.ZodType<string | undefined, string> {
  return optionalText.pipe(urlWithoutPassword(example, secretFlags).optional());
}

/** Host and port to listen on: `127.0.0.1:9896`, `:9896` (all addresses), `[::1]:9896`. */
export const listenAddress = z.string().transform((value, context) => {
  const match = /^(?:\[([0-9a-fA-F:]+)\]|([^:[\]\s]*)):(\d{1,5})$/.exec(value);
  const port = Number(match?.[3]);
  if (match !== null && port <= 65_535) {
    return { host: match[1] ?? (match[2] || undefined), port };
  }
  context.addIssue('must be host:port, such as 127.0.0.1:9896, or :9896 for all addresses');
  return z.NEVER;
});

/** Label names of Prometheus 2. The UTF-8 names of Prometheus 3 need quoting, which older versions reject. */
const labelNamePattern = /^[a-zA-Z_][a-zA-Z0-9_]*$/;
export const labelName = z
  .string()
  .regex(labelNamePattern, 'must be a label name: letters, digits and _, not starting with a digit');
export const optionalLabelName = z
  .union([z.literal(''), labelName], 'must be a label name, or empty for none')
  .transform((value) => (value === '' ? undefined : value));

const matcherPattern = /[a-zA-Z_][a-zA-Z0-9_]*\s*(?:=|!=|=~|!~)\s*"(?:[^"\\\n]|\\.)*"/.source;
const matchersPattern = new RegExp(`^\\s*${matcherPattern}(?:\\s*,\\s*${matcherPattern})*\\s*,?\\s*$`);

/** PromQL matchers without braces, such as `cluster="prod",env!="dev"`; undefined = none. */
export const labelMatchers = z
  .string()
  .refine(
    (value) => value === '' || matchersPattern.test(value),
    'must be label matchers such as cluster="prod",env!="dev", without braces',
  )
  .transform((value) => value.trim().replace(/\s*,$/, '') || undefined);

/** PriorityClasses as `name=value,name=value`. Values are int32, as in Kubernetes. */
export const priorityClasses = z.array(z.string()).transform((entries, context) => {
  const values = new Map<string, number>();
  for (const entry of entries.flatMap((list) => list.split(',')).filter((part) => part !== '')) {
    const match = /^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)=(-?\d{1,10})$/.exec(entry.trim());
    const value = Number(match?.[3]);
    if (match?.[1] === undefined || value > 2_147_483_647 || value < -2_147_483_648) {
      context.addIssue(`"${entry}" must be name=value with a 32-bit whole number, such as high=1000`);
    } else {
      values.set(match[1], value);
    }
  }
  return values as ReadonlyMap<string, number>;
});

/** Characters that HTTP allows (RFC 9110, section 5.5). */
const headerValue = /^[\t\x20-\x7e\x80-\xff]*$/;

/** `Name: value` headers; the value may contain colons. */
export const headers = z.array(z.string()).transform((entries, context) => {
  const pairs: Record<string, string> = {};
  for (const entry of entries) {
    const colon = entry.indexOf(':');
    const name = entry.slice(0, colon).trim();
    const value = entry.slice(colon + 1).trim();
    // The value may be a secret, so messages don't repeat it.
    if (colon < 1 || !/^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/.test(name) || !headerValue.test(value)) {
      context.addIssue('each header must be written "Name: value" with characters that HTTP allows');
    } else {
      pairs[name] = value;
    }
  }
  return Object.freeze(pairs);
});

/** The threshold that applies to a node unless one of the `exceptions` matches its name. */
export type MemoryThreshold = ThresholdValue & {
  readonly exceptions?: readonly NodeThreshold[];
  /** True: no threshold is set, so the kubelet's default is assumed. */
  readonly isAssumed?: boolean;
};

interface NodeThreshold {
  /** Matches the full node name. */
  readonly nodes: RegExp;
  readonly value: ThresholdValue;
}

/**
 * `100Mi` for all nodes, `big-.*=500Mi` for nodes with matching names. Labels can't be used: kube-state-metrics doesn't
 * export node labels by default.
 */
export const memoryThreshold = z.array(z.string()).transform((entries, context): MemoryThreshold => {
  let given: ThresholdValue | undefined;
  const exceptions: NodeThreshold[] = [];
  for (const entry of entries) {
    const at = entry.lastIndexOf('=');
    try {
      const value = readThreshold(entry.slice(at + 1));
      if (at < 0) given = value;
      else exceptions.push({ nodes: new RegExp(`^(?:${entry.slice(0, at)})$`, 'u'), value });
    } catch (error) {
      context.addIssue(describeError(error));
    }
  }
  const assumed = { ...readThreshold(DEFAULT_EVICTION_HARD['memory.available']), isAssumed: true };
  return { ...(given ?? assumed), exceptions };
});

export const optionalHeaderValue = z
  .string()
  .regex(headerValue, 'must have only characters that HTTP allows in a header')
  .pipe(optionalText);

/** Names, repeated or separated by commas. */
export const nameList = z.array(z.string()).transform((entries): readonly string[] =>
  entries
    .flatMap((list) => list.split(','))
    .map((name) => name.trim())
    .filter((name) => name !== ''),
);
