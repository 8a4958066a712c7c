import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { type FailureKind, PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { scenarioSeries } from './scenarios.ts';

const nowMs = Date.now();
let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(scenarioSeries('outage', { name: '' }, nowMs));
});
afterAll(() => prometheus?.stop());

/** Returns a refresh in which the chosen queries fail. */
function refresherFailingAs(kind: FailureKind) {
  const flags = { 'prometheus.url': [prometheus.url], 'window.duration': ['1h'] };
  const config = loadConfig({ flags, environment: {} });
  const real = createPrometheusClient(config);
  onTestFinished(() => real.close());
  let fails: (id: string) => boolean;
  const refusal = (id: string) =>
    fails(id) && Promise.reject(new PrometheusError({ kind, message: 'gone' }, { id, url: prometheus.url }));
  const client: PrometheusClient = {
    instant: (query) => refusal(query.id) || real.instant(query),
    range: (query) => refusal(query.id) || real.range(query),
  };
  const { refresh } = createRefresher(config, { client, scope: queryScope(config) }, silentLogger);
  return (chosen: typeof fails = () => false) => {
    fails = chosen;
    return refresh(nowMs, createStageTimes());
  };
}

const headroomIn = ({ nodes }: Snapshot) => nodes.map(({ headroom }) => headroom);

describe.each(['unreachable', 'unavailable', 'timeout'] as const)(
  'a refresh with queries that fail as %s',
  (kind) => {
    it('fails or keeps the headroom, at whichever query an outage begins', async () => {
      let sent = Infinity;
      for (let answered = 0; answered < sent; answered++) {
        const refresh = refresherFailingAs(kind);
        const whole = headroomIn(await refresh());
        expect(whole[0]?.nodeBytes).toBeGreaterThan(0);
        sent = 0;
        await refresh(() => ++sent > answered).then(
          (snapshot) => expect(headroomIn(snapshot), `after ${answered} answers`).toEqual(whole),
          (error) => {
            expect(error).toMatchObject({ kind });
            sent = Infinity;
          },
        );
      }
    });

    it('fails if nothing is answered after a lost input, unless there is no earlier data', async () => {
      const refresh = refresherFailingAs(kind);
      const fails = (id: string) => id === 'node_working_set' || id === 'store_lag';
      expect((await refresh(fails)).inputs).toContainEqual(expect.objectContaining({ outcome: 'failed' }));
      await expect(refresh(fails)).rejects.toMatchObject({ kind });
    });

    it.each(['node_working_set', 'store_lag'])('succeeds if only %s fails', async (failing) => {
      const refresh = refresherFailingAs(kind);
      const { nodes } = await refresh();
      expect((await refresh((id) => id === failing)).nodes).toHaveLength(nodes.length);
    });
  },
);
