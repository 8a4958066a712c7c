import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import { Command } from './command.tsx';
import { CopyButton } from './fields.tsx';
import { Card, sentence } from './layout.tsx';

type Action = NodeDetail['actions'][number];

/** A command to copy, with its effect. */
export function CommandStep({
  step: { command, effect, isFinal },
}: {
  readonly step: Pick<Action, 'command'> & Partial<Action>;
}) {
  return (
    <div class="step">
      <div>
        {isFinal && (
          <p>
            <span class="chip tone-evicting">Cannot be undone</span>
          </p>
        )}
        <Command text={command} />
        {effect && <p class="minor">{sentence(effect)}</p>}
      </div>
      <CopyButton label="Copy" text={command} />
    </div>
  );
}

/** Lists the commands in the order to run them. A safer alternative precedes its action, and commands that undo come last. */
export function Actions({ actions }: { readonly actions: readonly Action[] }) {
  const later = actions.flatMap(({ undo }) =>
    undo === undefined ? [] : { command: undo, effect: 'run this once the node has recovered' },
  );
  const steps = [...actions.flatMap((one) => (one.instead ? [one.instead, one] : [one])), ...later];
  return (
    <Card title="What to do, in this order">
      {steps.map((step) => (
        <CommandStep key={step.command} step={step} />
      ))}
    </Card>
  );
}
