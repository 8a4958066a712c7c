import type { pages } from './wording.ts';

export interface Alert {
  readonly alert: string;
  readonly severity: 'info' | 'warning' | 'critical';
  readonly expr: string;
  /** How long the expression must hold; none for an event. */
  readonly for?: string;
  readonly keepFiringFor: string;
  /** Without labels, because it is the title of grouped notifications. */
  readonly summary: string;
  /** What happened and to whom, then the next step. */
  readonly description: string;
  readonly page: keyof typeof pages;
}
