import { Fragment } from 'preact';
import type { NodeDetail } from '../../answers/nodes.ts';
import { CopyButton } from './fields.tsx';
import { Card } from './layout.tsx';
import { type Column, Table } from './table.tsx';

type Action = NodeDetail['actions'][number];

const columns: readonly Column<Action>[] = [
  { label: 'Command', kind: 'name', cell: ({ command }) => <Command text={command} /> },
  { label: 'Effect', kind: 'long', cell: ({ effect }) => effect },
  { label: 'Copy', cell: ({ command }) => <CopyButton label="Copy" text={command} /> },
];

/** Breaks only between words, so that it can be retyped. */
function Command({ text }: { readonly text: string }) {
  return (
    <code>
      {text.split(' ').map((word, i) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: words may repeat
        <Fragment key={i}>
          <span>{word}</span>{' '}
        </Fragment>
      ))}
    </code>
  );
}

/** Commands to copy, with their effects. `note` says whether they are steps or alternatives. */
export function Actions({ actions, note }: { readonly actions: readonly Action[]; readonly note: string }) {
  if (actions.length === 0) return null;
  const later = actions.flatMap(({ undo }) =>
    undo === undefined ? [] : { command: undo, effect: 'run this once the node has recovered' },
  );
  const rows = [...actions, ...later];
  return (
    <Card title="What to do">
      {rows.length > 1 && <p>{note}</p>}
      <Table label="Actions" columns={columns} rows={rows} />
    </Card>
  );
}
