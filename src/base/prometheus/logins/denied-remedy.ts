import { loginFlag, loginNames, usesLogin } from '../../config/login-settings.ts';
import type { PrometheusSettings } from '../settings.ts';
import { loginMethods } from './methods.ts';

/** What to do about 401 and 403, for the login in use. */
export function deniedRemedy(settings: PrometheusSettings, message = ''): string {
  // Mimir and Cortex answer this to a query without a tenant.
  if (message.includes('no org id')) return 'name the tenant with --prometheus.tenant';
  const used = loginNames.find((name) => usesLogin(settings, name));
  if (used !== undefined) return loginMethods[used].ifDenied;
  const { hostname } = new URL(settings.prometheusUrl);
  const needed = loginNames.find((name) => loginMethods[name].hosts?.test(hostname));
  if (settings.prometheusBearerTokenFile !== undefined && needed !== 'sigv4') {
    return 'check that the bearer token has not expired and may query, and the tenant';
  }
  if (needed !== undefined)
    return `log in to ${loginMethods[needed].title} with ${loginFlag(needed)}: see docs/reference/backends.md`;
  if (settings.prometheusUsername !== undefined) return 'check the user, the password and the tenant';
  if (settings.prometheusCertFile !== undefined || Object.keys(settings.prometheusHeaders).length > 0) {
    return 'check the client certificate, the headers and the tenant';
  }
  return 'set a login, such as --prometheus.bearer-token-file, or check the tenant: see docs/reference/backends.md';
}
