import type { ComponentChildren } from 'preact';
import { capitalized, count, periodText } from '../../../base/foundation/words.ts';
import { findingName } from '../../../explain/sizing/growth-text.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';
import { formatAddress } from '../address.ts';
import { useEvictions } from '../parts/evicted-pods.tsx';
import { isEndOfWorkload } from '../parts/incidents.ts';
import { Fold, Notice, sentence } from '../parts/layout.tsx';

/** The evictions of a workload, and the findings that its row in the table has. */
export function WorkloadTroubles({ row }: { readonly row: WorkloadRow }): ComponentChildren {
  const { cluster, namespace } = row;
  // The verdict already has the kills.
  const findings = row.findings.filter(({ id }) => !id.includes('oom'));
  const { data } = useEvictions({ cluster, namespace });
  const evictions = data?.evictions.filter((one) => isEndOfWorkload(one, row)) ?? [];
  const [last] = evictions;
  const isInferred = evictions.some(({ evidence }) => evidence === 'probable');
  return (
    <>
      {last && (
        <Notice tone="warning">
          It {isInferred && 'probably '}had {count(evictions.length, 'eviction')},{' '}
          {evictions.length > 1 && 'the last one '}on {periodText(last)} UTC:{' '}
          <a href={formatAddress(['evictions', namespace, last.pod], { cluster, before: last.before })}>
            see why
          </a>
        </Notice>
      )}
      {findings.length > 0 && (
        <Fold title={capitalized(findings.map(findingName).join(', '))} isFolded>
          {findings.map(({ id, numbers, remedy }) => (
            <p key={id}>
              {sentence(numbers)} {sentence(remedy)}
            </p>
          ))}
        </Fold>
      )}
    </>
  );
}
