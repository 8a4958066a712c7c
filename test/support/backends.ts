import type { WrittenSeries } from '../../demo/remote-write.ts';
import type { Config } from '../../src/base/config/options.ts';
import { hasMimir, startMimirWith } from './mimir.ts';
import { majorVersion, startPrometheusWith } from './prometheus.ts';
import { hasThanos, startThanosWith } from './thanos.ts';
import { startVictoriaMetricsWith } from './victoriametrics.ts';

/** A real backend with the given series. */
export interface Store {
  readonly url: string;
  readonly dialect: Config['prometheusDialect'];
  /** True if a range selector includes a sample exactly at its start, as only Prometheus 2 does. */
  readonly rangesAreClosed: boolean;
  stop(): Promise<void>;
}

/** Every real backend that is installed. The same tests run on each. */
export const backends: Readonly<Record<string, (series: Iterable<WrittenSeries>) => Promise<Store>>> = {
  async prometheus(series) {
    const server = await startPrometheusWith(series);
    const rangesAreClosed = (await majorVersion(server.url)) < 3;
    return { ...server, dialect: 'prometheus', rangesAreClosed };
  },
  async victoriametrics(series) {
    const server = await startVictoriaMetricsWith(series);
    return { ...server, dialect: 'victoriametrics', rangesAreClosed: false };
  },
  ...(hasThanos && {
    async thanos(series: Iterable<WrittenSeries>): Promise<Store> {
      return { ...(await startThanosWith(series)), dialect: 'thanos', rangesAreClosed: false };
    },
  }),
  ...(hasMimir && {
    async mimir(series: Iterable<WrittenSeries>): Promise<Store> {
      return { ...(await startMimirWith(series)), dialect: 'mimir', rangesAreClosed: false };
    },
  }),
};
