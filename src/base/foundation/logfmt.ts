import { printableJson } from './text.ts';

/**
 * One line of `key=value` pairs, as Go's `log/slog` text handler and go-logfmt write and Loki reads them. Values with
 * white space, quotes, `=` or control characters are quoted as in JSON, so that a line stays a line whatever is logged.
 */
export function formatLogfmt(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .map(([key, value]) => `${key.replace(/[^\w.-]/g, '_')}=${formatValue(value)}`)
    .join(' ');
}

function formatValue(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
  return text === '' || /[\s"=\\\p{Cc}\p{Cf}]/u.test(text) ? printableJson(JSON.stringify(text)) : text;
}
