interface RetryAfterBounds {
  /** The time that a date in the header is compared with. */
  readonly nowMs: number;
  readonly longestMs: number;
}

/** All three date formats of HTTP start with the weekday. `Date.parse` alone also accepts text such as "-1". */
const weekday = /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/;

/**
 * How long a `Retry-After` header says to wait, from 0 to `longestMs`. It has seconds or a date (RFC 9110, section
 * 10.2.3). Undefined if it is missing or invalid.
 */
export function retryAfterMs(header: unknown, { nowMs, longestMs }: RetryAfterBounds): number | undefined {
  if (typeof header !== 'string') return undefined;
  const text = header.trim();
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : httpDateMs(text) - nowMs;
  return Number.isNaN(ms) ? undefined : Math.min(Math.max(ms, 0), longestMs);
}

function httpDateMs(text: string): number {
  if (!weekday.test(text)) return Number.NaN;
  // The asctime format has no zone, and would be read as local time.
  return Date.parse(text.endsWith('GMT') ? text : `${text} GMT`);
}
