import type { Page } from './links.ts';
import type { valueKinds } from './value-kinds.ts';

export interface AlertSetting {
  readonly kind: keyof typeof valueKinds;
  readonly help: string;
}

interface Threshold extends AlertSetting {
  readonly default: string;
}

export interface Alert {
  readonly alert: string;
  /** info, warning or critical, unless users set another. */
  readonly severity: string;
  readonly expr: string;
  /** Only for alerts about workloads. Each replaces `@NAME@` in expression and description. */
  readonly thresholds?: Readonly<Record<string, Threshold>>;
  /** How long the expression must hold; none for an event. */
  readonly for?: string;
  readonly keepFiringFor: string;
  /** Names the node or workload, without a lookup. */
  readonly summary: string;
  /** The cause, who is hit and the first step. It must be true if every lookup is empty. */
  readonly description: string;
  readonly page: Page;
}
