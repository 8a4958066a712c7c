import type { ComponentChildren } from 'preact';
import { count } from '../../../base/foundation/words.ts';
import { monthlyCaveat } from '../../../explain/sizing/look-back-text.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

interface ShortHistoryProps {
  readonly rows: readonly WorkloadRow[];
  /** A text on the same page, which may already have the warning. */
  readonly said?: string | null | undefined;
}

/** Warns if a lower request of these workloads covers too few days for a monthly peak. */
export function ShortHistory({ rows, said }: ShortHistoryProps): ComponentChildren {
  const days = new Set(rows.flatMap(({ coveredDays }) => coveredDays ?? []));
  const fewest = Math.min(...days);
  const caveat = monthlyCaveat(fewest);
  if (caveat === '' || said?.includes(caveat)) return null;
  const subject = days.size > 1 ? 'Some lower requests cover' : 'A lower request covers';
  return <span class="minor">{`${subject} only ${count(fewest, 'day')}${caveat}.`}</span>;
}
