/** What a panel shows, formatted by Grafana's own code. */
import { createRequire } from 'node:module';
import type { DataFrame } from '@grafana/data';
import { expect } from 'vitest';
import { framesFor } from './frames.ts';
import {
  type Answer,
  answersOf,
  type Board,
  type Chosen,
  choicesFor,
  type Panel,
  type Reader,
  readBoards,
  type TimeRange,
  withHidden,
} from './store.ts';

// The CommonJS build, because the other one imports names that Node doesn't find in its dependencies.
export const grafana = createRequire(import.meta.url)('@grafana/data') as typeof import('@grafana/data');

export const boards = readBoards();
export const panelsOf = (file: string) =>
  (boards.get(file)?.panels ?? []).filter(({ type }) => type !== 'row');

/** The panels outside of collapsed rows. */
export function openPanelsOf(file: string): readonly Panel[] {
  const collapsed = boards.get(file)?.panels.flatMap(({ panels = [] }) => panels);
  return panelsOf(file).filter((panel) => !collapsed?.includes(panel));
}

export function panelOf(file: string, title: string): Panel {
  const panel = panelsOf(file).find((one) => one.title === title);
  if (panel === undefined) throw new Error(`${file} has no panel "${title}"`);
  return panel;
}

/** All variables of a dashboard after these choices. */
export function variablesOf(
  store: Reader,
  file: string,
  choice: Chosen = {},
  range: Partial<TimeRange> = {},
): Promise<Chosen> {
  const board = boards.get(file) as Board;
  return withHidden(store, board, { ...choicesFor(board), ...choice }, range);
}

/** Sorts a table by a column of numbers, as it opens. A missing value is the lowest. */
function sorted(frame: DataFrame, { options }: Panel): DataFrame {
  const [sort] = options?.sortBy ?? [];
  const key = frame.fields.find((field) => grafana.getFieldDisplayName(field, frame) === sort?.displayName);
  if (key === undefined) return frame;
  const valueIn = (row: number): number => (sort?.desc ? -1 : 1) * (key.values[row] ?? -Number.MAX_VALUE);
  const rows = [...key.values.keys()].sort((a, b) => valueIn(a) - valueIn(b));
  return {
    ...frame,
    fields: frame.fields.map((field) => ({ ...field, values: rows.map((row) => field.values[row]) })),
  };
}

/** The name and the texts of each field, by frame. A shortened name counts as the whole one, which its link has. */
export async function textsOf(panel: Panel, answers: readonly Answer[]): Promise<[string, string[]][][]> {
  const frames = await framesFor(grafana, panel, { answers, theme: grafana.createTheme() });
  return frames.map((frame) =>
    sorted(frame, panel).fields.map((field) => [
      grafana.getFieldDisplayName(field, frame),
      field.values.map((value) =>
        field.config.mappings?.[0]?.type === grafana.MappingType.RegexToText && value
          ? value
          : grafana.formattedValueToString(field.display?.(value) ?? { text: String(value) }),
      ),
    ]),
  );
}

export interface Place {
  readonly file: string;
  readonly title: string;
  readonly choice?: Chosen;
}

async function textsAt(store: Reader, { file, title, choice }: Place): ReturnType<typeof textsOf> {
  const panel = panelOf(file, title);
  return textsOf(panel, await answersOf(store, panel, await variablesOf(store, file, choice)));
}

/** The cells of each row of a table, by column. */
export async function rowsAt(store: Reader, place: Place): Promise<Record<string, string | undefined>[]> {
  const [columns = [], ...others] = await textsAt(store, place);
  expect(others).toEqual([]);
  return (columns[0]?.[1] ?? []).map((_, row) =>
    Object.fromEntries(columns.map(([name, cells]) => [name, cells[row]])),
  );
}

/** The name and the last value of each series. */
export async function valuesAt(store: Reader, place: Place): Promise<Record<string, string | undefined>> {
  const fields = (await textsAt(store, place)).flatMap((frame) => frame.slice(1));
  return Object.fromEntries(fields.map(([name, texts]) => [name, texts.at(-1)]));
}
