const headerByDialect: Readonly<Record<string, string>> = { mimir: 'x-scope-orgid', thanos: 'thanos-tenant' };

interface TenantSettings {
  readonly prometheusDialect: string;
  readonly prometheusTenant: string | undefined;
  readonly prometheusHeaders: Readonly<Record<string, string>>;
}

/** The header that names the tenant, in lowercase; undefined if the backend has none. */
export function tenantHeaderName(dialect: string | undefined): string | undefined {
  return headerByDialect[dialect ?? ''];
}

/** The headers of `--prometheus.header`, and the one that `--prometheus.tenant` stands for. */
export function headersWithTenant(settings: TenantSettings): Readonly<Record<string, string>> {
  const { prometheusTenant: tenant, prometheusHeaders: headers } = settings;
  const name = tenantHeaderName(settings.prometheusDialect);
  return name === undefined || tenant === undefined ? headers : { ...headers, [name]: tenant };
}

/** The tenant that is queried, whichever setting names it. */
export function tenantOf(settings: TenantSettings): string | undefined {
  const names = Object.values(headerByDialect);
  return Object.entries(headersWithTenant(settings)).find(([name]) =>
    names.includes(name.toLowerCase()),
  )?.[1];
}
