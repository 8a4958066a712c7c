import { formatAmount, formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { capitalized, count, sentences } from '../../../base/foundation/words.ts';
import { requestRatioText } from '../../../explain/advice/words/ratio-wording.ts';
import { findingName } from '../../../explain/sizing/growth-text.ts';
import { noteWithCommand, planStatusIds, statusName } from '../../../explain/sizing/plan-entry.ts';
import { isSizedForOthers, type PlanRow } from '../../../rank/cluster/workloads/plan-row.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';
import { formatAddress } from '../address.ts';
import { AlertMark } from '../parts/alert-mark.tsx';
import { Bytes, Unknown } from '../parts/amount.tsx';
import { UsageBar } from '../parts/bars.tsx';
import { DecisionMark } from '../parts/decision.tsx';
import { sentence } from '../parts/layout.tsx';
import { WorkloadLink } from '../parts/names.tsx';
import { bytesColumn, type Column } from '../parts/table.tsx';
import { planRowOf } from '../parts/workload-totals.ts';
import { standingColumns } from './standing-columns.tsx';

function Findings({ row }: { readonly row: WorkloadRow }) {
  const {
    findings,
    noRecommendation,
    confidence,
    oomKills,
    cluster,
    namespace,
    workloadKind: kind,
    workload,
  } = row;
  const [first, ...others] = findings;
  const doubt = noRecommendation ?? (confidence === 'low' ? 'recommended after a short history' : '');
  if (first === undefined) return doubt === '' ? null : <span class="small">{sentence(doubt)}</span>;
  const rest = others.map((other) => ` Also ${findingName(other)}.`).join('');
  return (
    <details class="finding">
      <summary>
        {capitalized(findingName(first))}
        {others.length > 0 && <span class="minor"> +{others.length}</span>}
      </summary>
      <span class="small">
        {sentence(first.numbers)} {sentence(first.remedy)}
        {rest}{' '}
        {oomKills ? (
          <a href={formatAddress(['workloads', namespace, workload], { cluster, kind })}>
            Cause of each kill
          </a>
        ) : null}
      </span>
    </details>
  );
}

/** Names an advised amount that the patch doesn't set, unless the plan's note already has it. */
function beyondPatchText({
  advisedRequestBytes: bytes,
  plannedRequestBytes,
  statusNote,
}: WorkloadRow): string | false {
  if (bytes === null || bytes === plannedRequestBytes) return false;
  const amount = formatMebibytes(bytes);
  return !statusNote?.includes(amount) && `The advised request is ${amount}.`;
}

/** Says why the patch differs from the workload's own amount, and names that. */
function sharingText(row: PlanRow, busier = 'other clusters'): string | false {
  if (!isSizedForOthers(row)) return false;
  const effect = row.patch ? 'Its patch is also sized for' : 'It has no patch that also fits';
  const alone = row.own ? `get ${formatMebibytes(row.own.requestBytes)}` : 'get no patch';
  return `${effect} ${busier}, which may share its manifest. With a manifest of its own, it would ${alone}.`;
}

/** The status in the plan with its reason, then the findings. Growth is both a status and a finding, and is shown once. */
function Status({ row }: { readonly row: WorkloadRow }) {
  const { decision, requestBytes, findings } = row;
  // The workload's page has the answers, so a note with the whole decision is left out.
  const statusNote = decision && row.statusNote?.includes(decision.question) ? null : row.statusNote;
  const planned = planRowOf(row);
  const { own, patch = own } = planned;
  const status = row.status ?? (patch ? 'ready' : null);
  const growth = status === 'fix_the_code' ? findings.find(({ id }) => id === 'leak_trend') : undefined;
  const note = growth ? `${growth.numbers}. ${capitalized(growth.remedy)}` : statusNote;
  const notes = sentences(
    note !== null && sentence(noteWithCommand(note).replace(/\.$/, '')),
    beyondPatchText({ ...row, statusNote }),
    sharingText(planned, row.busierCluster) || row.busierClusterNote,
  );
  const others = findings.filter((finding) => finding !== growth);
  return (
    <>
      {status !== null && (
        <div>
          <strong>
            {statusName({ status, changeBytes: (patch?.requestBytes ?? Infinity) - (requestBytes ?? 0) })}
          </strong>
          <span class="small">{notes.join(' ')}</span>
        </div>
      )}
      {decision && (
        <div>
          <DecisionMark /> {decision.question}
        </div>
      )}
      {status !== 'unsafe' && !(growth && others.length === 0) && (
        <Findings row={{ ...row, findings: others }} />
      )}
    </>
  );
}

const changeText = (bytes: number): string =>
  `${bytes > 0 ? '+' : ''}${formatAmount(bytes).replace('-', '−')}`;

/** The new request is in the unit of manifests. A workload without a patch has no amount. */
export const workloadColumns: readonly Column<WorkloadRow>[] = [
  {
    label: 'Workload',
    kind: 'name',
    width: '18%',
    value: (row) => `${row.namespace}/${row.workload}`,
    cell: (row) => (
      <>
        <WorkloadLink {...row} />
        <span class="small">
          {row.workloadKind}
          {row.replicas > 0 && `, ${count(row.replicas, 'pod')}`}
        </span>
      </>
    ),
  },
  {
    label: 'Peak / request',
    kind: 'number',
    width: '100px',
    // Workloads without a request follow the ratios above 100%, as on the overview.
    value: (row) => (row.requestBytes === 0 ? 1 + Number.EPSILON : row.ratio),
    cell: (row) => (
      <>
        {requestRatioText(row)}
        <UsageBar usageBytes={row.peakBytes} requestBytes={row.requestBytes} />
        <AlertMark condition={row.alertCondition} />
      </>
    ),
  },
  ...standingColumns,
  bytesColumn('Peak', (row) => row.peakBytes, { width: '80px', format: formatAmount }),
  bytesColumn('Request', (row) => row.requestBytes, { width: '80px', format: formatAmount }),
  {
    label: 'New request',
    kind: 'number',
    width: '96px',
    value: (row) => planRowOf(row).patch?.requestBytes ?? null,
    cell(row) {
      const { patch } = planRowOf(row);
      if (patch === undefined) return <Unknown text={row.isPlanPending ? 'no plan yet' : 'no patch'} />;
      return <strong>{formatMebibytes(patch.requestBytes)}</strong>;
    },
  },
  {
    label: 'Total change',
    kind: 'number',
    width: '88px',
    value: (row) => planRowOf(row).patch?.changeBytes || null,
    cell(row) {
      const bytes = planRowOf(row).patch?.changeBytes;
      return bytes ? <Bytes value={bytes} format={changeText} /> : <Unknown text="no change" />;
    },
  },
  {
    label: 'Status',
    kind: 'long',
    value: ({ status }) => status && planStatusIds.indexOf(status),
    cell: (row) => <Status row={row} />,
  },
];
