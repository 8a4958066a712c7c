/** Finds out what kind of store answers. No query depends on that, because a gateway may pass on only queries. */
import { z } from 'zod';
import { readBody } from './body.ts';
import type { PrometheusSettings } from './settings.ts';
import type { HttpResponse } from './transport.ts';

const names: Readonly<Record<PrometheusSettings['prometheusDialect'], string>> = {
  auto: 'Prometheus or a compatible store',
  prometheus: 'Prometheus',
  thanos: 'Thanos',
  mimir: 'Mimir or Cortex',
  victoriametrics: 'VictoriaMetrics',
};

/** Thanos lists its stores by their type (`stores` in `pkg/api/query/v1.go`). */
const storeList = z.object({
  status: z.literal('success'),
  data: z.record(z.string(), z.array(z.unknown())),
});

/** @param askStores requests `/api/v1/stores`, which only Thanos has. */
export async function nameBackend(
  { prometheusDialect: dialect, prometheusMaxBodyBytes: longestBody }: PrometheusSettings,
  askStores: () => Promise<HttpResponse>,
): Promise<string> {
  if (dialect !== 'auto') return names[dialect];
  try {
    let text = '';
    await readBody(await askStores(), longestBody, (piece) => {
      text += piece;
    });
    storeList.parse(JSON.parse(text));
    return names.thanos;
  } catch {
    return names.auto;
  }
}
