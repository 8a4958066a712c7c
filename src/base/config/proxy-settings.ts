import { type Combination, type OptionTable, option } from './load.ts';
import { flagOption, textOption } from './option-kinds.ts';
import * as schema from './schemas.ts';

export const proxyOptions = {
  prometheusProxyUrl: option({
    flag: 'prometheus.proxy-url',
    value: 'URL',
    default: '',
    schema: schema.optionalUrl('http://proxy.example.com:3128', '--prometheus.proxy-credentials-file'),
    help: 'HTTP proxy for queries and logins.',
  }),
  prometheusNoProxy: option({
    flag: 'prometheus.no-proxy',
    value: 'HOST,…',
    schema: schema.nameList,
    help: 'Domains, IP addresses and CIDR ranges that are reached without --prometheus.proxy-url. Can be repeated.',
    isList: true,
  }),
  prometheusProxyFromEnvironment: flagOption({
    flag: 'prometheus.proxy-from-environment',
    help: 'Use HTTP_PROXY, HTTPS_PROXY and NO_PROXY, which are ignored otherwise.',
  }),
  prometheusProxyCredentialsFile: textOption({
    flag: 'prometheus.proxy-credentials-file',
    value: 'FILE',
    help: 'File with USER:PASSWORD for the proxy.',
  }),
} as const satisfies OptionTable;

export const proxyCombinations: readonly Combination<typeof proxyOptions>[] = [
  {
    isBroken: (c) => c.prometheusProxyUrl !== undefined && c.prometheusProxyFromEnvironment === true,
    problem: 'set --prometheus.proxy-url or --prometheus.proxy-from-environment, not both',
  },
  {
    isBroken: ({ prometheusNoProxy = [], ...c }) =>
      prometheusNoProxy.length > 0 && c.prometheusProxyUrl === undefined,
    problem:
      '--prometheus.no-proxy needs --prometheus.proxy-url. With a proxy from the environment, set NO_PROXY',
  },
  {
    isBroken: (c) =>
      c.prometheusProxyCredentialsFile !== undefined &&
      c.prometheusProxyUrl === undefined &&
      c.prometheusProxyFromEnvironment !== true,
    problem:
      '--prometheus.proxy-credentials-file needs --prometheus.proxy-url or --prometheus.proxy-from-environment=true',
  },
];
