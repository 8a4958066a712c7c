import type { HourRange } from '../../../base/foundation/time.ts';
import type { PrometheusClient, Sample } from '../../../base/prometheus/client.ts';
import { allowingDownsampled } from '../../../base/prometheus/downsampling.ts';
import { isTimeout, isTooLarge, isTooLong } from '../../../base/prometheus/failures.ts';
import { labelMatcher, quoteRegex } from '../../../base/prometheus/promql.ts';
import type { QueryScope } from './scope.ts';

/** Where queries go, and what they cover. */
export interface Backend {
  readonly client: PrometheusClient;
  readonly scope: QueryScope;
}

export interface Question extends Backend {
  readonly timeMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** @throws PrometheusError */
export async function askSamples(
  id: string,
  query: string,
  { client, timeMs, signal }: Question,
): Promise<readonly Sample[]> {
  return (await client.instant({ id, query, timeMs, signal })).rows;
}

/**
 * Like `askSamples`, but allows downsampled data. Only for maxima over a range where a few extra minutes don't matter.
 * @throws PrometheusError
 */
export function askDownsampled(id: string, query: string, question: Question): Promise<readonly Sample[]> {
  return askSamples(id, query, { ...question, client: allowingDownsampled(question.client) });
}

/** Like `askDownsampled`, for a list of what existed in a range. A store that limits ranges is asked in parts. @throws PrometheusError */
export async function askList(
  id: string,
  query: string,
  { client, timeMs, signal }: Question,
): Promise<readonly Sample[]> {
  return (await client.instant({ id, query, timeMs, signal, allowsDownsampled: true, isList: true })).rows;
}

/** Character sets that split generated name suffixes in half. Combined, they split them into quarters. */
const halves = ['[02468b-l]', '[014589b-fm-r]'] as const;
/** Six splits give 64 parts, chosen by the last three characters of a name. */
const maxSplits = 6;

const patternOf = (split: number): string => `.*${halves[split % 2]}.{${split >> 1}}`;

/**
 * Splits all names into at least `count` parts, but at most 64. Each part is a function that returns its matchers for a label.
 */
export function partsOfAll(count: number): ((label: string) => string[])[] {
  const splits = Math.min(maxSplits, Math.ceil(Math.log2(Math.max(1, count))));
  return Array.from(
    { length: 2 ** splits },
    (_, part) => (label) =>
      Array.from({ length: splits }, (_, split) =>
        labelMatcher(label, (part >> split) & 1 ? '!~' : '=~', patternOf(split)),
      ),
  );
}

/** Fewer names don't help if the store refuses the length of the period. */
const hasTooManySeries = (error: unknown): boolean => isTooLarge(error) && !isTooLong(error);

/** The state that related queries share: how many timeouts may still lead to a split, and how small the parts must be. */
export interface Splits {
  timeoutsLeft: number;
  /** Later parts are split this often from the start, so that each size times out only once. */
  least: number;
}

/** A query of history may be slow because it is large. After three timeouts, the backend itself is taken to be slow. */
export const historySplits = (): Splits => ({ timeoutsLeft: 3, least: 0 });

/**
 * Queries all objects at once. If that is too much for the backend, splits them into halves by one character of the name.
 * @param label the label that holds the name.
 * @param splits omitted = a timeout fails at once, as a query of the present must.
 * @throws PrometheusError
 */
export function askInParts<Row>(
  label: string,
  ask: (matchers: readonly string[]) => Promise<readonly Row[]>,
  splits: Splits = { timeoutsLeft: 0, least: 0 },
): Promise<readonly Row[]> {
  async function askPart(matchers: readonly string[]): Promise<readonly Row[]> {
    try {
      if (matchers.length >= splits.least) return await ask(matchers);
    } catch (error) {
      const isSlow = isTimeout(error) && splits.timeoutsLeft-- > 0;
      if (!(isSlow || hasTooManySeries(error)) || matchers.length === maxSplits) throw error;
      if (isSlow) splits.least = matchers.length + 1;
    }
    const half = (operator: '=~' | '!~'): Promise<readonly Row[]> =>
      askPart([...matchers, labelMatcher(label, operator, patternOf(matchers.length))]);
    return [...(await half('=~')), ...(await half('!~'))];
  }
  return askPart([]);
}

/** `askInParts` for a single query of history. @throws PrometheusError */
export function askHistoryInParts<Row>(
  label: string,
  ask: (matchers: readonly string[]) => Promise<readonly Row[]>,
): Promise<readonly Row[]> {
  return askInParts(label, ask, historySplits());
}

/**
 * Asks an instant query about a period of hours or slots, and about its halves if the store refuses that length. Returns the answers,
 * oldest first.
 * @throws PrometheusError
 */
export async function askInPeriods<Answer>(
  { first, last }: HourRange,
  ask: (period: HourRange) => Promise<Answer>,
): Promise<Answer[]> {
  try {
    return [await ask({ first, last })];
  } catch (error) {
    if (!isTooLong(error) || first === last) throw error;
    const middle = Math.floor((first + last) / 2);
    const older = await askInPeriods({ first, last: middle }, ask);
    return older.concat(await askInPeriods({ first: middle + 1, last }, ask));
  }
}

/** Most queries repeat the names up to four times, and VictoriaMetrics rejects queries over 16 KiB. */
const usualNamesBytes = 3_500;
const maxNames = 100;
/** For more objects than this, one query about all of them is faster than queries by name. */
export const maxObjectsByName = 1_000;

/** Splits names into chunks that each fit into one query. */
export function chunksOf(names: readonly string[], mostBytes = usualNamesBytes): string[][] {
  const chunks: string[][] = [];
  let bytes = mostBytes;
  for (const name of names) {
    const nameBytes = Buffer.byteLength(quoteRegex(name)) + 1;
    bytes += nameBytes;
    const last = chunks.at(-1);
    if (last === undefined || bytes > mostBytes || last.length === maxNames) {
      chunks.push([name]);
      bytes = nameBytes;
    } else last.push(name);
  }
  return chunks;
}

/** For a query that repeats the names up to twelve times. */
export const fewNamesBytes = 1_000;

/** The byte budget for the list of names in a query, given how often the query repeats that list. */
export function namesBytesFor(queryOf: (matcher: string) => string): number {
  const repeats = queryOf('\0').split('\0').length - 1;
  return Math.min(usualNamesBytes, (12 * fewNamesBytes) / repeats);
}

/**
 * Queries the names in chunks, and halves a chunk if it is too large for the backend.
 * @throws PrometheusError
 */
export async function askByName<Row>(
  names: readonly string[],
  ask: (names: readonly string[]) => Promise<readonly Row[]>,
  mostBytes?: number,
): Promise<readonly Row[]> {
  const askHalves = async (some: readonly string[]): Promise<readonly Row[]> => {
    try {
      return await ask(some);
    } catch (error) {
      if (!hasTooManySeries(error) || some.length < 2) throw error;
      const middle = Math.ceil(some.length / 2);
      return [...(await askHalves(some.slice(0, middle))), ...(await askHalves(some.slice(middle)))];
    }
  };
  return (await Promise.all(chunksOf(names, mostBytes).map(askHalves))).flat();
}
