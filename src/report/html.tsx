/** `--output html`: one file without scripts that needs no network, drawn with the page's own components and styles. */

import type { ComponentChildren } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { count } from '../advice/wording.ts';
import { fullName } from '../cluster/names.ts';
import { sortBy } from '../foundation/sort.ts';
import { formatMoment } from '../foundation/time.ts';
import { hourMs } from '../inputs/hours.ts';
import type { ScopedReview } from '../review/choice.ts';
import type { Finding } from '../review/findings.ts';
import type { WorkloadReview } from '../review/review.ts';
import { nameOf } from '../review/review.ts';
import { urgencyOf } from '../review/workload-findings.ts';
import { UsageBar } from '../web/parts/bars.tsx';
import { PeakChart } from '../web/parts/peak-chart.tsx';
import { type Column, Table } from '../web/parts/table.tsx';
import styles from '../web/styles/report.css?inline';
import { reviewTitle } from './scope.ts';
import {
  foundIn,
  ratioText,
  recommendationText,
  remedyText,
  reviewHead,
  totalText,
  workloadColumns,
} from './text.ts';

export function reviewHtml(review: ScopedReview, evaluatedAtMs: number): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
${renderToString(<title>{reviewTitle(review)}</title>)}
<style>${styles}</style>
</head>
<body>${renderToString(<Report review={review} evaluatedAtMs={evaluatedAtMs} />)}</body>
</html>
`;
}

function Report({
  review,
  evaluatedAtMs,
}: {
  readonly review: ScopedReview;
  readonly evaluatedAtMs: number;
}) {
  const { cluster, nodes, workloads, matching = workloads } = review;
  const tableTitle =
    workloads.length < matching.length
      ? `${workloads.length} of ${count(matching.length, 'workload')}`
      : 'All workloads';
  const { gain, urgent, details, gaps } = reviewHead(review);
  return (
    <main>
      <h1>{reviewTitle(review)}</h1>
      <p class="minor">As of {formatMoment(evaluatedAtMs)}</p>
      <p class="lead">{gain}</p>
      <p>{urgent}</p>
      {gaps.map((gap) => (
        <p key={gap} class="notice tone-warning">
          Incomplete: {gap}
        </p>
      ))}
      {details.map((line) => (
        <p key={line} class="minor">
          {line}
        </p>
      ))}
      {foundIn(review).length > 0 && <h2>Findings</h2>}
      <div class="cards">
        {cluster.findings.length > 0 && (
          <Card
            title={review.filters === undefined ? 'Cluster' : 'Pending pods'}
            findings={cluster.findings}
          />
        )}
        {mostUrgentFirst(nodes).map((node) => (
          <Card key={fullName(node)} title={fullName(node)} findings={node.findings}>
            <UsageBar usageBytes={node.podsBytes} requestBytes={node.requestsBytes} />
            <p class="minor">
              Pods use {totalText(node.podsBytes)} of {totalText(node.requestsBytes)} requested;{' '}
              {totalText(node.allocatableBytes)} is allocatable.
            </p>
          </Card>
        ))}
        {mostUrgentFirst(workloads).map((one) => (
          <WorkloadCard key={nameOf(one)} review={one} evaluatedAtMs={evaluatedAtMs} />
        ))}
      </div>
      <h2>{tableTitle}</h2>
      <Table label={tableTitle} columns={columns} rows={workloads} />
    </main>
  );
}

function WorkloadCard({
  review,
  evaluatedAtMs,
}: {
  readonly review: WorkloadReview;
  readonly evaluatedAtMs: number;
}) {
  const { replicas, requestBytes, hourly, hours, findings } = review;
  // The last hour is still running.
  const endMs = Math.ceil(evaluatedAtMs / hourMs) * hourMs;
  return (
    <Card title={nameOf(review)} findings={findings}>
      <UsageBar usageBytes={hourly?.peakBytes} requestBytes={requestBytes} />
      <p class="minor">
        {count(replicas, 'pod')}, over request {ratioText(hourly?.timeOverRequestRatio)} of the time.
        Recommended request: {recommendationText(review)}.
      </p>
      {hours !== undefined && (
        <PeakChart
          requestBytes={requestBytes ?? null}
          hours={hours.map((bytes, index) => ({
            endsAt: new Date(endMs - (hours.length - 1 - index) * hourMs).toISOString(),
            peakBytes: Number.isNaN(bytes) ? null : bytes,
          }))}
        />
      )}
    </Card>
  );
}

function Card({
  title,
  findings,
  children,
}: {
  readonly title: string;
  readonly findings: readonly Finding[];
  readonly children?: ComponentChildren;
}) {
  return (
    <article class="card">
      <h3>{title}</h3>
      {children}
      <ul>
        {findings.map((finding) => (
          <li key={finding.title}>
            <strong>{finding.title}</strong>: {finding.numbers}. {remedyText(finding)}
          </li>
        ))}
      </ul>
    </article>
  );
}

/** Without those that have no finding. */
function mostUrgentFirst<Found extends { readonly findings: readonly Finding[] }>(
  all: readonly Found[],
): readonly Found[] {
  const found = all.filter(({ findings }) => findings.length > 0);
  return sortBy(found, ({ findings }) => Math.min(...findings.map(urgencyOf)));
}

const columns = workloadColumns.map(({ title, text, align }, i): Column<WorkloadReview> => {
  const kind = i === 0 ? 'name' : align && 'number';
  return { label: title, cell: text, ...(kind && { kind }) };
});
