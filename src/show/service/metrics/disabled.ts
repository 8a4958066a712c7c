import { snapshotGauges } from './catalogue.ts';
import type { Gauge } from './gauge.ts';

/** A value of `--metrics.disable` that stands for all series and labels that the default alerts and dashboards don't read. */
export const classic = 'classic';

/** The gauges that remain with `--metrics.disable`. */
export function enabledGauges<Subject>(
  gauges: Readonly<Record<string, Gauge<Subject>>>,
  disabled: readonly string[],
): readonly Gauge<Subject>[] {
  const named = Object.values(gauges).filter(({ name }) => !disabled.includes(name));
  if (!disabled.includes(classic)) return named;
  return named.filter(({ isClassic }) => !isClassic).map((gauge) => ({ ...gauge, ...gauge.withoutClassic }));
}

/** A warning for each name in `--metrics.disable` that has no effect. */
export function disabledMetricWarnings(disabled: readonly string[] = []): readonly string[] {
  const known = [classic, ...Object.values(snapshotGauges).map(({ name }) => name)];
  return disabled
    .filter((name) => !known.includes(name))
    .map(
      (name) =>
        `--metrics.disable=${name} has no effect. Use "${classic}" or the full name of a pod, node or workload metric.`,
    );
}
