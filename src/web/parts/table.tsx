import type { ComponentChildren, RefObject } from 'preact';
import { nameShortener, type Shortener } from '../../foundation/short-names.ts';
import { type Amount, Bytes, bytesText, type Format, Unknown, wholeText } from './amount.tsx';
import { ColumnNames } from './short-name.tsx';

export interface Column<Row> {
  /** Also the name of the column in the address. */
  readonly label: string;
  /** Sorts the column; shown unless there is a `cell`. */
  readonly value?: (row: Row) => number | string | null | undefined;
  readonly cell?: (row: Row) => ComponentChildren;
  /** `name`: the subject of the row. `long`: has its own line on phones. */
  readonly kind?: 'name' | 'number' | 'long';
  /** For tables that render only the rows in view: their columns would otherwise change width while scrolling. */
  readonly width?: string;
  /** The name in each cell, and for how many characters the column has room. */
  readonly names?: { readonly of: (row: Row) => string; readonly length: number };
  /** Name of the sort order in the API, if the service sorts. */
  readonly order?: string;
  /** The first click sorts ascending, also for numbers. */
  readonly isSmallestFirst?: true;
}

export function bytesColumn<Row>(
  label: string,
  value: (row: Row) => Amount,
  { format = bytesText, ...more }: Partial<Column<Row>> & { readonly format?: Format } = {},
): Column<Row> {
  const cell = (row: Row) => <Bytes value={value(row)} format={format} />;
  return { label, kind: 'number', width: '88px', value, cell, ...more };
}

export interface TableProps<Row> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
}

export function Table<Row>({ rows, ...props }: TableProps<Row>) {
  return <TableFrame {...props} count={rows.length} rowAt={(index) => rows[index]} />;
}

interface Sorting {
  /** Name of the column; with a minus, the largest comes first. */
  readonly sort?: string;
  readonly onSort?: (sort: string) => void;
}

/** On phones, each row is a card with the headings above the values. */
export function TableFrame<Row>({
  label,
  columns,
  count,
  rowAt,
  visible,
  ...sorting
}: Omit<TableProps<Row>, 'rows'> &
  Sorting & {
    readonly count: number;
    /** undefined = not loaded yet. */
    readonly rowAt: (index: number) => Row | undefined;
    /** The rendered rows, without `end`. Undefined = all. */
    readonly visible?: {
      readonly first: number;
      readonly end: number;
      readonly rowPx: number;
      readonly isWrapped: boolean;
      readonly body: RefObject<HTMLTableSectionElement | null>;
    };
  }) {
  const { first, end, rowPx, body = null } = visible ?? { first: 0, end: count, rowPx: 0 };
  const indexes = Array.from({ length: end - first }, (_, i) => first + i);
  const rendered = indexes.flatMap((index) => rowAt(index) ?? []);
  const shorteners = columns.map(({ names }) => names && nameShortener(rendered.map(names.of), names.length));
  const gap = (rows: number) =>
    rows > 0 && (
      <tr class="gap">
        <td colSpan={columns.length} style={{ height: `${rows * rowPx}px` }} />
      </tr>
    );
  return (
    <table
      class={`table${visible === undefined ? '' : ' table--long'}${visible?.isWrapped === false ? ' table--even' : ''}`}
      aria-label={label}
      aria-rowcount={count + 1}
    >
      <thead>
        <tr>
          {columns.map((column) => (
            <HeadCell key={column.label} column={column} {...sorting} />
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        {gap(first)}
        {indexes.map((index) => (
          <tr key={index} aria-rowindex={index + 2}>
            {columns.map((column, i) => (
              <BodyCell shorten={shorteners[i]} key={column.label} column={column} row={rowAt(index)} />
            ))}
          </tr>
        ))}
        {gap(count - end)}
      </tbody>
    </table>
  );
}

function HeadCell<Row>({
  column: { label, kind, width, value, order, isSmallestFirst },
  sort = '',
  onSort,
}: Sorting & { readonly column: Column<Row> }) {
  const place = { scope: 'col', class: kind, ...(width === undefined ? {} : { style: { width } }) } as const;
  if (onSort === undefined || (value ?? order) === undefined) return <th {...place}>{label}</th>;
  const name = order ?? label;
  const isSorted = sort.replace(/^-/, '') === name;
  const isDescending = sort.startsWith('-');
  // Numbers descending first, names ascending.
  const isNextDescending = isSorted ? !isDescending : kind === 'number' && !isSmallestFirst;
  return (
    <th {...place} aria-sort={isSorted ? (isDescending ? 'descending' : 'ascending') : 'none'}>
      <button type="button" class="sort" onClick={() => onSort(`${isNextDescending ? '-' : ''}${name}`)}>
        {label}
      </button>
    </th>
  );
}

function BodyCell<Row>({
  column: { label, kind, value, cell },
  row,
  shorten,
}: {
  readonly shorten: Shortener | undefined;
  readonly column: Column<Row>;
  readonly row: Row | undefined;
}) {
  const plain = row && value?.(row);
  const content =
    row === undefined
      ? '…'
      : cell !== undefined
        ? cell(row)
        : typeof plain === 'number'
          ? wholeText(plain)
          : (plain ?? <Unknown />);
  const shown = shorten ? <ColumnNames.Provider value={shorten}>{content}</ColumnNames.Provider> : content;
  return kind === 'name' ? (
    <th scope="row" class={kind}>
      {shown}
    </th>
  ) : (
    <td class={kind} data-label={label}>
      {shown}
    </td>
  );
}
