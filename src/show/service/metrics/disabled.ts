import { snapshotGauges } from './catalogue.ts';
import type { Gauge } from './gauge.ts';

/** The gauges that remain with `--metrics.disable`. */
export function enabledGauges<Subject>(
  gauges: Readonly<Record<string, Gauge<Subject>>>,
  disabled: readonly string[],
): readonly Gauge<Subject>[] {
  return Object.values(gauges).filter(({ name }) => !disabled.includes(name));
}

/** A warning for each name in `--metrics.disable` that has no effect. */
export function disabledMetricWarnings(disabled: readonly string[] = []): readonly string[] {
  const known = Object.values(snapshotGauges).map(({ name }) => name);
  return disabled
    .filter((name) => !known.includes(name))
    .map(
      (name) =>
        `--metrics.disable=${name} has no effect. Use the full name of a pod, node or workload metric.`,
    );
}
