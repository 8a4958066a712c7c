import { loadConfig } from '../../src/config/options.ts';
import { type QueryScope, queryScope } from '../../src/inputs/queries/scope.ts';

/** The scope of queries with default settings. */
export const plainScope: QueryScope = queryScope(
  loadConfig({ flags: { 'prometheus.url': 'http://localhost:9090' }, environment: {} }),
);
