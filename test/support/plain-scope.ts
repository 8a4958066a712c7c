import { loadConfig } from '../../src/base/config/options.ts';
import { type QueryScope, queryScope } from '../../src/rank/inputs/queries/scope.ts';

/** The scope of queries with default settings. */
export const plainScope: QueryScope = queryScope(
  loadConfig({ flags: { 'prometheus.url': 'http://localhost:9090' }, environment: {} }),
);
