const [ofMimir, ofThanos] = ['x-scope-orgid', 'thanos-tenant'];
/** Each store ignores the other's header. */
const headersByDialect: Readonly<Record<string, readonly string[]>> = {
  auto: [ofMimir, ofThanos],
  mimir: [ofMimir],
  thanos: [ofThanos],
};

interface TenantSettings {
  readonly prometheusDialect: string;
  readonly prometheusTenant: string | undefined;
  readonly prometheusHeaders: Readonly<Record<string, string>>;
}

/** The headers that name the tenant, in lowercase. */
export function tenantHeaderNames(dialect: string | undefined): readonly string[] {
  return headersByDialect[dialect ?? ''] ?? [];
}

/** The headers of `--prometheus.header`, and those that `--prometheus.tenant` stands for. */
export function headersWithTenant(settings: TenantSettings): Readonly<Record<string, string>> {
  const { prometheusTenant: tenant, prometheusHeaders: headers } = settings;
  if (tenant === undefined) return headers;
  const names = tenantHeaderNames(settings.prometheusDialect);
  return { ...headers, ...Object.fromEntries(names.map((name) => [name, tenant])) };
}

/** The tenant that is queried, whichever setting names it. */
export function tenantOf(settings: TenantSettings): string | undefined {
  const names = tenantHeaderNames('auto');
  return Object.entries(headersWithTenant(settings)).find(([name]) =>
    names.includes(name.toLowerCase()),
  )?.[1];
}
