import { isDataGap } from '../../../rank/cluster/problems/problem.ts';
import { knownWindowCoverage } from '../../../rank/ranking/window-coverage.ts';
import type { Status } from '../../answers/status.ts';
import { durationText } from '../parts/amount.tsx';
import { Absent, Card, Facts, PageHead, sentence } from '../parts/layout.tsx';
import { useService } from '../service.tsx';

/** Age and problems of the data. `evictrank check` also lists the inputs. */
export function DataPage() {
  const { status } = useService();
  return (
    <>
      <PageHead title="Data" />
      {status === undefined ? <Absent error={undefined} what="status" /> : <StatusView status={status} />}
    </>
  );
}

function StatusView({ status: { version, data, stale, lastRefresh } }: { readonly status: Status }) {
  const { durationSeconds } = lastRefresh;
  const hasFailed = lastRefresh.outcome === 'failed';
  // Old data shows nothing about the present. The notice at the top has the cause.
  const isCurrent = useService().lostSinceMs === undefined && !stale && !hasFailed;
  const gaps = data?.problems.filter(isDataGap) ?? [];
  return (
    <>
      <Facts
        facts={{
          Version: version,
          'Last refresh':
            durationSeconds === null
              ? null
              : `${hasFailed ? 'failed after' : 'took'} ${durationSeconds.toFixed(1)} s`,
          Age: data !== null && durationText(data.ageSeconds),
          'History read':
            data !== null &&
            (knownWindowCoverage(data) === undefined
              ? 'unknown'
              : `${Math.floor(100 * data.windowCoverageRatio)}%`),
        }}
      />
      {data !== null && (isCurrent || gaps.length > 0) && (
        <Card title={gaps.length === 0 ? 'No data gaps at the last refresh' : `Data gaps (${gaps.length})`}>
          <ul class="rows">
            {gaps.map(({ kind, subject, message, remedy }) => (
              <li key={`${kind} ${subject}`}>
                {sentence(message)}
                <p class="minor">{sentence(remedy)}</p>
              </li>
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}
