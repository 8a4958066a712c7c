// A service that compares with its last answer, against one that asks Prometheus for all growth each minute.
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RankedNode } from '../../src/rank/ranking/ranked-node.ts';
import { growthAt } from '../../src/sources/outlook/container-runs.ts';
import { createLimitScanner, scanLimits } from '../../src/sources/outlook/limit-scan.ts';
import { clientFor } from '../base/prometheus/settings.ts';
import { startPrometheusWithParts } from '../long/real-cluster/scrapes.ts';
import { fixedMoment } from '../support/moment.ts';
import { plainScope } from '../support/plain-scope.ts';
import type { TestPrometheus } from '../support/prometheus.ts';

const limit = 1e9;
const at = (minute: number) => fixedMoment() + (minute - 60) * 60_000;
const minutes = Array.from({ length: 240 }, (_, i) => i - 180);
const rising = (from: number, start: number, perMinute: number) => (minute: number) =>
  Math.min(0.99, from + Math.max(0, minute - start) * perMinute);
const leaks = {
  sudden: rising(0.45, 1, 0.025),
  late: rising(0.5, 18, 0.03),
  small: rising(0.1, 2, 0.03),
  slow: rising(0.7, -25, 0.002),
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWithParts(
    Object.entries({ ...leaks, steady: () => 0.8 }).flatMap(([pod, ratioAt]) => {
      const row = (more: object, ratio: (minute: number) => number) => ({
        labels: { namespace: 'a', pod, container: 'app', ...more },
        timesMs: minutes.map(at),
        values: minutes.map((minute) => limit * ratio(minute)),
      });
      return [
        row({ __name__: 'container_memory_rss' }, ratioAt),
        row({ __name__: 'kube_pod_container_resource_limits', resource: 'memory' }, () => 1),
      ];
    }),
  );
});
afterAll(() => prometheus?.stop());

it('follows each leak by the minute in which it can be announced, and no steady container', async () => {
  const backend = {
    client: clientFor(prometheus.url),
    scope: plainScope,
    nodes: [{ pods: [] }, { pods: [] }] as unknown as RankedNode[],
  };
  const scan = createLimitScanner();
  const announced = new Set<string>();
  for (let minute = 0; minute < 45; minute++) {
    const question = { ...backend, timeMs: at(minute) };
    const [paced, fresh] = await Promise.all([scan(question), scanLimits(question)]);
    expect(paced.pods).not.toContain('steady');
    for (const [key, runs] of fresh.runs) {
      if (growthAt(runs, at(minute), limit) === undefined) continue;
      announced.add(key);
      expect([...paced.runs.keys()], `minute ${minute}`).toContain(key);
    }
  }
  expect(announced.size).toBe(Object.keys(leaks).length);
});
