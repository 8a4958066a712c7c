/** The top of the HTML report: three figures, the changes to make first, and a bar for each team. */

import { formatMebibytes } from '../foundation/byte-text.ts';
import { entryOf } from '../review/plan.ts';
import { nameOf, type WorkloadReview } from '../review/review.ts';
import { TotalFigures } from '../web/parts/figure.tsx';
import { changeText, firstChanges, firstChangesTitle, noChangeText } from './first-changes.ts';
import { type GroupTotals, groupTable } from './group-totals.ts';
import type { Report } from './report.ts';
import { plannedTotals, shownTotals } from './scope.ts';
import { totalText } from './text.ts';

const mostBars = 12;

export function FirstScreen({ report }: { readonly report: Report }) {
  const { workloads, matching = workloads } = report;
  const changes = firstChanges(report);
  const groups = groupTable(report, mostBars);
  return (
    <>
      <TotalFigures totals={shownTotals(report)} isPlan={plannedTotals(report) !== undefined} />
      <div class="first-screen">
        <section class="card">
          <h2>{firstChangesTitle}</h2>
          {changes.length === 0 && <p>{noChangeText}</p>}
          <ol class="changes">
            {changes.map((change) => (
              <li key={change.subject}>
                <strong>{change.subject}</strong>{' '}
                <RequestChange
                  report={report}
                  workload={matching.find((one) => nameOf(one) === change.subject)}
                />
                <p class="minor">{changeText(change, report)}</p>
              </li>
            ))}
          </ol>
        </section>
        {groups !== undefined && <GroupBars title={groups.title} rows={groups.rows} />}
      </div>
    </>
  );
}

/** Nothing unless the plan patches the request. */
function RequestChange({
  workload,
  report,
}: {
  readonly workload: WorkloadReview | undefined;
  readonly report: Report;
}) {
  const to =
    report.source === 'snapshot'
      ? workload?.recommendation.requestBytes
      : workload && entryOf(workload, report)?.requestBytes;
  const from = workload?.requestBytes;
  if (from === undefined || to === undefined || from === to) return null;
  return (
    <span class="amount">
      <span class="minor">request</span> {from === 0 ? 'none' : formatMebibytes(from)} →{' '}
      <strong>{formatMebibytes(to)}</strong>
    </span>
  );
}

const parts = [
  { name: 'stays', style: 'fill-within' },
  { name: 'can be freed', style: 'fill-rest' },
  { name: 'to add', style: 'fill-over' },
] as const;

/** In the order of `parts`. An unknown amount has no length. */
function partBytes({ requestedBytes, freedBytes, addedBytes }: GroupTotals): readonly number[] {
  return [Math.max(0, (requestedBytes ?? 0) - (freedBytes ?? 0)), freedBytes ?? 0, addedBytes ?? 0];
}

function GroupBars({ title, rows }: { readonly title: string; readonly rows: readonly GroupTotals[] }) {
  const longest = Math.max(1, ...rows.map((row) => partBytes(row).reduce((sum, bytes) => sum + bytes)));
  return (
    <section class="card">
      <h2>{title}</h2>
      <dl class="group-bars">
        {rows.map((row) => (
          <div key={row.name}>
            <dt>{row.name ?? '(no label)'}</dt>
            <dd class="group-bars__bar" aria-hidden="true">
              {partBytes(row).map((bytes, i) => (
                <span
                  key={parts[i]?.name}
                  class={parts[i]?.style}
                  style={{ width: `${(100 * bytes) / longest}%` }}
                />
              ))}
            </dd>
            <dd class="amount">
              {row.unknownRequests > 0 && row.requestedBytes !== null && '≥ '}
              {totalText(row.requestedBytes ?? undefined)}
            </dd>
          </div>
        ))}
      </dl>
      <ul class="legend">
        {parts.map(({ name, style }) => (
          <li key={name}>
            <span class={`dot ${style}`} aria-hidden="true" />
            {name}
          </li>
        ))}
      </ul>
      <p class="minor">
        Less can be freed than is unused, because each request keeps a margin above its peak.
      </p>
    </section>
  );
}
