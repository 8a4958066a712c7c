import { expect, onTestFinished, test } from 'vitest';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { boards, panelOf, variablesOf } from './shown.ts';
import { answersOf, ask, type Chosen, type Series, type Store, type Target } from './store.ts';

/** evictrank ran only in the last two of these hours. */
const day = { rangeSeconds: 24 * 3600, stepSeconds: 3600 };
const byHour = 'Peak / request by hour, for the 8 highest';
const valuesOf = (series: readonly Series[]): number[] =>
  series.flatMap(({ samples }) => samples.map(([, value]) => value));
const sumOf = (series: readonly Series[]): number => valuesOf(series).reduce((sum, one) => sum + one, 0);

/** The panels that show the time before evictrank was installed. */
export function historyAnswers(storeOf: () => Store): void {
  async function drawn(file: string, title: string, choice?: Chosen, store = storeOf()) {
    const answers = await answersOf(
      store,
      panelOf(file, title),
      await variablesOf(store, file, choice, day),
      day,
    );
    return answers.map(({ series }) => series);
  }

  /** The first step starts before the range. */
  function startMs(): number {
    const start = storeOf().endSeconds - day.rangeSeconds;
    return 1000 * (start - (start % day.stepSeconds));
  }
  const isDrawn = (atMs: number): boolean => atMs > startMs() && atMs <= 1000 * storeOf().endSeconds;

  test('select all pods of each workload, also replaced ones, and no others', async () => {
    const { cluster, snapshot } = storeOf();
    for (const { workload } of snapshot.workloads.filter((one) => one.workload.kind !== 'Node')) {
      const { namespace, kind, name } = workload;
      const { pods } = await variablesOf(storeOf(), 'workload.json', {
        namespace,
        workload: name,
        workload_kind: kind,
      });
      const others = cluster.pods.filter((pod) => pod.namespace === namespace);
      expect(
        others.filter((pod) => new RegExp(`^(?:${pods})$`).test(pod.name)).map((pod) => pod.name),
        name,
      ).toEqual(others.filter((pod) => pod.workload.name === name).map((pod) => pod.name));
    }
  });

  test('draw the peak of a workload, with its request and limit in every step', async () => {
    const summary = storeOf().snapshot.workloads.find(({ workload }) => workload.name === 'indexer');
    const [pods = [], limit = [], request = []] = await drawn('workload.json', 'Usage of each pod');
    expect(pods.map(({ samples }) => samples.length)).toEqual([25, 25, 25]);
    expect(Math.max(...valuesOf(pods)) / (summary?.peakBytes ?? 0)).toBeCloseTo(1, 2);
    expect(valuesOf(limit)).toEqual(Array(25).fill(summary?.limitBytes));
    expect(valuesOf(request)).toEqual(Array(25).fill(summary?.requestBytes));
  });

  test('have a row for each of the highest ratios, which reaches that ratio', async () => {
    const highest = storeOf()
      .snapshot.workloads.flatMap(({ workload, peakBytes, requestBytes }) =>
        peakBytes && requestBytes && workload.kind !== 'Node'
          ? [[workload.name, peakBytes / requestBytes] as const]
          : [],
      )
      .sort(([, a], [, b]) => b - a)
      .slice(0, 8);
    const rows = (await drawn('workloads.json', byHour)).slice(0, 2).flat();
    expect(
      Object.fromEntries(rows.map((row) => [row.metric.workload, Math.max(...valuesOf([row]))])),
    ).toEqual(Object.fromEntries(highest.map(([name, ratio]) => [name, expect.closeTo(ratio, 1)])));
  });

  test('show a leak as a rise and a fall, although one of its pods is always nearly full', async () => {
    const [rows = [], , leaking = []] = await drawn('workloads.json', byHour);
    expect(leaking.map(({ metric }) => metric.workload)).toEqual(['indexer']);
    expect(Math.min(...valuesOf(rows.filter(({ metric }) => metric.workload === 'indexer')))).toBeGreaterThan(
      1.5,
    );
    expect(Math.min(...valuesOf(leaking))).toBeLessThan(1);
    expect(Math.max(...valuesOf(leaking))).toBeGreaterThan(2);
  });

  test('tell similar names apart, add up containers, and find the pods of operators', async () => {
    const timesMs = [1000 * (storeOf().endSeconds - 60)];
    const one = (name: string, value: number, labels: Record<string, string>) => ({
      labels: { __name__: name, namespace: 'a', ...labels },
      timesMs,
      values: [value],
    });
    const usage = (pod: string, value: number, labels = {}) =>
      one('container_memory_working_set_bytes', value, { pod, ...labels });
    const workloads = {
      api: 'Deployment',
      'api-2': 'StatefulSet',
      'api-web': 'DaemonSet',
      'db:main': 'Cluster',
    };
    const prometheus = await startPrometheusWith([
      ...Object.entries(workloads).flatMap(([workload, workload_kind]) =>
        [
          metrics.workloadMemoryPeak,
          metrics.workloadMemoryRequest,
          metrics.workloadReplicas,
          metrics.workloadEarliestRank,
        ].map(({ name }) => one(name, 1, { workload, workload_kind })),
      ),
      one(metrics.podInfo.name, 1, { pod: 'db-main-1', workload: 'db:main', workload_kind: 'Cluster' }),
      usage('api-7d9f8b6c5d-x7k2p', 1, { container: 'app', image: 'app' }),
      usage('api-7d9f8b6c5d-x7k2p', 2, { container: 'proxy', image: 'proxy' }),
      usage('api-7d9f8b6c5d-x7k2p', 90, { namespace: 'b' }),
      usage('api-2-0', 4),
      usage('api-web-x7k2p', 5),
      usage('db-main-1', 6),
    ]);
    onTestFinished(() => prometheus.stop());
    const store = { ...storeOf(), prometheus };
    const wanted = { api: 3, 'api-2': 4, 'api-web': 5, 'db:main': 6 };
    const rows = (await drawn('workloads.json', byHour, {}, store)).flat();
    expect(Object.fromEntries(rows.map((row) => [row.metric.workload, sumOf([row])]))).toEqual(wanted);
    for (const [workload, bytes] of Object.entries(wanted)) {
      const [pods = []] = await drawn(
        'workload.json',
        'Usage of each pod',
        { namespace: 'a', workload },
        store,
      );
      expect(valuesOf(pods), workload).toEqual([bytes]);
    }
  });

  const killsOf = (workload?: string): number =>
    storeOf()
      .cluster.pods.filter((pod) => workload === undefined || pod.workload.name === workload)
      .flatMap(({ containers }) => containers.flatMap(({ restarts }) => restarts))
      .filter(({ atMs, reason }) => reason === 'OOMKilled' && isDrawn(atMs)).length;
  const evicted = () =>
    storeOf().cluster.pods.filter(({ end }) => end?.reason === 'Evicted' && isDrawn(end.atMs));

  test('count the evictions and kills of the cluster', async () => {
    const [evictions = [], kills = []] = await drawn('cluster.json', 'Evictions and OOM kills');
    const forMemory = storeOf().cluster.nodes.flatMap(({ evictedMs }) => evictedMs.filter(isDrawn)).length;
    const forDisk = 1;
    expect([sumOf(evictions), sumOf(kills)]).toEqual([forMemory + forDisk, killsOf()]);
    expect(Math.min(forMemory, killsOf())).toBeGreaterThan(1);
  });

  test('mark each kill and eviction of a workload once', async () => {
    const marks = async (name: string, choice: Chosen): Promise<number> => {
      const mark = boards.get('workload.json')?.annotations.list?.find((one) => one.name === name);
      const chosen = await variablesOf(storeOf(), 'workload.json', choice);
      const rangeSeconds = storeOf().endSeconds - startMs() / 1000;
      return valuesOf(await ask(storeOf(), { ...(mark as Pick<Target, 'expr'>), rangeSeconds }, chosen))
        .length;
    };
    const kills = (await drawn('workload.json', 'Usage of each pod')).slice(-2).flat();
    expect(sumOf(kills)).toBe(killsOf('indexer'));
    const gone = evicted().filter(({ workload }) => workload.name === 'thumbnailer');
    expect(gone).not.toEqual([]);
    expect(await marks('Evictions', { namespace: 'media', workload: 'thumbnailer' })).toBe(gone.length);
  });

  test('count a kill that ends a Job once, and not twice if the container restarts', async () => {
    const minutes = (name: string, pod: string, from: number, to: number) => {
      const timesMs = Array.from(
        { length: from - to },
        (_, i) => 1000 * (storeOf().endSeconds - 60 * (from - i)),
      );
      const labels = {
        __name__: `kube_pod_container_status_${name}`,
        reason: 'OOMKilled',
        pod,
        container: 'main',
      };
      return { labels, timesMs, values: timesMs.map(() => 1) };
    };
    const prometheus = await startPrometheusWith([
      minutes('terminated_reason', 'job', 300, 0),
      minutes('terminated_reason', 'restarted', 30, 29),
      minutes('last_terminated_reason', 'restarted', 29, 0),
    ]);
    onTestFinished(() => prometheus.stop());
    const [, , ended = []] = await drawn(
      'cluster.json',
      'Evictions and OOM kills',
      {},
      { ...storeOf(), prometheus },
    );
    expect(valuesOf(ended)).toEqual([1]);
  });
}
