/** The evictions and OOM kills of a week, on one line for each workload. */

import { sortBy } from '../../../base/foundation/sort.ts';
import { dayMs } from '../../../base/foundation/time.ts';
import { capitalized, count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { viewAddress } from '../address.ts';
import { Fold, Sentences } from './layout.tsx';
import { type End, type Week, weekDays } from './week.ts';

const weekMs = weekDays * dayMs;
/** The week is divided into this many slots. The evictions in one slot share a mark, and so do the kills. */
const slots = 84;
const maxLanes = 4;

interface Mark extends End {
  readonly kind: 'evicted' | 'killed';
}

const sumOf = (ends: readonly End[]): number => ends.reduce((sum, end) => sum + end.count, 0);

/** Divides the week into `parts` equal parts, and returns the index of the part with this end, or NaN if its time is unknown. */
function partOf({ atMs }: End, nowMs: number, parts: number): number {
  return Math.max(0, Math.min(parts - 1, Math.floor(parts * (1 - (nowMs - atMs) / weekMs))));
}

export function Timeline({ week, cluster }: { readonly week: Week; readonly cluster: string | null }) {
  const { nowMs, period, evictions, kills, caveats } = week;
  const lanes = lanesOf([
    ...(evictions.data ?? []).map((end): Mark => ({ ...end, kind: 'evicted' })),
    ...(kills.data ?? []).map((end): Mark => ({ ...end, kind: 'killed' })),
  ]);
  const partial = sentences(evictions.isPartial && 'evictions', kills.isPartial && 'OOM kills');
  return (
    <section class="card" aria-label="Evictions and OOM kills">
      <h2>
        <a href={viewAddress('evictions', { cluster })}>
          <span class="mark mark--evicted" /> Evicted <span class="mark mark--killed" /> OOM-killed
        </a>
      </h2>
      {lanes.length > 0 && (
        <div class="timeline">
          {lanes.map(([name, marks]) => (
            <Lane key={name} name={name} marks={marks} nowMs={nowMs} />
          ))}
          <p class="timeline__days" aria-hidden="true">
            <span>−{weekDays}d</span> <span>now</span>
          </p>
        </div>
      )}
      {evictions.data?.length === 0 && kills.data?.length === 0 && partial.length < 2 && (
        <p>
          {kills.isPartial ? 'No evictions' : evictions.isPartial ? 'No OOM kills' : 'None'} found in the last{' '}
          {period}.
        </p>
      )}
      {partial.length > 0 && (
        <p>{capitalized(enumerate(partial))} can be missed, because their series are not collected.</p>
      )}
      {caveats.length > 0 && (
        <Fold title="Caveats" isFolded>
          <Sentences sentences={caveats} />
        </Fold>
      )}
    </section>
  );
}

type NamedMarks = readonly [name: string, marks: readonly Mark[]];

/** The workload with the most evictions and kills comes first. If there are too many lanes, the last one combines the rest. */
function lanesOf(marks: readonly Mark[]): readonly NamedMarks[] {
  const lanes = sortBy([...Map.groupBy(marks, ({ name }) => name)], ([, laneMarks]) => sumOf(laneMarks), {
    isDescending: true,
  });
  if (lanes.length <= maxLanes) return lanes;
  const rest = lanes.slice(maxLanes - 1);
  return [
    ...lanes.slice(0, maxLanes - 1),
    [`${rest.length} others`, rest.flatMap(([, laneMarks]) => laneMarks)],
  ];
}

interface LaneProps {
  readonly name: string;
  readonly marks: readonly Mark[];
  readonly nowMs: number;
}

function Lane({ name, marks, nowMs }: LaneProps) {
  const total = (kind: Mark['kind']): number => sumOf(marks.filter((mark) => mark.kind === kind));
  const [evicted, killed] = [total('evicted'), total('killed')];
  const words = sentences(
    evicted > 0 && count(evicted, 'eviction'),
    killed > 0 && count(killed, 'OOM kill'),
  ).join(', ');
  const dated = marks.filter(({ atMs }) => !Number.isNaN(atMs));
  const shown = new Map(dated.map((mark) => [`${mark.kind} ${partOf(mark, nowMs, slots)}`, mark]));
  return (
    <>
      <span class="timeline__name">{name}</span>
      <span class="timeline__lane" role="img" aria-label={words} title={words}>
        {[...shown].map(([key, mark]) => (
          <span
            key={key}
            class={`mark mark--${mark.kind}`}
            style={{ left: `${(100 * (partOf(mark, nowMs, slots) + 0.5)) / slots}%` }}
          />
        ))}
      </span>
    </>
  );
}

interface DayBarsProps {
  readonly ends: readonly End[];
  readonly week: Week;
  readonly tone: string;
}

export function DayBars({ ends, week, tone }: DayBarsProps) {
  const days = Array.from({ length: weekDays }, (_, day) =>
    sumOf(ends.filter((end) => partOf(end, week.nowMs, weekDays) === day)),
  ).slice(-week.days);
  const most = Math.max(1, ...days);
  return (
    <div class={`day-bars tone-${tone}`} role="img" aria-label={`By day, oldest first: ${days.join(', ')}`}>
      {days.map((sum, day) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the index is the day
        <span key={day} style={{ height: `${(100 * sum) / most}%` }} />
      ))}
    </div>
  );
}
