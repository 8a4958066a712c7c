import type { ComponentChildren } from 'preact';
import type { RatioCondition } from '../../answers/workloads/workloads.ts';

const marks = {
  over_request: { alert: 'EvictrankWorkloadOverRequest', tone: 'tight' },
  far_below_request: { alert: 'EvictrankWorkloadFarBelowRequest', tone: 'system' },
} as const;

export function conditionText(condition: RatioCondition): string {
  return `It meets the default condition of ${marks[condition].alert}.`;
}

export function AlertMark({ condition }: { readonly condition: RatioCondition | null }): ComponentChildren {
  return (
    condition && (
      <span class={`chip tone-${marks[condition].tone}`} title={conditionText(condition)}>
        Ratio alert
      </span>
    )
  );
}
