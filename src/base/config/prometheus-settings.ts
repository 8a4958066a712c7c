import { z } from 'zod';
import { type Combination, type OptionTable, option, type Settings } from './load.ts';
import { loginCombinations, loginFlag, loginNames, loginOptions, usesLogin } from './login-settings.ts';
import { flagOption, textOption } from './option-kinds.ts';
import { proxyCombinations, proxyOptions } from './proxy-settings.ts';
import * as schema from './schemas.ts';
import { tenantHeaderNames } from './tenant.ts';

/** Where the backend is, and how it is queried. */
export const prometheusOptions = {
  prometheusUrl: option({
    flag: 'prometheus.url',
    value: 'URL',
    schema: schema.httpUrl,
    help: 'Base URL of Prometheus or a compatible query API (required), as in --prometheus.url=http://localhost:9090. To try evictrank without one, use npm run demo in a clone.',
  }),
  prometheusDialect: option({
    flag: 'prometheus.dialect',
    value: 'NAME',
    default: 'auto',
    schema: z.enum(
      ['auto', 'prometheus', 'thanos', 'mimir', 'victoriametrics'],
      'must be auto, prometheus, thanos, mimir (also for Cortex) or victoriametrics',
    ),
    help: 'Type of the backend: prometheus, thanos, mimir (also for Cortex) or victoriametrics. auto suits Prometheus and Thanos.',
  }),
  prometheusHttpMethod: option({
    flag: 'prometheus.http-method',
    value: 'METHOD',
    default: 'POST',
    schema: z.enum(['POST', 'GET'], 'must be POST or GET'),
    help: 'HTTP method of queries: POST, or GET for a gateway that allows only reading.',
  }),
  prometheusTimeoutMs: option({
    flag: 'prometheus.timeout',
    value: 'DURATION',
    default: '30s',
    schema: schema.duration({ min: '1s', max: '10m' }),
    help: 'Maximum time per query. Raise it if the backend allows longer queries.',
  }),
  prometheusConcurrency: option({
    flag: 'prometheus.concurrency',
    value: 'N',
    default: 'auto',
    schema: schema.concurrency,
    help: 'Maximum concurrent queries of a command or of the service. auto is 16 for the service, and 4 to 32 for a command, depending on the size of the cluster. A backend that refuses queries as busy gets fewer for a while.',
  }),
  prometheusMaxBodyBytes: option({
    flag: 'prometheus.max-body-bytes',
    value: 'BYTES',
    default: '268435456',
    schema: schema.wholeNumber({ min: 1_048_576, max: 2_147_483_647 }),
    help: 'Maximum size of an uncompressed response. The largest one of a 150,000-pod cluster is about 60 MB.',
  }),
  prometheusBearerTokenFile: textOption({
    flag: 'prometheus.bearer-token-file',
    value: 'FILE',
    help: 'File with a bearer token. Reread for every query, so it can rotate.',
  }),
  prometheusUsername: textOption({
    flag: 'prometheus.username',
    value: 'NAME',
    help: 'User for basic auth; needs --prometheus.password-file.',
  }),
  prometheusPasswordFile: textOption({
    flag: 'prometheus.password-file',
    value: 'FILE',
    help: 'File with the password for basic auth. Reread for every query.',
  }),
  prometheusHeaders: option({
    flag: 'prometheus.header',
    value: '"NAME: VALUE"',
    schema: schema.headers,
    help: 'Header for every query, such as "X-Scope-OrgID: team-a". Can be repeated. Put secrets in the settings file or the environment.',
    isList: true,
    withoutSecret: (text) =>
      /^x-scope-orgid:/i.test(text) ? text : `${/^[\w-]+(?=:)/.exec(text) ?? 'NAME'}: VALUE`,
  }),
  prometheusTenant: option({
    flag: 'prometheus.tenant',
    value: 'ID',
    default: '',
    schema: schema.optionalHeaderValue,
    help: 'Tenant of Mimir, Cortex or Thanos, sent as X-Scope-OrgID and THANOS-TENANT. For VictoriaMetrics, the tenant is part of the URL.',
  }),
  prometheusCaFile: textOption({
    flag: 'prometheus.ca-file',
    value: 'FILE',
    help: 'PEM file with the certificate authorities to trust instead of the built-in ones.',
  }),
  prometheusCertFile: textOption({
    flag: 'prometheus.cert-file',
    value: 'FILE',
    help: 'PEM file with a client certificate; needs --prometheus.key-file.',
  }),
  prometheusKeyFile: textOption({
    flag: 'prometheus.key-file',
    value: 'FILE',
    help: 'PEM file with the key of the client certificate.',
  }),
  prometheusServerName: textOption({
    flag: 'prometheus.server-name',
    value: 'NAME',
    help: 'Name expected in the server certificate if it differs from the host in the URL.',
  }),
  prometheusInsecureSkipVerify: flagOption({
    flag: 'prometheus.insecure-skip-verify',
    help: 'Accept any server certificate. Only for tests.',
  }),
  ...loginOptions,
  ...proxyOptions,
  prometheusSelector: option({
    flag: 'prometheus.selector',
    value: 'MATCHERS',
    default: '',
    schema: schema.labelMatchers,
    help: 'Label matchers added to every query, such as cluster="prod", to select one cluster in a shared store.',
  }),
} as const satisfies OptionTable;

/** A setting that fills the Authorization header. */
interface LoginSetting {
  readonly name: string;
  isUsed(settings: Partial<Settings<typeof prometheusOptions>>): boolean;
}

const fixedLogins: readonly LoginSetting[] = [
  { name: '--prometheus.username', isUsed: (c) => c.prometheusUsername !== undefined },
  { name: '--prometheus.bearer-token-file', isUsed: (c) => c.prometheusBearerTokenFile !== undefined },
  {
    name: 'an Authorization header',
    isUsed: (c) =>
      Object.keys(c.prometheusHeaders ?? {}).some((name) => name.toLowerCase() === 'authorization'),
  },
];
const renewingLogins = loginNames.map(
  (name): LoginSetting => ({ name: loginFlag(name), isUsed: (c) => usesLogin(c, name) }),
);
const loginConflicts = renewingLogins.flatMap((one, i): Combination<typeof prometheusOptions>[] =>
  [...renewingLogins.slice(i + 1), ...fixedLogins].map((other) => ({
    isBroken: (c) => one.isUsed(c) && other.isUsed(c),
    problem: `${one.name} and ${other.name} are different logins: set only one`,
  })),
);

export const prometheusCombinations: readonly Combination<typeof prometheusOptions>[] = [
  ...loginConflicts,
  ...loginCombinations,
  ...proxyCombinations,
  {
    isBroken: (c) => (c.prometheusUsername === undefined) !== (c.prometheusPasswordFile === undefined),
    problem: 'set both --prometheus.username and --prometheus.password-file, or neither',
  },
  {
    isBroken: (c) => (c.prometheusCertFile === undefined) !== (c.prometheusKeyFile === undefined),
    problem: 'set both --prometheus.cert-file and --prometheus.key-file, or neither',
  },
  {
    isBroken: (c) => fixedLogins.filter(({ isUsed }) => isUsed(c)).length > 1,
    problem:
      'only one of --prometheus.username, --prometheus.bearer-token-file and an Authorization header can be used',
  },
  {
    isBroken: (c) => c.prometheusTenant !== undefined && tenantHeaderNames(c.prometheusDialect).length === 0,
    problem:
      '--prometheus.tenant needs --prometheus.dialect=auto, mimir or thanos. For other backends, put the tenant in the URL or in --prometheus.header',
  },
  {
    isBroken: ({ prometheusHeaders = {}, ...c }) =>
      c.prometheusTenant !== undefined &&
      Object.keys(prometheusHeaders).some((name) =>
        tenantHeaderNames(c.prometheusDialect).includes(name.toLowerCase()),
      ),
    problem: 'set the tenant with --prometheus.tenant or with --prometheus.header, not both',
  },
];

const alsoForServices: readonly (keyof typeof prometheusOptions)[] = [
  'prometheusDialect',
  'prometheusTenant',
  'prometheusTimeoutMs',
  'prometheusConcurrency',
  'prometheusMaxBodyBytes',
  'prometheusSelector',
];

/**
 * Flags that apply only to `--prometheus.url`, not to `--prometheus.service`: logins, headers, TLS, proxies and the HTTP method.
 */
export const urlOnlyFlags: readonly string[] = Object.entries(prometheusOptions)
  .filter(([name]) => !['prometheusUrl', ...alsoForServices].includes(name))
  .map(([, { flag }]) => flag);
