/** The findings of the HTML report. Those to change first have a chart. */
import type { ComponentChildren, JSX } from 'preact';
import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { killsBeganText } from '../../explain/advice/words/kill-wording.ts';
import { advisedChange } from '../../explain/sizing/plan-entry.ts';
import { flaggedCutOf } from '../../plan/review/flagged-cut.ts';
import { entryOf } from '../../plan/review/plan.ts';
import type { NodeReview, WorkloadReview } from '../../plan/review/review.ts';
import { MemoryLegend, UsageBar } from '../web/parts/bars.tsx';
import { PeakChart } from '../web/parts/peak-chart.tsx';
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
            {workload && <WorkloadChart workload={workload} evaluatedAtMs={evaluatedAtMs} />}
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
  const entry = entryOf(workload, report);
  const from = workload.requestBytes;
  const advised = report.source === 'snapshot' ? workload.recommendation : entry && advisedChange(entry);
  const to = advised?.requestBytes ?? flaggedCutOf(workload, report)?.requestBytes;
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

function WorkloadChart({
  workload: { requestBytes, hourly, hours, heldCut },
  evaluatedAtMs,
}: {
  readonly workload: WorkloadReview;
  readonly evaluatedAtMs: number;
}): JSX.Element {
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
