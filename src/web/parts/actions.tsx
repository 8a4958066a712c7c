import { Fragment } from 'preact';
import { limitActionsTitle } from '../../advice/wording.ts';
import type { NodeDetail } from '../../answers/nodes.ts';
import { CopyButton } from './fields.tsx';
import { Card } from './layout.tsx';
import { type Column, Table } from './table.tsx';

type Action = NodeDetail['actions'][number];

interface Row extends Action {
  readonly isAlternative?: true;
}

const columns: readonly Column<Row>[] = [
  {
    label: 'Command',
    kind: 'name',
    width: '42%',
    cell: ({ command, isFinal, isAlternative }) => (
      <>
        {isFinal && (
          <p>
            <span class="chip tone-evicting">Cannot be undone</span>
          </p>
        )}
        {isAlternative && <p class="minor">Or, to keep the pod:</p>}
        <Command text={command} />
      </>
    ),
  },
  { label: 'Effect', kind: 'long', cell: ({ effect }) => effect },
  { label: 'Copy', cell: ({ command }) => <CopyButton label="Copy" text={command} /> },
];

/** Breaks only between words, so that it can be retyped. */
export function Command({ text }: { readonly text: string }) {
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

interface ActionsProps {
  readonly actions: readonly Action[];
  /** Says whether they are steps or alternatives. */
  readonly note: string;
  readonly title?: string;
  /** Of the table. */
  readonly label?: string;
}

/** Commands to copy, with their effects. */
export function Actions({ actions, note, title = 'What to do', label = 'Actions' }: ActionsProps) {
  if (actions.length === 0) return null;
  const later = actions.flatMap(({ undo }) =>
    undo === undefined ? [] : { command: undo, effect: 'run this once the node has recovered' },
  );
  const rows: readonly Row[] = [
    ...actions.flatMap((one): Row[] =>
      one.instead ? [one, { ...one.instead, isAlternative: true }] : [one],
    ),
    ...later,
  ];
  return (
    <Card title={title}>
      {rows.length > 1 && <p>{note}</p>}
      <div class="actions">
        <Table label={label} columns={columns} rows={rows} />
      </div>
    </Card>
  );
}

export function LimitActions({
  actions,
  title = limitActionsTitle,
}: Pick<ActionsProps, 'actions' | 'title'>) {
  return <Actions actions={actions} note="Choose one." title={title} label="Commands for the limit" />;
}
