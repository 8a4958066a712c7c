/** Specs are read once for many hours. The result must be that of reading each hour. */
import { expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { type HourRange, hourAt } from '../../../src/base/foundation/time.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { askSpecs } from '../../../src/rank/inputs/ledger/spec-inputs.ts';
import { hoursIn, rangesOf } from '../../../src/rank/ledger/hour-states.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { ago, deployed, nowMs, world } from './world.ts';

const sizes = { request: mi(512), limit: mi(1024), usage: mi(400) };
const day = { first: hourAt(nowMs) - 23, last: hourAt(nowMs) };

function withChanges(one: WrittenSeries): WrittenSeries[] {
  const { __name__: metric, pod } = one.labels;
  if (metric === 'kube_pod_container_resource_limits' && pod === 'dipped-a1-x')
    return [{ ...one, values: one.timesMs.map((atMs) => mi(atMs > ago(12) && atMs < ago(9) ? 600 : 1024)) }];
  if (metric !== 'kube_pod_container_info' || pod !== 'patched-a1-x') return [one];
  const at = one.timesMs.findIndex((atMs) => atMs > ago(7));
  return [
    { ...one, timesMs: one.timesMs.slice(0, at), values: one.values.slice(0, at) },
    {
      labels: { ...one.labels, image: 'app:2' },
      timesMs: one.timesMs.slice(at),
      values: one.values.slice(at),
    },
  ];
}

async function pointsOf(client: PrometheusClient, ranges: readonly HourRange[]): Promise<string[]> {
  const answers = await Promise.all(ranges.map((hours) => askSpecs({ client, scope, timeMs: nowMs, hours })));
  return answers
    .flat()
    .flatMap(({ labels, hours, values }) =>
      hours.map((hour, i) => `${Object.entries(labels).sort()} ${hour} ${values[i]}`),
    )
    .sort();
}

test('only pods that changed are read hour by hour, unless another answer is empty', async () => {
  const pods = [
    ...['steady-a1-x', 'dipped-a1-x', 'patched-a1-x'].map((name) => deployed(name, [99], sizes)),
    deployed('brief-a1-x', [15.2, 10.2], sizes),
  ];
  const real = clientFor((await world(pods, (all) => all.flatMap(withChanges))).url);
  const hourly = await pointsOf(real, rangesOf(hoursIn(day), 1));
  const readByHour = new Set<string | undefined>();
  const watched: PrometheusClient = {
    instant: real.instant,
    async range(query) {
      const answer = await real.range(query);
      for (const { labels } of answer.rows) if (labels.container) readByHour.add(labels.pod);
      return answer;
    },
  };
  expect(await pointsOf(watched, [day])).toEqual(hourly);
  expect(readByHour).toEqual(new Set(['dipped-a1-x', 'patched-a1-x']));

  for (const lost of [/"lowest_limit"/, /^(?!.*"spec_part", "pod").*"spec_part", "limit"/]) {
    const emptied: PrometheusClient = {
      range: real.range,
      instant: async (query) => (lost.test(query.query) ? { rows: [], notices: [] } : real.instant(query)),
    };
    expect(await pointsOf(emptied, [day])).toEqual(hourly);
  }
});
