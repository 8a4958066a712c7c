/** These readers find the totals of the plan in each view. Amounts are rounded as people see them. */
import { readableBytes } from '../../../src/base/foundation/byte-text.ts';
import { savingReasonIds, savingReasons } from '../../../src/plan/review/saving-table.ts';
import type { ReviewJson } from '../../support/review.ts';

export interface Amounts {
  readonly freed: string;
  readonly added: string;
}

/** The amount and the number of workloads in each row of the table of unused memory. */
export type SavingTable = Readonly<Record<string, string>>;

export interface Totals extends Amounts {
  readonly table: SavingTable;
}

const amount = String.raw`[\d.]+ ?[KMGT]iB?`;
const plain = (text = '0'): string => text.replace(/ ?(\wi)B?/, '$1');
const shown = (bytes: number): string => (bytes === 0 ? '0' : plain(readableBytes(bytes)));
const sum = (amounts: readonly number[]): number => amounts.reduce((total, bytes) => total + bytes, 0);

export const wordsOf = (text: string): string =>
  text.replace(/<style>.*?<\/style>|<[^>]+>|[|\\]/gs, ' ').replace(/\s+/g, ' ');

function amountsIn(text: string, sentence: RegExp): Amounts {
  const [found] = sentence.exec(text) ?? [];
  if (found === undefined) throw new Error(`${sentence} is not in: ${text.slice(0, 2000)}`);
  const after = (verb: string): string => plain(new RegExp(`${verb}s? (${amount})`).exec(found)?.[1]);
  return { freed: after('free'), added: after('add') };
}

export const inHeadline = (text: string): Amounts => amountsIn(text, /Change \d+ of .*?\. That .*?\.(?!\d)/);
export const withSeparateManifests = (text: string): Amounts =>
  amountsIn(text, /With separate manifests for each cluster, the changes would .*?\.(?!\d)/);
export const inPatchFile = (text: string): Amounts => amountsIn(text, /together this .*/);
export const inPullRequest = (text: string): Amounts => amountsIn(text, /^# .*/);

export function inFigures(text: string): Amounts {
  const before = (verb: string): string =>
    plain(new RegExp(`(${amount}) ?${verb} by the patches`).exec(text)?.[1]);
  return { freed: before('freed'), added: before('added') };
}

/** A view leaves the table out if everything is ready. */
function shownTable(rows: readonly (readonly [reason: string, cells: string])[]): SavingTable {
  return Object.fromEntries(rows.some(([reason]) => reason !== 'ready') ? rows : []);
}

export function tableIn(text: string): SavingTable {
  return shownTable(
    savingReasonIds.flatMap((id) => {
      const row = new RegExp(`(${amount}) (\\d+) workloads? ${savingReasons[id].words}`).exec(text);
      return row ? [[id, `${plain(row[1])} in ${row[2]}`] as const] : [];
    }),
  );
}

export function ofChanges(changes: readonly number[]): Amounts {
  return {
    freed: shown(-sum(changes.filter((bytes) => bytes < 0))),
    added: shown(sum(changes.filter((bytes) => bytes > 0))),
  };
}

function totalsOf(changes: readonly number[], savings: readonly (readonly [string, number])[]): Totals {
  const rows = Map.groupBy(
    savings.filter(([, bytes]) => bytes > 0),
    ([reason]) => reason,
  );
  return {
    ...ofChanges(changes),
    table: shownTable(
      [...rows].map(([reason, all]) => [
        reason,
        `${shown(sum(all.map(([, bytes]) => bytes)))} in ${all.length}`,
      ]),
    ),
  };
}

/** A comma inside of quotes has an odd number of quotes after it. */
const cellsOf = (line: string): string[] => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/);

export function inCsv(text: string, cluster?: string): Totals {
  const [header = [], ...lines] = text.trim().split('\n').map(cellsOf);
  const all = lines.map((cells) => Object.fromEntries(header.map((name, i) => [name, cells[i]])));
  const rows = all.filter((row) => row.cluster === (cluster ?? row.cluster));
  const changes = rows.map((row) => Number(row.sharedChangeBytes || row.plannedChangeBytes));
  const savings = rows.flatMap(({ savingReason = '', savingBytes }, i) => {
    const readyBytes = Math.max(0, -(changes[i] ?? 0));
    return [['ready', readyBytes] as const, [savingReason, Number(savingBytes) - readyBytes] as const];
  });
  return totalsOf(changes, savings);
}

export function inJson({ plan, savings }: Pick<ReviewJson, 'savings'> & { plan: JsonPlan | null }): Totals {
  const { freedBytes = Number.NaN, addedBytes = Number.NaN } = plan?.shared ?? plan ?? {};
  const rows = savings.map(
    ({ reason, bytes, workloads }) => [reason, `${shown(bytes)} in ${workloads}`] as const,
  );
  return { freed: shown(freedBytes), added: shown(addedBytes), table: shownTable(rows) };
}

type JsonPlan = Pick<NonNullable<ReviewJson['plan']>, 'freedBytes' | 'addedBytes' | 'shared'>;

export function inMetrics(text: string, cluster?: string): Totals & { readonly freedInNamespaces: string } {
  const samples = (name: string): (readonly [labels: string, value: number])[] =>
    [...text.matchAll(new RegExp(`^evictrank_${name}\\{(.*)\\} (.*)`, 'gm'))]
      .map(([, labels = '', value]) => [labels, Number(value)] as const)
      .filter(([labels]) => cluster === undefined || labels.includes(`cluster="${cluster}"`));
  const changes = new Map([
    ...samples('workload_plan_change_bytes'),
    ...samples('workload_shared_change_bytes'),
  ]);
  const savings = samples('workload_saving_bytes').map(
    ([labels, bytes]) => [/reason="(\w+)"/.exec(labels)?.[1] ?? '', bytes] as const,
  );
  return {
    ...totalsOf([...changes.values()], savings),
    freedInNamespaces: shown(sum(samples('namespace_plan_freed_bytes').map(([, bytes]) => bytes))),
  };
}
