/** Draws amounts as bars, and values over time as a line. Each part of a bar has its own character, so no color is needed. */

export const fills = { solid: '█', shaded: '▒', empty: '·' } as const;

export const chartWidth = 28;

/** @param parts the segments from left to right. Each one above 0 gets at least one character. */
export function bar(parts: readonly (readonly [amount: number, fill: string])[], whole: number): string {
  let [text, sum] = ['', 0];
  for (const [amount, fill] of parts) {
    if (amount <= 0) continue;
    sum += amount;
    text = text.padEnd(Math.max(text.length + 1, Math.round((chartWidth * sum) / whole)), fill);
  }
  return text.slice(-chartWidth).padEnd(chartWidth, fills.empty);
}

/** The levels omit the full block, so that a flat line does not look like a bar. */
const levels = '▁▂▃▄▅▆▇';

/**
 * The highest value of each stretch of time. A gap in the data is a dot.
 * @param values oldest first; NaN = no data.
 */
export function sparkline(
  values: readonly number[],
  { bottom = 0, leastTop = 0, mostWidth = chartWidth } = {},
): string {
  const width = Math.min(mostWidth, values.length);
  const top = Math.max(leastTop, ...values.filter(Number.isFinite));
  return Array.from({ length: width }, (_, i) => {
    const [start, end] = [i, i + 1].map((at) => Math.floor((at * values.length) / width));
    const known = values.slice(start, end).filter(Number.isFinite);
    if (known.length === 0) return fills.empty;
    const share = top > bottom ? (Math.max(...known) - bottom) / (top - bottom) : 0;
    return levels[Math.round(share * (levels.length - 1))];
  }).join('');
}
