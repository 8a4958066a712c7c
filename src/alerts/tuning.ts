import type { Alert, AlertSetting } from './alert.ts';
import { coveringAlerts, withoutCover, withoutDefaultWait } from './default-lines.ts';

// The chart does the same in templates/_rules.tpl. test/deploy/alert-settings.test.ts compares the results.

/** Values by alert and setting. */
export type Overrides = Record<string, Record<string, string>>;

/** A team has its own copy of the alerts about workloads, which replaces the general one in its namespaces. */
export interface Team {
  readonly name: string;
  readonly namespaces: readonly string[];
  /** On top of the general overrides. */
  readonly overrides: Overrides;
}

export interface Tuning {
  readonly overrides: Overrides;
  readonly teams: readonly Team[];
  /** Get no alerts about workloads. */
  readonly excludedNamespaces: readonly string[];
}

/** Settings that every alert has. */
export const commonSettings = {
  enabled: { kind: 'switch', help: 'false leaves the alert out' },
  severity: { kind: 'severity', help: 'value of the label severity' },
  for: { kind: 'duration', help: 'how long the condition must hold' },
  keepFiringFor: { kind: 'duration', help: 'how long the alert continues after the condition ends' },
} as const satisfies Record<string, AlertSetting>;

export function settingsOf({ thresholds }: Alert): Readonly<Record<string, AlertSetting>> {
  return { ...commonSettings, ...thresholds };
}

/** The enabled alerts with their settings in place. Later overrides win. */
export function tuned(alerts: readonly Alert[], ...overrides: readonly Overrides[]): readonly Alert[] {
  const valuesOf = (name: string): Record<string, string> =>
    Object.fromEntries(overrides.flatMap((one) => Object.entries(one[name] ?? {})));
  const isCovered = coveringAlerts.map(valuesOf).every((one) => one.enabled !== 'false' && !one.for);
  return alerts.flatMap((alert) => {
    const values = valuesOf(alert.alert);
    const { enabled, severity = alert.severity, keepFiringFor = alert.keepFiringFor, for: duration } = values;
    if (enabled === 'false') return [];
    const whole = isCovered ? alert.expr : withoutCover(alert.expr);
    const expr = Object.entries(alert.thresholds ?? {}).reduce(
      (text, [name, threshold]) => text.replaceAll(`@${name}@`, toPromql(values[name] ?? threshold.default)),
      duration ? withoutDefaultWait(whole) : whole,
    );
    return [{ ...alert, expr, severity, keepFiringFor, ...(duration && { for: duration }) }];
  });
}

function toPromql(value: string): string {
  return value.replace('Mi', ' * 1024^2').replace('Gi', ' * 1024^3');
}
