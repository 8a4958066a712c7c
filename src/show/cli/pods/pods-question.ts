/** What the options of `evictrank pods` ask for. */

import type { readSelector } from '../../../base/kubernetes/label-selector.ts';
import type { Source } from '../../../sources/source.ts';
import type { SignalName } from '../../answers/signals/signal-choice.ts';
import type { SignalOptions } from '../options/signal-option.ts';
import type { SourceOptions } from '../options/source-options.ts';
import type { WatchOptions } from '../reading/watch.ts';
import type { TableOptions } from '../terminal/output.ts';
import type { PodChoice } from './pod-choice.ts';
import type { PodOrder } from './pod-order.ts';

export interface PodsOptions extends SourceOptions, TableOptions, PodChoice, SignalOptions, WatchOptions {
  readonly selector?: string;
  readonly sortBy?: PodOrder;
  readonly peaks?: true;
}

/** Whether the answer fails without the peaks of the window, leaves them out if they are unknown, or never has them. */
export type PeakDemand = 'required' | 'optional' | 'none';

export interface PodsQuestion {
  readonly given: PodsOptions;
  readonly source: Source;
  readonly workload: string | undefined;
  readonly labels: ReturnType<typeof readSelector>;
  readonly peaks: PeakDemand;
  /** The disk or PID signal whose order is wanted; undefined for memory. */
  readonly signal: SignalName | undefined;
  /** True for the default table, which has ratio, class, group and rank. */
  readonly isRatioTable: boolean;
  /** True if that table has a row for each workload instead of each pod. */
  readonly listsWorkloads: boolean;
}
