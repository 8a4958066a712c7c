/** What every view says about usage that keeps growing. That is a measurement, and only the owner knows whether it is a leak. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import type { LeakTrend } from '../../rank/cluster/workloads/workload-figures.ts';
import { noteSentence } from './plan-entry.ts';

export const growthStep = 'ask its owner whether it is a leak, or a cache that needs a bound or more room';

/** `isUnbounded` is true if the workload is over its request, and has no known limit. */
type Grower = { readonly isUnbounded?: true | undefined };

/** The owner's answer takes time, and a pod without a limit may fill its node before that. */
export function growthStepFor({ isUnbounded }: Grower = {}): string {
  return isUnbounded ? `${growthStep}; until then, set a memory limit to protect its neighbors` : growthStep;
}

/** Says what was measured, without a subject: "keeps growing by 100Mi an hour". */
export function growthText({ growthBytesPerHour }: LeakTrend): string {
  return `keeps growing by ${readableBytes(growthBytesPerHour)} an hour`;
}

/** Returns the measurement and the step, as sentences. */
export function growthAdvice(leak: LeakTrend, grower: Grower | undefined): string {
  return `It ${growthText(leak)}. ${noteSentence(growthStepFor(grower))}`;
}

/** Returns the title that people see. JSON, CSV and `--finding` keep the released title "leak". */
export function findingName({ id, title }: { readonly id: string; readonly title: string }): string {
  return id === 'leak_trend' ? 'keeps growing' : title;
}
