import { expect, test } from 'vitest';
import { podTableTitle } from '../../dashboards/source/pod-tables.ts';
import { workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { workloadStandings } from '../../src/rank/ranking/workload-standings.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { boards, openPanelsOf, panelsOf, rowsAt, variablesOf } from './shown.ts';
import {
  type Board,
  type Chosen,
  choices,
  interpolate,
  type Store,
  type Target,
  variableQueries,
} from './store.ts';

const file = 'workloads.json';

/** Compares what the pickers for class and group leave on Workloads with the snapshot. */
export function pickerAnswers(storeOf: () => Store): void {
  test.each([
    { qos: '.*', group: 'exceeds_request' },
    { qos: 'Burstable', group: 'within_request' },
    { qos: 'Guaranteed|BestEffort', group: 'exceeds_request|within_request' },
  ])('leave the pods and workloads of the classes $qos in the groups $group', async (choice) => {
    const ofClasses = storeOf()
      .snapshot.nodes.flatMap((node) => node.pods)
      .filter(({ pod }) => pod.qosClass?.match(choice.qos));
    const pods = ofClasses.filter(({ now }) => now.group?.match(choice.group)).map(({ pod }) => pod);
    const namesIn = async (title: string, column: string): Promise<string[]> =>
      (await rowsAt(storeOf(), { file, title, choice })).map((row) => `${row.Namespace}/${row[column]}`);
    const listed = await namesIn(podTableTitle, 'Pod');
    expect(listed).toHaveLength(pods.length);
    expect(new Set(listed)).toEqual(new Set(pods.map(({ namespace, name }) => `${namespace}/${name}`)));
    const workloads = workloadStandings(storeOf().snapshot)
      .filter(({ qosClass, group }) => qosClass?.match(choice.qos) && group?.match(choice.group))
      .map(({ workload }) => `${workload.namespace}/${workload.name}`);
    expect(new Set(await namesIn(workloadTableTitle, 'Workload'))).toEqual(new Set(workloads));
    const classes = await rowsAt(storeOf(), { file, title: 'Pods by QoS class and group, now', choice });
    expect(classes.reduce((sum, row) => sum + Number(row.Pods), 0)).toBe(pods.length);
  });

  test.each([
    { group: 'protected', text: 'Never evicted' },
    { group: 'no_pods', text: 'No pod now' },
  ])('leave the workloads of the group "$text"', async ({ group, text }) => {
    const rows = await rowsAt(storeOf(), { file, title: workloadTableTitle, choice: { group } });
    expect(new Set(rows.map((row) => row['Group now']))).toEqual(new Set([text]));
  });

  async function samplesRead(targets: readonly Pick<Target, 'expr'>[], chosen: Chosen): Promise<number> {
    const { prometheus, endSeconds } = storeOf();
    let sum = 0;
    for (const { expr } of targets) {
      const query = interpolate(expr, { endSeconds, rangeSeconds: 3600, stepSeconds: 300 }, chosen);
      const body = new URLSearchParams({ query, time: String(endSeconds), stats: 'all' });
      const response = await fetch(`${prometheus.url}/api/v1/query`, { method: 'POST', body });
      const { data } = (await response.json()) as {
        data: { stats: { samples: { totalQueryableSamples: number } } };
      };
      sum += data.stats.samples.totalQueryableSamples;
    }
    return sum;
  }

  test('read at most a third of the samples for one namespace', async () => {
    const targets = openPanelsOf(file).flatMap((panel) => panel.targets);
    const all = await samplesRead(targets, choices);
    expect(await samplesRead(targets, { ...choices, namespace: 'shop' })).toBeLessThan(all / 3);
  });

  test.each([file, 'workload.json', 'cluster.json', 'node.json', 'capacity.json'])(
    'read nothing of other clusters on %s',
    async (board) => {
      const chosen = { ...(await variablesOf(storeOf(), board)), cluster: 'another' };
      // The time of a refresh belongs to an instance of evictrank, and not to a cluster.
      const isOfClusters = ({ expr }: Target): boolean => !expr.includes(metrics.lastRefreshTimestamp.name);
      for (const { title, targets } of panelsOf(board))
        expect.soft(await samplesRead(targets.filter(isOfClusters), chosen), title).toBe(0);
    },
  );

  test('apply to every panel about pods or workloads, unless its title or legend says otherwise', () => {
    const pickers = ['$cluster', '$team', '$namespace', '$workload', '$qos', '$group'];
    const others = panelsOf(file).filter(({ targets }) => {
      const lists = [...variableQueries(boards.get(file) as Board)].filter(([name]) =>
        JSON.stringify(targets).includes(`{${name}:`),
      );
      const text = JSON.stringify([targets, lists]);
      return pickers.some((picker) => !text.includes(picker));
    });
    expect(
      others
        .filter(
          ({ targets }) => !targets.every(({ legendFormat }) => legendFormat === 'In the whole cluster'),
        )
        .map(({ title }) => title)
        .filter((title) => !/whole cluster|all classes and groups|whichever group/.test(title)),
    ).toEqual(['Nodes evicting', 'Data age']);
  });
}
