import type { ComponentChildren } from 'preact';
import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { bytesText } from './amount.tsx';

/** The start and end of a bar. Infinity means the top of the chart. */
type Reach = readonly [fromBytes: number, toBytes: number];

/** Amounts over time, one bar per step, compared with a line. */
export function BarChart({
  layers,
  line,
  limitBytes,
  advisedBytes,
  advisedName = 'advised',
  earlierBytes,
  curve = [],
  isSolid,
  marks,
  killedSteps = [],
  words,
  scaleText = bytesText,
  children,
}: {
  /** Maps each tone, which names a color, to its bars, one per step. */
  readonly layers: Readonly<Record<string, readonly Reach[]>>;
  /** A horizontal line. */
  readonly line: { readonly bytes: number; readonly text: string } | undefined;
  /** A second line, at which the kernel kills. */
  readonly limitBytes?: number | undefined;
  /** A third line shows the advised request. */
  readonly advisedBytes?: number | undefined;
  readonly advisedName?: string | undefined;
  /** A fourth line shows a peak from before the first step. */
  readonly earlierBytes?: number | undefined;
  /** A line with an amount for each step. It has a gap at an unknown amount. */
  readonly curve?: readonly (number | null | undefined)[];
  /** Draws the bars without gaps between them. */
  readonly isSolid?: true;
  readonly marks: readonly (string | undefined)[];
  readonly killedSteps?: readonly number[];
  readonly words: string;
  /** Formats the amounts on the scale, if they are not bytes. */
  readonly scaleText?: (amount: number) => string;
  readonly children: ComponentChildren;
}) {
  const lines = [
    { style: 'main', bytes: line?.bytes, name: line?.text, format: scaleText },
    { style: 'limit', bytes: limitBytes, name: 'limit', format: scaleText },
    { style: 'advised', bytes: advisedBytes, name: advisedName, format: formatMebibytes },
    { style: 'earlier', bytes: earlierBytes, name: 'earlier peak', format: formatMebibytes },
  ].flatMap(({ style, bytes, name, format }) =>
    bytes === undefined ? [] : { style, bytes, text: `${name} ${format(bytes)}` },
  );
  const amounts = Object.values(layers).flatMap((reaches) => reaches.map(([, to]) => to));
  const topBytes = roundTop(
    Math.max(
      ...lines.map(({ bytes }) => bytes),
      ...curve.map((bytes) => bytes ?? 0),
      ...amounts.filter(Number.isFinite),
    ),
  );
  const y = (bytes: number) => Math.round(1000 * (1 - Math.min(1, bytes / topBytes))) / 10;
  return (
    <figure class="chart">
      {/* The lines are named above the chart, where their labels cover no bar. */}
      {lines.length > 0 && (
        <ul class="legend">
          {lines.map(({ style, text }) => (
            <li key={style}>
              <span class={`chart__line chart__line--${style}`} />
              {text}
            </li>
          ))}
        </ul>
      )}
      <div class="chart__scale" aria-hidden="true">
        <span>{scaleText(topBytes)}</span>
        <span>{scaleText(topBytes / 2)}</span>
        <span>0</span>
      </div>
      <div class="chart__area">
        <svg viewBox={`0 0 ${marks.length} 100`} preserveAspectRatio="none" role="img" aria-label={words}>
          {Object.entries(layers).map(([name, reaches]) => (
            <path
              key={name}
              class={`tone-${name}`}
              d={reaches
                .map(([from, to], step) =>
                  to > from ? `M${step} ${y(from)}V${y(to)}h${isSolid ? 1 : '.9'}V${y(from)}z` : '',
                )
                .join('')}
            />
          ))}
          {curve.length > 0 && (
            <path
              class="chart__curve"
              d={curve
                .map((bytes, step) =>
                  bytes == null ? '' : `${curve[step - 1] == null ? 'M' : 'L'}${step} ${y(bytes)}h1`,
                )
                .join('')}
            />
          )}
        </svg>
        {lines.map(({ style, bytes }) => (
          <span key={style} class={`chart__line chart__line--${style}`} style={{ top: `${y(bytes)}%` }} />
        ))}
        {killedSteps.map((step) => (
          <span
            key={step}
            class="mark mark--killed chart__kill"
            style={{ left: `${(100 * (step + 0.5)) / marks.length}%` }}
          />
        ))}
        {marks.map(
          (mark, step) =>
            mark !== undefined && (
              <span
                key={mark}
                class="chart__mark"
                style={{ left: `${(100 * step) / marks.length}%` }}
                aria-hidden="true"
              >
                {/* A label at the end would not fit, so only its tick is drawn. */}
                {step < (1 - 0.034 * mark.length) * marks.length ? mark : '\u200b'}
              </span>
            ),
        )}
      </div>
      <figcaption>{children}</figcaption>
    </figure>
  );
}

/** Labels each quarter of an hour, in a chart with a bar for each minute. */
export function quarterMark({ at }: { readonly at: string }): string | undefined {
  return /:(00|15|30|45):00\.000/.test(at) ? at.slice(11, 16) : undefined;
}

/** A round number slightly above the highest bar whose half is round, too. */
function roundTop(bytes: number): number {
  const wanted = bytes * 1.08;
  let unit = 2 * mebibyte;
  while (wanted / unit > 10) unit *= 2;
  return Math.max(1, Math.ceil(wanted / unit)) * unit;
}
