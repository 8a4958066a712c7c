/** Reads the nearest threats from each output, in one form: the name of the cause, and the distance in bytes. */

import type { Page } from 'playwright-core';
import {
  ask,
  choices,
  type Panel,
  readBoards,
  type Series,
  type Store,
  type Target,
} from '../../dashboards/store.ts';

export interface ShownDanger {
  readonly cause: string;
  readonly bytes: number;
}

const panels = [...readBoards().values()].flatMap((board) => board.panels);
const powers = 'KMG';

/** `≥ 672Mi`, `−1.1 GiB`, `now`. NaN if the text has no amount. */
function bytesIn(text: string): number {
  if (/\bnow$|^0$/.test(text)) return 0;
  const [, amount = 'NaN', power = ''] = /([-−]?[\d.]+)\s?([KMG])i/.exec(text) ?? [];
  return Number(amount.replace('−', '-')) * 1024 ** (powers.indexOf(power) + 1);
}

/** The rows of a command's table by their first cell. */
export function dangersInTable(text: string, amountTitle: string): ReadonlyMap<string, ShownDanger> {
  const [titles = [], ...rows] = (text.split('\n\n')[0] ?? '').split('\n').map((line) => line.split(/ {2,}/));
  return new Map(
    rows.map((cells) => {
      const [limit = ''] = (cells[titles.indexOf('LIMITED BY')] ?? '').split(' ');
      const cause = limit === 'memory' ? 'memory.available' : limit.replace('-', '_');
      return [cells[0] ?? '', { cause, bytes: bytesIn(cells[titles.indexOf(amountTitle)] ?? '') }];
    }),
  );
}

/** The rows of the page's table by their first link. A row names its cause only if that is not memory. */
export async function dangersOnPage(
  page: Page,
  amountLabel: string,
): Promise<ReadonlyMap<string, ShownDanger>> {
  const rows = await page.locator('tbody tr:not(.gap)').evaluateAll(
    (all, label) =>
      all.map((row) => ({
        name: [...(row.querySelector('th a')?.childNodes ?? [])]
          .map(
            (part) =>
              (part instanceof Element && part.querySelector('.short-name')?.getAttribute('title')) ||
              part.textContent,
          )
          .join(''),
        cause: row.querySelector('.chip[title]')?.getAttribute('title') ?? 'memory.available',
        amount: row.querySelector(`td[data-label="${label}"]`)?.textContent ?? '',
      })),
    amountLabel,
  );
  return new Map(rows.map(({ name, cause, amount }) => [name, { cause, bytes: bytesIn(amount) }]));
}

/** The answer to the first query of a panel. */
export function seriesInPanel(
  store: Pick<Store, 'prometheus' | 'endSeconds'>,
  title: string,
  chosen = {},
  query = 0,
): Promise<readonly Series[]> {
  const panel = panels.find((one) => one.title.replace(/ \(.*/, '') === title) as Panel;
  return ask(store, panel.targets[query] as Target, { ...choices, ...chosen });
}

/** The pods of the dashboard Cluster, of any priority. */
export async function dangersInPanel(
  store: Pick<Store, 'prometheus' | 'endSeconds'>,
): Promise<ReadonlyMap<string, ShownDanger>> {
  const series = await seriesInPanel(store, 'Important pods by nearest danger', { priority: '-Inf' });
  return new Map(
    series.map(({ metric: { namespace, pod, cause = '' }, samples }) => [
      `${namespace}/${pod}`,
      { cause, bytes: samples[0]?.[1] ?? Number.NaN },
    ]),
  );
}

/** The same cause, and the same distance but for rounding to two digits. */
export function agrees(shown: ShownDanger | undefined, cause: string, bytes: number): boolean {
  return shown?.cause === cause && Math.abs(shown.bytes - bytes) <= 0.05 * Math.abs(bytes);
}
