import type { Config } from '../config/options.ts';

export type PrometheusSettings = Pick<Config, Extract<keyof Config, `prometheus${string}`>>;
