import { useEffect, useRef, useState } from 'preact/hooks';
import { sortBy } from '../../../base/foundation/sort.ts';
import { type Address, replaceParameters } from '../address.ts';
import { TableFrame, type TableProps } from './table.tsx';

/** Extra rows rendered above and below the view, so that scrolling shows no gap. */
const spareRows = 8;
/** Delay before rows are loaded, so that those only scrolled past are skipped. */
const settleMs = 90;

/** A table that renders only the rows in view. All get the height of the tallest one so far, unless `isUneven`. */
export function LongTable<Row>({
  onShow,
  isUneven = false,
  ...props
}: Omit<Parameters<typeof TableFrame<Row>>[0], 'visible'> & {
  /** If true, each row keeps its own height. The rows above the view are then rendered too. */
  readonly isUneven?: boolean;
  /** Called with the first row in view once scrolling has paused. */
  readonly onShow?: (first: number) => void;
}) {
  const { count } = props;
  const body = useRef<HTMLTableSectionElement>(null);
  const [view, setView] = useState({ first: 0, end: 40, rowPx: 48 });
  const measuredAtWidth = useRef(0);
  // This follows every render, because a row that has loaded may be taller.
  useEffect(() => {
    const read = () => {
      if (body.current === null) return;
      const { style } = body.current;
      if (measuredAtWidth.current !== innerWidth) style.removeProperty('--row-height');
      measuredAtWidth.current = innerWidth;
      const heights = [...body.current.querySelectorAll('tr[aria-rowindex]')].map(
        (row) => row.getBoundingClientRect().height,
      );
      const rowPx = isUneven
        ? heights.reduce((sum, px) => sum + px, 0) / heights.length
        : Math.round(Math.max(0, ...heights));
      if (!(rowPx > 0)) return;
      if (!isUneven) style.setProperty('--row-height', `${rowPx}px`);
      const topPx = -body.current.getBoundingClientRect().top;
      const first = isUneven ? 0 : Math.max(0, Math.floor(topPx / rowPx) - spareRows);
      const inView = Math.ceil((topPx + innerHeight) / rowPx) + spareRows;
      setView((before) => {
        const end = isUneven ? Math.max(before.end, inView) : inView;
        return before.first === first && before.end === end && before.rowPx === rowPx
          ? before
          : { first, end, rowPx };
      });
    };
    read();
    addEventListener('scroll', read, { passive: true });
    addEventListener('resize', read);
    return () => {
      removeEventListener('scroll', read);
      removeEventListener('resize', read);
    };
  });
  // When the table has become shorter, the view is outdated for a moment. One row is always rendered, to measure its height.
  const first = Math.min(view.first, Math.max(0, count - 1));
  const end = Math.min(Math.max(view.end, first + 1), count);
  useEffect(() => {
    const timer = setTimeout(() => onShow?.(first), settleMs);
    return () => clearTimeout(timer);
  }, [first, onShow]);
  if (count === 0) return <p>No {props.label.toLowerCase()} match.</p>;
  return <TableFrame {...props} visible={{ ...view, first, end, body }} />;
}

/** Shows `rows` in their order until a heading is clicked. The address keeps the sort column. */
export function SortedTable<Row>({
  address,
  rows,
  ...props
}: TableProps<Row> & { readonly address: Address }) {
  const sort = address.parameters.get('sort') ?? '';
  const keyOf = props.columns.find(({ label }) => label === sort.replace(/^-/, ''))?.value;
  const sorted = keyOf === undefined ? rows : sortBy(rows, keyOf, { isDescending: sort.startsWith('-') });
  return (
    <LongTable
      {...props}
      isUneven
      count={sorted.length}
      rowAt={(index) => sorted[index]}
      sort={sort}
      onSort={(next) => replaceParameters(address, { sort: next })}
    />
  );
}
