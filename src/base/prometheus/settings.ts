import type { Config } from '../config/options.ts';

export type PrometheusSettings = Pick<Config, Extract<keyof Config, `prometheus${string}`>>;

/** How many queries one client sends at once. */
export function concurrencyOf({ prometheusConcurrency }: PrometheusSettings): number {
  return prometheusConcurrency === 'auto' ? 4 : prometheusConcurrency;
}
