import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { podTableTitle } from '../../dashboards/source/pod-tables.ts';
import { changeTableTitle, workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { compareText } from '../../src/base/foundation/text.ts';
import { planStatuses } from '../../src/explain/sizing/plan-entry.ts';
import { savingRowsOf } from '../../src/plan/review/saving-table.ts';
import { joinKey } from '../../src/rank/cluster/names/keys.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { savingWorkloads } from '../../src/show/service/metrics/saving-gauges.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { dueFlags, type ReviewJson, reviewOutput } from '../support/review.ts';
import { scrapedSeries } from './exported-history.ts';
import { panelOf, rowsAt, valuesAt } from './shown.ts';
import { answersOf, choices, isReal, type Store } from './store.ts';

const file = 'workloads.json';

type Reviewed = ReviewJson['workloads'][number];

function wordOf({ status, requestBytes, plannedRequestBytes }: Reviewed): string | null {
  if (status !== 'ready') return status && planStatuses[status];
  return Number(plannedRequestBytes) < Number(requestBytes) ? 'Lower' : 'Raise';
}

/** Compares Grafana with `evictrank review` on the same Prometheus. */
export function planAnswers(storeOf: () => Store): void {
  async function reviewOf(...flags: string[]): Promise<ReviewJson> {
    const { cluster, prometheus, snapshot } = storeOf();
    const window = `--window.duration=${snapshot.windowSeconds}s`;
    const all = ['--output=json', window, ...dueFlags, ...flags];
    return JSON.parse(await reviewOutput(cluster, prometheus.url, all));
  }
  let review: ReviewJson;
  beforeAll(async () => {
    review = await reviewOf();
  });

  async function totalsOf(store: Store, namespace = '.*') {
    const answers = await answersOf(store, panelOf(file, 'Patches add / free'), { ...choices, namespace });
    const [addedBytes, freedBytes] = answers.map(({ series }) => series[0]?.samples[0]?.[1]);
    const rows = await rowsAt(store, { file, title: changeTableTitle, choice: { namespace } });
    return { addedBytes, freedBytes, statuses: rows.map((row) => `${row.Status}`).sort(compareText) };
  }

  test.each(['.*', 'media'])('has its totals, for the namespaces %s', async (namespace) => {
    const { plan, workloads } = namespace === '.*' ? review : await reviewOf(`--namespace=${namespace}`);
    expect(plan?.addedBytes).toBeGreaterThan(0);
    expect(await totalsOf(storeOf(), namespace)).toEqual({
      addedBytes: plan?.addedBytes,
      freedBytes: plan?.freedBytes,
      statuses: workloads.flatMap((one) => wordOf(one) ?? []).sort(compareText),
    });
  });

  test('has its spare nodes and what it frees on Capacity, and the nodes of a chosen pool', async () => {
    const place = { file: 'capacity.json', title: 'Pools now and after the plan' };
    const rows = await rowsAt(storeOf(), place);
    const pools = review.capacity?.[0]?.pools ?? [];
    expect(pools.length).toBeGreaterThan(1);
    for (const { pool, spareNodes, nodes } of pools) {
      expect(rows.find(({ Pool }) => Pool === pool)?.['Survives failure of']?.split(' ')[0]).toBe(
        spareNodes === 0 ? 'No' : `${spareNodes ?? '–'}`,
      );
      expect(
        await rowsAt(storeOf(), { ...place, title: 'Nodes of each pool', choice: { pool } }),
      ).toHaveLength(nodes);
    }
  });

  test('has its totals on Capacity, in the tile and in each table', async () => {
    const sumsOf = async (title: string) =>
      (await answersOf(storeOf(), panelOf('capacity.json', title))).map(({ series }) =>
        series.filter(isReal).reduce((sum, { samples }) => sum + Number(samples[0]?.[1]), 0),
      );
    const { freedBytes, addedBytes } = review.plan ?? {};
    const heldBytes = review.savings?.reduce((sum, { bytes, readyBytes }) => sum + bytes - readyBytes, 0);
    expect(await sumsOf('Patches, all pools')).toEqual([freedBytes, addedBytes]);
    for (const group of ['team', 'namespace'])
      expect(await sumsOf(`Memory requests by ${group}, all pools`)).toEqual([
        freedBytes,
        heldBytes,
        addedBytes,
      ]);
  });

  test('has its verdict and its decisions on Capacity', async () => {
    const [verdict] = await rowsAt(storeOf(), { file: 'capacity.json', title: 'Is there enough memory?' });
    expect(verdict?.Verdict).toContain(review.capacity?.[0]?.summary[0]);
    const asked = review.workloads.flatMap(({ workload, decision }) =>
      decision ? `${workload}: ${decision.question}` : [],
    );
    const rows = await rowsAt(storeOf(), { file: 'capacity.json', title: 'Questions for owners, all pools' });
    expect(asked.length).toBeGreaterThan(1);
    expect(rows.map(({ Workload, Question }) => `${Workload}: ${Question}`).sort(compareText)).toEqual(
      asked.sort(compareText),
    );
    const tile = await valuesAt(storeOf(), { file: 'capacity.json', title: 'Open decisions' });
    expect(Object.values(tile)).toEqual([String(asked.length)]);
  });

  test('names no covered days for a raise', async () => {
    expect(await ofWorkload('Request per pod', 'batch', 'hourly-etl')).not.toHaveProperty('It covers');
  });

  test('counts no pod over its request for a job between runs', async () => {
    expect(Object.values(await ofWorkload('Pods over request', 'batch', 'hourly-etl'))).toEqual(['None']);
  });

  test('has its unused memory on Capacity, by what is in the way', async () => {
    const panel = panelOf('capacity.json', 'Where requests can be lowered, all pools');
    const answers = await answersOf(storeOf(), panel);
    const [bytes, counts] = answers.map(({ series }) =>
      Object.fromEntries(series.map(({ metric, samples }) => [metric.reason, samples[0]?.[1]])),
    );
    const rows = savingRowsOf(savingWorkloads(storeOf().snapshot).map(({ row }) => row));
    expect(rows).not.toEqual([]);
    expect(bytes).toEqual(Object.fromEntries(rows.map((row) => [row.reason, row.bytes])));
    expect(counts).toEqual(Object.fromEntries(rows.map((row) => [row.reason, row.workloads])));
  });

  test('has the status and the new request of each workload', async () => {
    const rows = await rowsAt(storeOf(), { file, title: changeTableTitle });
    const planned = review.workloads.filter(({ status }) => status !== null);
    expect(
      Object.fromEntries(
        rows
          .filter((row) => row.Status !== '–' || row['New request'] !== '–')
          .map((row) => [`${row.Namespace}/${row.Workload}`, [row.Status, row['New request']]]),
      ),
    ).toEqual(
      Object.fromEntries(
        planned.map((one) => {
          const { namespace, workload, status, plannedRequestBytes, recommendedRequestBytes } = one;
          const bytes =
            status === 'set_elsewhere' || one.replicas === 0
              ? recommendedRequestBytes
              : (one.killFixRequestBytes ?? plannedRequestBytes);
          return [`${namespace}/${workload}`, [wordOf(one), bytes ? `${bytes / mebibyte} Mi` : '–']];
        }),
      ),
    );
  });

  const ofWorkload = (title: string, namespace: string, workload: string) =>
    valuesAt(storeOf(), { file: 'workload.json', title, choice: { namespace, workload } });

  test('does not advise a cut that would evict pods', async () => {
    const captions = review.workloads.find(({ workload }) => workload === 'captions');
    expect(captions?.recommendedRequestBytes).toBeLessThan(captions?.requestBytes ?? 0);
    expect(await ofWorkload('Step to take', 'media', 'captions')).toEqual({
      [`${captions?.statusNote}`]: 'Unsafe',
    });
    const lines = await ofWorkload('Usage of each pod', 'media', 'captions');
    expect(lines).toHaveProperty('Request', '1 GiB');
    expect(lines).not.toHaveProperty('New request');
  });

  test('has the command for a change that is ready, and the line of its request', async () => {
    expect(await ofWorkload('Step to take', 'analytics', 'report-builder')).toEqual({
      'kubectl evictrank review -n analytics report-builder --write FOLDER': 'Lower',
    });
    const planned = review.workloads.find(({ workload }) => workload === 'report-builder');
    expect(await ofWorkload('Request per pod', 'analytics', 'report-builder')).toEqual({
      Request: '4096 Mi',
      'It covers': '1 day',
      'New request': `${(planned?.plannedRequestBytes ?? 0) / mebibyte} Mi`,
    });
    expect(await ofWorkload('Usage of each pod', 'analytics', 'report-builder')).toHaveProperty(
      'New request',
      `${(planned?.plannedRequestBytes ?? 0) / mebibyte} MiB`,
    );
  });

  test('has the whole command for a limit that must be raised, and the request that ends the kills', async () => {
    expect(await ofWorkload('Request per pod', 'media', 'transcoder')).toHaveProperty(
      'New request',
      '1024 Mi',
    );
    expect(await ofWorkload('Step to take', 'media', 'transcoder')).toEqual({
      'killed at 512Mi; it needs 1024Mi per pod: kubectl evictrank review -n media transcoder --raise-limits --write FOLDER':
        'Needs a decision',
    });
  });

  test('names the command that takes the flag of a note', async () => {
    const rows = await rowsAt(storeOf(), { file, title: changeTableTitle });
    const noteOf = (workload: string) => rows.find((row) => row.Workload === workload)?.Note;
    expect(noteOf('transcoder')).toBe(
      'killed at 512Mi; it needs 1024Mi per pod: run kubectl evictrank review --raise-limits',
    );
    expect(noteOf('captions')).toBe('a lower request would evict 1 pod of media/captions');
  });

  test('has one step for each workload', async () => {
    for (const one of review.workloads) {
      const { namespace, workload, workloadKind, replicas, recommendedRequestBytes } = one;
      if (replicas === 0 || workloadKind === 'Node') continue;
      const steps = Object.values(await ofWorkload('Step to take', namespace, workload));
      const unplanned = recommendedRequestBytes === null ? 'No recommendation' : 'No change';
      expect(
        steps.filter((step) => step !== 'Now'),
        workload,
      ).toEqual([wordOf(one) ?? unplanned]);
    }
  });

  test('shows for a team, and for no team, what it shows for their namespaces', async () => {
    const { snapshot, endSeconds } = storeOf();
    const namespaces = new Map([
      [joinKey(undefined, 'media'), 'red'],
      [joinKey(undefined, 'shop'), 'blue'],
    ]);
    const texts = [...renderSnapshot({ ...snapshot, teams: { workloads: new Map(), namespaces } })];
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: endSeconds * 1000, texts }]));
    onTestFinished(() => prometheus.stop());
    const store = { ...storeOf(), prometheus };
    for (const title of [
      changeTableTitle,
      podTableTitle,
      'Over request',
      workloadTableTitle,
      'Patches add / free',
    ]) {
      const read = async (choice: Record<string, string>) =>
        panelOf(file, title).type === 'table'
          ? new Set(await rowsAt(store, { file, title, choice }))
          : valuesAt(store, { file, title, choice });
      expect(await read({ team: 'red' }), title).toEqual(await read({ namespace: 'media' }));
      expect(await read({ team: 'red' }), title).not.toEqual(await read({}));
      const others = [...new Set(snapshot.workloads.map(({ workload }) => workload.namespace))].filter(
        (name) => name !== 'shop',
      );
      expect(await read({ team: 'red|[(]no team[)]' }), title).toEqual(
        await read({ namespace: others.join('|') }),
      );
    }
  });

  test('has the new request of a job between runs', async () => {
    const job = review.workloads.find(({ workload }) => workload === 'hourly-etl');
    const amount = `${Number(job?.recommendedRequestBytes) / mebibyte} Mi`;
    expect(job?.replicas).toBe(0);
    expect(Object.values(await ofWorkload('Step to take', 'batch', 'hourly-etl'))).toEqual(['Raise']);
    expect(await ofWorkload('Request per pod', 'batch', 'hourly-etl')).toHaveProperty('New request', amount);
    expect(await rowsAt(storeOf(), { file, title: changeTableTitle })).toContainEqual(
      expect.objectContaining({
        Workload: 'hourly-etl',
        'New request': amount,
        Status: job && wordOf(job),
      }),
    );
  });

  test('shows no step for a workload that changed after the plan', async () => {
    const { snapshot, endSeconds } = storeOf();
    const unplanned = new Set(snapshot.plan?.keys());
    const texts = [...renderSnapshot({ ...snapshot, plan: new Map(), unplanned })];
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: endSeconds * 1000, texts }]));
    onTestFinished(() => prometheus.stop());
    const choice = { namespace: 'analytics', workload: 'report-builder' };
    const panel = { file: 'workload.json', title: 'Step to take', choice };
    expect(await valuesAt({ ...storeOf(), prometheus }, panel)).toEqual({});
  });

  test('shows neither 0 nor a step without a plan', async () => {
    const { snapshot, endSeconds } = storeOf();
    const texts = [...renderSnapshot({ ...snapshot, plan: undefined })];
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: endSeconds * 1000, texts }]));
    onTestFinished(() => prometheus.stop());
    const store = { ...storeOf(), prometheus };
    expect(await totalsOf(store)).toEqual({ addedBytes: undefined, freedBytes: undefined, statuses: [] });
    const choice = { namespace: 'analytics', workload: 'report-builder' };
    expect(await valuesAt(store, { file: 'workload.json', title: 'Step to take', choice })).toEqual({});
  });
}
