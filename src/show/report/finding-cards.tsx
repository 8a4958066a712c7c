/** The findings of the HTML report. Those to change first have a chart. */
import type { ComponentChildren, JSX } from 'preact';
import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { killsBeganText } from '../../explain/advice/words/kill-wording.ts';
import { dailyPeaksOf } from '../../explain/sizing/day-row.ts';
import { skippedPeakText } from '../../explain/sizing/look-back-text.ts';
import { type NodeReview, nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { MemoryLegend, UsageBar } from '../web/parts/bars.tsx';
import { DayChart } from '../web/parts/day-chart.tsx';
import { PeakChart } from '../web/parts/peak-chart.tsx';
import { advisedRequestOf, drawnCutOf } from './cuts.ts';
import {
  type FindingList,
  firstChangesTitle,
  noChangeText,
  otherFindingsTitle,
  type Statement,
} from './finding-list.ts';
import type { Report } from './report.ts';

export function FirstFindings({
  first,
  report,
  evaluatedAtMs,
}: Pick<FindingList, 'first'> & { readonly report: Report; readonly evaluatedAtMs: number }): JSX.Element {
  return (
    <>
      <h2>{firstChangesTitle}</h2>
      {first.length === 0 && <p>{noChangeText}</p>}
      <div class="cards">
        {first.map(({ name, node, workload, statements }) => (
          <article key={name} class="card">
            <h3>{name}</h3>
            {workload?.rolloutKills && <p>{killsBeganText(workload)}</p>}
            {workload && <RequestChange workload={workload} report={report} />}
            <Statements statements={statements} />
            {node && <NodeBar node={node} />}
            {workload && <WorkloadChart workload={workload} report={report} evaluatedAtMs={evaluatedAtMs} />}
          </article>
        ))}
      </div>
    </>
  );
}

/** The lower requests that have no card among the first findings. */
export function OtherCuts({
  first,
  report,
  evaluatedAtMs,
}: Pick<FindingList, 'first'> & {
  readonly report: Report;
  readonly evaluatedAtMs: number;
}): ComponentChildren {
  const cuts = report.workloads.filter(
    (one) => drawnCutOf(one, report) !== undefined && !first.some(({ workload }) => workload === one),
  );
  if (cuts.length === 0) return null;
  return (
    <>
      <h2>Other lower requests</h2>
      <div class="cards cards--low">
        {cuts.map((workload) => (
          <article key={nameOf(workload)} class="card">
            <h3>{nameOf(workload)}</h3>
            <WorkloadChart workload={workload} report={report} evaluatedAtMs={evaluatedAtMs} />
          </article>
        ))}
      </div>
    </>
  );
}

export function OtherFindings({ others }: Pick<FindingList, 'others'>): ComponentChildren {
  if (others.length === 0) return null;
  return (
    <>
      <h2>{otherFindingsTitle}</h2>
      <dl class="findings">
        {others.map(({ name, statements }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>
              <Statements statements={statements} />
            </dd>
          </div>
        ))}
      </dl>
    </>
  );
}

function Statements({ statements }: { readonly statements: readonly Statement[] }): ComponentChildren {
  return statements.map(({ title, text }) => (
    <p key={title}>
      <strong>{title}</strong>: {text}
    </p>
  ));
}

/** Renders nothing unless the plan changes the request. */
function RequestChange({
  workload,
  report,
}: {
  readonly workload: WorkloadReview;
  readonly report: Report;
}): ComponentChildren {
  const [from, to] = [workload.requestBytes, advisedRequestOf(workload, report)];
  if (from === undefined || to === undefined || from === to) return null;
  return (
    <p class="amount">
      <span class="minor">pod request</span> {from === 0 ? 'none' : formatMebibytes(from)} →{' '}
      <strong>{formatMebibytes(to)}</strong>
    </p>
  );
}

/** The bar is the memory of the whole node, so that it is as full as the finding says. */
function NodeBar({ node }: { readonly node: NodeReview }): JSX.Element {
  const { capacityBytes = 0, workingSetBytes = 0, podsBytes } = node;
  const parts = [
    {
      tone: 'system',
      label: podsBytes === undefined ? 'in use' : 'outside pods',
      bytes: workingSetBytes - (podsBytes ?? 0),
    },
    { tone: 'within_request', label: 'pods', bytes: podsBytes ?? 0 },
  ] as const;
  const used = parts.filter(({ bytes }) => bytes > 0);
  return (
    <>
      <div class="memory" aria-hidden="true">
        {used.map(({ tone, bytes }) => (
          <span key={tone} class={`tone-${tone}`} style={{ width: `${(100 * bytes) / capacityBytes}%` }} />
        ))}
      </div>
      <MemoryLegend parts={used} />
    </>
  );
}

/** A lower request is drawn with all the days that it covers, and any other change with the hours of the window. */
function WorkloadChart({
  workload,
  report,
  evaluatedAtMs,
}: {
  readonly workload: WorkloadReview;
  readonly report: Report;
  readonly evaluatedAtMs: number;
}): JSX.Element {
  const { requestBytes, hourly, hours, heldCut } = workload;
  const cutBytes = drawnCutOf(workload, report);
  if (cutBytes !== undefined)
    return (
      <>
        <DayChart days={dailyPeaksOf(workload)} requestBytes={requestBytes} advisedBytes={cutBytes} />
        {workload.exception && <p>{skippedPeakText(workload)}</p>}
      </>
    );
  if (hours === undefined) return <UsageBar usageBytes={hourly?.peakBytes} requestBytes={requestBytes} />;
  // The last hour is still running.
  const endMs = Math.ceil(evaluatedAtMs / hourMs) * hourMs;
  return (
    <PeakChart
      requestBytes={requestBytes ?? null}
      earlierBytes={heldCut?.lookBack.peakBytes}
      hours={hours.map((bytes, index) => ({
        endsAt: new Date(endMs - (hours.length - 1 - index) * hourMs).toISOString(),
        peakBytes: Number.isNaN(bytes) ? null : bytes,
      }))}
    />
  );
}
