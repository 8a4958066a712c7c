import { UsageError } from '../../foundation/errors.ts';
import {
  clusterGauges,
  type Gauge,
  nodeGauges,
  podGauges,
  totalGauges,
  workloadGauges,
} from './catalogue.ts';

/** In `--metrics.disable`: all series and labels that the default alerts and dashboards don't read. */
const classic = 'classic';

/** The gauges that remain with `--metrics.disable`. */
export function enabledGauges<Subject>(
  gauges: Readonly<Record<string, Gauge<Subject>>>,
  disabled: readonly string[],
): readonly Gauge<Subject>[] {
  const named = Object.values(gauges).filter(({ name }) => !disabled.includes(name));
  if (!disabled.includes(classic)) return named;
  return named.filter(({ isClassic }) => !isClassic).map((gauge) => ({ ...gauge, ...gauge.withoutClassic }));
}

/** @throws UsageError if a name would have no effect. */
export function checkDisabledMetrics(disabled: readonly string[] = []): void {
  const gauges = { ...podGauges, ...nodeGauges, ...workloadGauges, ...clusterGauges, ...totalGauges };
  const known = [classic, ...Object.values(gauges).map(({ name }) => name)];
  const unknown = disabled.filter((name) => !known.includes(name));
  if (unknown.length === 0) return;
  throw new UsageError(`--metrics.disable: ${unknown.join(', ')} is not a metric that can be disabled`, {
    remedy: `choose from ${known.join(', ')}`,
  });
}
