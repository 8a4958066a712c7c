import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { answerApi } from '../../../src/show/service/api.ts';
import { listen, type WebServer } from '../../../src/show/service/listen.ts';
import { createServiceMetrics } from '../../../src/show/service/metrics/service-metrics.ts';
import { createWebApp } from '../../../src/show/service/server.ts';
import type { RefreshState } from '../../../src/show/service/shared/refresh-state.ts';
import { withoutPast } from '../service/api/api-server.ts';

/** The real HTTP server with the built page, serving the snapshot of a test. */
export function servePage(snapshot: () => Snapshot | undefined, port = 0): Promise<WebServer> {
  const common = {
    state: (): RefreshState => {
      const current = snapshot();
      return current === undefined ? {} : { snapshot: current, lastOutcome: 'ok', lastFinishedAtMs: 1 };
    },
    clock: () => (snapshot()?.evaluatedAtMs ?? 0) + 1_000,
    version: '1.2.3',
    intervalMs: 60_000,
    logger: silentLogger,
  };
  // A window without pods.
  const api = { ...common, podHours: () => undefined, past: withoutPast(404) };
  const app = createWebApp({
    ...common,
    ask: (request) => answerApi(request, api),
    packed: () => undefined,
    service: createServiceMetrics({ version: '1.2.3' }),
  });
  return listen(app, { host: '127.0.0.1', port });
}
