import type { PrometheusSettings } from './settings.ts';
import { formHeaders, type HttpRequest } from './transport.ts';

export type QueryParameters = Readonly<Record<string, string>>;

/** The part before `/api/v1`. It has no parameters, which may be secret. */
export function urlPrefix({ prometheusUrl }: PrometheusSettings): string {
  const { origin, pathname } = new URL(prometheusUrl);
  return `${origin}${pathname.replace(/\/+$/, '')}`;
}

/** Builds the HTTP request of a query. The connection adds the credentials later. */
export function queryRequest(
  settings: PrometheusSettings,
  path: string,
  parameters: QueryParameters,
  {
    isSmall = false,
    isUnsharded = false,
  }: { readonly isSmall?: boolean; readonly isUnsharded?: boolean } = {},
): HttpRequest {
  const { search } = new URL(settings.prometheusUrl);
  const url = `${urlPrefix(settings)}/api/v1/${path}${search}`;
  const form = new URLSearchParams(parameters).toString();
  // The query frontend of Thanos, Mimir or Cortex would answer from its results cache, which lacks late samples.
  const headers = {
    Accept: 'application/json',
    'Cache-Control': 'no-store',
    ...(isSmall && { 'Accept-Encoding': 'identity' }),
    ...(isUnsharded && { 'Sharding-Control': '0' }),
  };
  if (settings.prometheusHttpMethod === 'POST') {
    return { method: 'POST', url: new URL(url), headers: { ...headers, ...formHeaders }, body: form };
  }
  // Amazon's signature needs spaces as %20.
  const whole = `${url}${search === '' ? '?' : '&'}${form.replaceAll('+', '%20')}`;
  return { method: 'GET', url: new URL(whole), headers };
}
