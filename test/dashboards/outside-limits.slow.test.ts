/** What Grafana and other stores than Prometheus allow. */
import { expect, onTestFinished, test } from 'vitest';
import { changeTableTitle } from '../../dashboards/source/workload-tables.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { boards, panelOf, textsOf } from './shown.ts';
import { answersOf, type Board, interpolate, isReal, withHidden } from './store.ts';

const all = [...boards];
const endSeconds = 1_760_437_800;
const indexer = { namespace: 'search', workload: 'indexer', workload_kind: 'SparkApplication' };

async function storeWith(series: readonly Record<string, string>[]) {
  const prometheus = await startPrometheusWith(
    series.map((labels) => ({ labels, timesMs: [1000 * (endSeconds - 60)], values: [1] })),
  );
  onTestFinished(() => prometheus.stop());
  return { prometheus, endSeconds };
}

test.each(all)('%s avoids what Azure, older VictoriaMetrics and the schema of Grafana refuse', (_, board) => {
  const text = JSON.stringify(board).replaceAll('\\"', '"');
  expect(text).not.toContain('label_values');
  // A label that is joined into itself, other than as the first part.
  expect(text.match(/, "(\w+)", "[^"$\w]+", (?:"\w+", )+"\1"[,)]/g)).toBeNull();
  for (const [, id] of text.matchAll(/"ids":\[(\d+)\]/g)) {
    expect(Number(id)).toBeLessThanOrEqual(255);
    expect(board.panels.map((panel) => panel.id)).toContain(Number(id));
  }
});

test.each([300, 500, 2_000])(
  'no query exceeds 16 KiB with %i killed pods, and none of them is lost',
  async (count) => {
    const names = Array.from(
      { length: count },
      (_, i) => `${i}-exec-${10_000 + i}`.padEnd(58, 'a') + (10_000 + i),
    );
    const store = await storeWith([
      ...[metrics.workloadMemoryPeak, metrics.workloadMemoryRequest].map(({ name }) => ({
        __name__: name,
        ...indexer,
      })),
      ...names.flatMap((pod): Record<string, string>[] => [
        { __name__: 'kube_pod_container_status_last_terminated_reason', reason: 'OOMKilled', pod },
        { __name__: 'kube_pod_status_reason', reason: 'Evicted', pod },
        { __name__: 'kubelet_evictions', instance: pod },
        { __name__: metrics.podInfo.name, ...indexer, pod },
      ]),
    ]);
    for (const [file, board] of all) {
      const chosen = { pod: '', ...(await withHidden(store, board)) };
      const queries = [
        ...board.panels.flatMap(({ targets = [] }) => targets),
        ...(board.annotations.list ?? []),
      ];
      const range = { endSeconds, rangeSeconds: 3600, stepSeconds: 60 };
      const lengths = queries.map(({ expr }) => interpolate(expr, range, chosen).length);
      expect(Math.max(...lengths), file).toBeLessThan(16_384);
    }
    const { killed_pods, evicting_kubelets } = await withHidden(store, boards.get('cluster.json') as Board);
    for (const pattern of [killed_pods, evicting_kubelets].map((list) => new RegExp(`^(?:${list})$`)))
      expect(names.filter((name) => !pattern.test(name))).toEqual([]);
  },
);

test('without any amounts, Grafana still joins 5,000 workloads by their names', async () => {
  const store = await storeWith(
    Array.from({ length: 5_000 }, (_, i) => ({ ...indexer, workload: `w${i}` })).flatMap((labels) =>
      [metrics.workloadPlanStatus, metrics.workloadEarliestRank].map(({ name }) => ({
        __name__: name,
        ...labels,
      })),
    ),
  );
  const panel = panelOf('workloads.json', changeTableTitle);
  const answers = await answersOf(store, panel);
  expect(answers.filter(({ series }) => !series.some(isReal))).not.toEqual([]);
  for (const { series } of answers)
    expect(Object.keys(series[0]?.metric ?? {})).toEqual(expect.arrayContaining(['namespace', 'workload']));
  const [columns = []] = await textsOf(panel, answers);
  expect(Object.fromEntries(columns).Workload).toHaveLength(5_000);
});
