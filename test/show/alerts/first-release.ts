// first-release/ has the rule files and dashboard queries of commit d30709b. Don't edit them: users still run them.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { ask, type Board, choices, readBoards, type Store, withHidden } from '../../dashboards/store.ts';

const released = 'test/show/alerts/first-release';

interface Query {
  readonly expr: string;
  readonly alert?: string;
  readonly record?: string;
}

/** All rules of a rule file, or all queries of a dashboard. */
function queriesIn(file: string): Query[] {
  const within = (value: unknown): Query[] => {
    if (typeof value !== 'object' || value === null) return [];
    return 'expr' in value ? [value as Query] : Object.values(value).flatMap(within);
  };
  const text = readFileSync(file, 'utf8');
  return within(file.endsWith('.json') ? JSON.parse(text) : parse(text));
}

/** Declares the tests. They share the store of the dashboards' tests, which takes long to fill. */
export function testFirstRelease(storeOf: () => Store): void {
  // Prometheus 3 leaves out a point at the very start of a range. With a second more, both versions see the same trend.
  const now = (expr: string) => ask(storeOf(), { expr: expr.replaceAll(':1m]', '1s:1m]'), instant: true });

  async function rulesWithData(file: string) {
    const names = [];
    for (const { expr, alert, record } of queriesIn(file)) {
      if ((await now(expr)).length > 0) names.push(alert ?? record);
    }
    return names;
  }

  test.each([`${released}/recording.rules.yaml`, 'alerts/recording.rules.yaml'])(
    'every rule of %s has data',
    async (file) => {
      expect(await rulesWithData(file)).toEqual(queriesIn(file).map(({ record }) => record));
    },
  );

  test('the standalone rules evaluate, and those that read raw series have data', async () => {
    expect(await rulesWithData(`${released}/standalone.rules.yaml`)).toEqual([
      'namespace_pod:memory_request_bytes:sum',
      'namespace_pod:memory_working_set_bytes:max1h',
    ]);
  });

  // They take the larger of the two headroom signals: see docs/upgrading.md.
  test('the released alerts evaluate, and find the cases that do not depend on low headroom', async () => {
    expect(await rulesWithData(`${released}/evictrank.rules.yaml`)).toEqual([
      'EvictrankPodOverRequest',
      'EvictrankGuaranteedPodRankedFirst',
      'EvictrankImportantPodExceedsRequest',
      'EvictrankNodeThresholdPredicted',
      'EvictrankPodsEvicted',
      'EvictrankPodOomKilledWithoutPressure',
      'EvictrankWorkloadRequestWaste',
      'EvictrankInputsIncomplete',
      'EvictrankNodeWithoutUsageData',
    ]);
  });

  test('the classic alerts have the released names, and find the cases of the demo cluster', async () => {
    const [before, classic] = [released, 'alerts/classic'].map((folder) =>
      queriesIn(`${folder}/evictrank.rules.yaml`).map(({ alert }) => alert),
    );
    expect(classic).toEqual(before);
    expect(await rulesWithData('alerts/classic/evictrank.rules.yaml')).toEqual([
      'EvictrankPodOverRequest',
      'EvictrankPodNextToGo',
      'EvictrankGuaranteedPodRankedFirst',
      'EvictrankImportantPodExceedsRequest',
      'EvictrankNodeThresholdPredicted',
      'EvictrankNodeUnderMemoryPressure',
      'EvictrankPodsEvicted',
      'EvictrankPodOomKilledWithoutPressure',
      'EvictrankWorkloadRequestWaste',
      'EvictrankInputsIncomplete',
      'EvictrankNodeWithoutUsageData',
    ]);
  });

  test.each([
    `${released}/dashboard-queries.json`,
    ...readdirSync('dashboards/classic').map((name) => `dashboards/classic/${name}`),
  ])('every query of %s has data', async (file) => {
    // A pod with restarts, a namespace with evictions, and the whole cluster.
    // One replica has no usage, and the order of an answer is not defined.
    const [restarted] = await now(
      'evictrank_pod_info{workload="transcoder"} and on (namespace, pod) evictrank_pod_memory_usage_bytes',
    );
    const views = [
      { ...choices, ...restarted?.metric },
      { ...choices, namespace: 'media', pod: '' },
      { ...choices, node: '.*', pod: '' },
    ];
    const qos = readBoards('classic').get('evictions-by-qos-class.json') as Board;
    const hidden = await withHidden(storeOf(), qos);
    const empty = [];
    for (const { expr } of queriesIn(file)) {
      // A mark for an eviction lasts two minutes.
      const query = { expr, stepSeconds: expr.includes('offset 2m') ? 60 : 300 };
      let hasData = false;
      for (const view of views) hasData ||= (await ask(storeOf(), query, { ...hidden, ...view })).length > 0;
      if (!hasData) empty.push(expr);
    }
    expect(empty).toEqual([]);
  });
}
