import { expect, test } from 'vitest';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { diskNode } from '../../demo/cluster/disk-incident.ts';
import { compareText } from '../../src/base/foundation/text.ts';
import { alertsOf, defaultRuleSettings } from '../../src/show/alerts/rules.ts';
import { tuned } from '../../src/show/alerts/tuning.ts';
import { panelsOf, textsOf, variablesOf } from './shown.ts';
import {
  answersOf,
  ask,
  type Board,
  choices,
  choicesFor,
  inCompact,
  readBoards,
  type Series,
  type Store,
  type Target,
  withHidden,
} from './store.ts';

/** Panels that list fewer pods with the compact setting, with their order and the number of first rows that must match. */
const lists: Readonly<
  Record<string, { readonly rows: number; readonly first: 'lowest' | 'highest'; readonly by: string }>
> = {
  'Important pods by nearest danger (the first 100; with compact metrics, only those at risk)': {
    rows: 10,
    first: 'lowest',
    by: 'A',
  },
  'Next in line': { rows: 1, first: 'lowest', by: 'A' },
  'Order for memory': { rows: 1, first: 'lowest', by: 'A' },
};
/** They show the pods that have a usage series, from the time that they got it. */
const histories = ['Memory by pod'];

const idOf = ({ metric: { __name__, ...labels } }: Series): string => JSON.stringify(labels);
const podOf = ({ metric }: Series): string => `${metric.namespace}/${metric.pod}`;
const lastValue = ({ samples }: Series): number => samples.at(-1)?.[1] ?? Number.NaN;
const linesOf = (series: readonly Series[]): string[] =>
  series
    .map((one) => `${idOf(one)} ${one.samples.map(([, value]) => value.toPrecision(10))}`)
    .sort(compareText);

/** Compares the default alerts and dashboards on the metrics of both settings, which come from the same refreshes. */
export function compactAnswers(storeOf: () => Store): void {
  const both = (target: Pick<Target, 'expr' | 'instant'>, chosen: Record<string, string> = choices) =>
    Promise.all(
      [target.expr, inCompact(target.expr)].map((expr) => ask(storeOf(), { ...target, expr }, chosen)),
    ) as Promise<[readonly Series[], readonly Series[]]>;

  test.each([[[]], [['shop', 'batch']]])(
    'each alert holds at the same times, for namespaces %j',
    async (namespaces) => {
      const holding: string[] = [];
      for (const { alert, expr } of tuned(alertsOf({ ...defaultRuleSettings, namespaces }))) {
        const [all, compact] = await both({ expr: expr.replaceAll(/#.*/g, '') });
        expect(linesOf(compact), alert).toEqual(linesOf(all));
        if (all.length > 0) holding.push(alert);
      }
      expect(holding).toContain('EvictrankWorkloadOverRequest');
      if (namespaces.length === 0) {
        expect(holding).toEqual(
          expect.arrayContaining(['EvictrankWorkloadOomKilled', 'EvictrankNodeUnderMemoryPressure']),
        );
      }
    },
  );

  const boards = readBoards();
  test.each([
    ['cluster.json', choices.node],
    ['workloads.json', choices.node],
    ['workload.json', choices.node],
    ...[caseNodes.underPressure, caseNodes.seed, diskNode].map((node) => ['node.json', node]),
  ])('%s gives the same answers, or the same first rows (%s)', async (file, node) => {
    const board = boards.get(file) as Board;
    const chosen = await withHidden(storeOf(), board, { ...choicesFor(board), node });
    for (const { title, targets = [] } of board.panels) {
      if (histories.includes(title)) continue;
      // The others read the same series in both settings, and `topk` would take any of those that are tied.
      if (!targets.some(({ expr }) => /evictrank_(pod_|node_disk_eviction_rank)/.test(expr))) continue;
      const answers = await Promise.all(targets.map(({ expr }) => both({ expr, instant: true }, chosen)));
      const list = lists[title];
      const [sorting = []] = answers[targets.findIndex(({ refId }) => refId === list?.by)] ?? [];
      const sign = list?.first === 'lowest' ? 1 : -1;
      const sorted = sorting.toSorted((a, b) => sign * (lastValue(a) - lastValue(b)));
      // Of rows that are tied with the next one, any may be shown.
      const next = sorted[list?.rows ?? 0];
      const first = sorted
        .filter((one) => next === undefined || sign * (lastValue(one) - lastValue(next)) < 0)
        .map(podOf);
      const compared = (series: readonly Series[]) =>
        linesOf(list === undefined ? series : series.filter((one) => first.includes(podOf(one))));
      for (const [i, [all, compact]] of answers.entries()) {
        const place = `${title}, ${targets[i]?.refId}`;
        expect.soft(compared(compact), place).toEqual(compared(all));
        // A query for labels has no amounts to show.
        const amounts = compact.filter(({ metric }) => metric.qos_class === undefined);
        if (list !== undefined)
          expect.soft(linesOf(all), place).toEqual(expect.arrayContaining(linesOf(amounts)));
      }
    }
  });

  const tables = [...boards.keys()].flatMap((file) =>
    panelsOf(file).flatMap((panel) => (panel.type === 'table' ? [[file, panel.title, panel] as const] : [])),
  );
  test.each(tables)(
    '%s: "%s" has as many rows, unless its title says otherwise',
    async (file, title, panel) => {
      const chosen = await variablesOf(storeOf(), file);
      const countRows = async (rename: (expr: string) => string): Promise<number> => {
        const targets = panel.targets.map((target) => ({ ...target, expr: rename(target.expr) }));
        const [[[, cells = []] = []] = []] = await textsOf(
          panel,
          await answersOf(storeOf(), { targets }, chosen),
        );
        return cells.length;
      };
      const [all, compact] = [await countRows(String), await countRows(inCompact)];
      if (title.includes('compact metrics')) expect(compact).toBeGreaterThanOrEqual(Math.min(all, 10));
      else expect(compact).toBe(all);
    },
  );

  const targetsOf = (file: string, title: string) =>
    boards.get(file)?.panels.find((panel) => panel.title === title)?.targets ?? [];

  test('a node shows its largest pods', async () => {
    for (const target of targetsOf('node.json', 'Memory by pod').slice(0, 3)) {
      const answers = await both(target, { ...choices, node: caseNodes.seed });
      const [all, compact] = answers.map((series) => series.map((one) => [podOf(one), lastValue(one)]));
      expect(all).toHaveLength(1);
      expect(compact).toEqual(all);
    }
  });

  test('every panel about evictrank itself has data', async () => {
    for (const { title, targets: [target] = [] } of boards.get('evictrank-itself.json')?.panels ?? []) {
      // The store has Node's own metrics only once.
      if (target === undefined || /process_|nodejs_/.test(target.expr)) continue;
      const [all, compact] = await both(target);
      expect(compact.length, title).toBe(all.length);
    }
  });

  test('the totals of one namespace are whole', async () => {
    const chosen = { ...choices, namespace: 'shop' };
    for (const { expr } of targetsOf('workloads.json', 'Requests and usage, in all classes and groups')) {
      const [all, compact] = await both({ expr, instant: true }, chosen);
      expect(linesOf(compact)).toEqual(linesOf(all));
    }
  });
}
