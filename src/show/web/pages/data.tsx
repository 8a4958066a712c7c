import { capitalized, enumerate } from '../../../base/foundation/words.ts';
import { spanText } from '../../../explain/dangers/wording.ts';
import { isDataGap } from '../../../rank/cluster/problems/problem.ts';
import { apiHint, type FactRow, placeOf } from '../../../rank/inputs/facts/rows.ts';
import { knownWindowCoverage } from '../../../rank/ranking/window-coverage.ts';
import type { Status } from '../../answers/status.ts';
import { durationText } from '../parts/amount.tsx';
import { Card, Facts, PageHead, sentence } from '../parts/layout.tsx';
import { ageSecondsOf, useService } from '../service.tsx';

/** Age and problems of the data, and which facts were read. `evictrank check` also lists the inputs. */
export function DataPage() {
  const { status } = useService();
  return (
    <>
      <PageHead title="Data" />
      {status && <StatusView status={status} />}
    </>
  );
}

function StatusView({ status: { version, data, stale, lastRefresh } }: { readonly status: Status }) {
  const { durationSeconds } = lastRefresh;
  const hasFailed = lastRefresh.outcome === 'failed';
  // Old data shows nothing about the present. The notice at the top has the cause.
  const isConnected = useService().lostSinceMs === undefined;
  const isCurrent = isConnected && !stale && !hasFailed;
  const gaps = data?.problems.filter(isDataGap) ?? [];
  const isComplete = data?.facts?.every(({ state }) => state === 'read') ?? true;
  return (
    <>
      <Facts
        facts={{
          Version: version,
          'Last refresh':
            durationSeconds === null
              ? null
              : `${hasFailed ? 'failed after' : 'took'} ${durationSeconds.toFixed(1)} s`,
          Age: data !== null && (isConnected ? durationText(ageSecondsOf(data)) : null),
          'History read': data !== null && historyText(data),
        }}
      />
      {data !== null && ((isCurrent && isComplete) || gaps.length > 0) && (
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
      {data?.problems
        .filter((one) => !isDataGap(one))
        .map(({ message, remedy }) => (
          <Card key={message} title="No memory threshold">
            <p>{sentence(message)}</p>
            <p class="minor">{sentence(remedy)}</p>
          </Card>
        ))}
      {data?.facts && <FactList facts={data.facts} />}
    </>
  );
}

function historyText(data: NonNullable<Status['data']>): string {
  const ratio = knownWindowCoverage(data);
  if (ratio === undefined) return 'unknown';
  if (data.dataSeconds === undefined) return `${Math.floor(100 * ratio)}%`;
  return `${spanText(1000 * data.dataSeconds)} of ${spanText(1000 * data.windowSeconds)}`;
}

function FactList({ facts }: { readonly facts: readonly FactRow[] }) {
  const unchecked = facts.filter(({ state }) => state === 'unchecked');
  const hint = apiHint(facts);
  const read = facts.flatMap(({ state, name }) => (state === 'read' ? name : []));
  return (
    <Card title={unchecked.length === 0 ? 'All facts were read' : `Not checked (${unchecked.length})`}>
      <ul class="rows">
        {unchecked.map((fact) => (
          <li key={fact.id}>
            <strong>{capitalized(fact.name)}.</strong> {fact.reason}
            {placeOf(fact)}. {fact.effect}
            <p class="minor">{sentence(fact.step ?? '')}</p>
          </li>
        ))}
      </ul>
      {hint !== undefined && <p>{hint}</p>}
      {read.length > 0 && <p class="minor">Read: {enumerate(read, Infinity)}.</p>}
    </Card>
  );
}
