import { expect, it } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { headersWithTenant } from '../../../src/base/config/tenant.ts';

const load = (flags: object) =>
  loadConfig({
    flags: { 'prometheus.url': 'http://localhost', ...flags },
    environment: {},
    fileText: 'prometheus.tenant: a',
  });

it.each([
  ['mimir', 'x-scope-orgid'],
  ['thanos', 'thanos-tenant'],
])('names the tenant for %s in %s', (dialect, header) => {
  expect(headersWithTenant(load({ 'prometheus.dialect': dialect }))).toEqual({ [header]: 'a' });
});

it('names the tenant for both without a dialect', () => {
  expect(headersWithTenant(load({}))).toEqual({ 'x-scope-orgid': 'a', 'thanos-tenant': 'a' });
});

it.each([
  [{ 'prometheus.dialect': 'victoriametrics' }, /needs --prometheus.dialect/],
  [{ 'prometheus.dialect': 'mimir', 'prometheus.header': ['X-Scope-OrgID: b'] }, /not both/],
  [{ 'prometheus.dialect': 'mimir', 'prometheus.tenant': 'a\nb' }, /HTTP allows/],
])('refuses a tenant with %j', (flags, message) => {
  expect(() => load(flags)).toThrow(message);
});
