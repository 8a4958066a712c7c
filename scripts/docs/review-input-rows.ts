import {
  type AnyInputId,
  allInputs,
  inputCatalogue,
  reviewInputIds,
} from '../../src/rank/inputs/catalogue/catalogue.ts';
import { stagedInputs } from '../../src/rank/inputs/catalogue/detail-inputs.ts';
import { factCatalogue } from '../../src/rank/inputs/facts/catalogue.ts';

/** What reviews and other answers read in addition to the inputs of a refresh: input, metrics, cost. */
export function reviewInputRows(): string[][] {
  const ids: readonly AnyInputId[] = [...reviewInputIds, 'last_terminated', 'restart_policy'];
  const further = ids.filter((id) => !(id in inputCatalogue));
  const described = further.map((id) => {
    const { sources, cost } = allInputs[id];
    return [id, { metric: sources.map(({ metric }) => metric).join(', '), cost }] as const;
  });
  return [...Object.entries(stagedInputs), ...described].map(([id, input]) => [
    `\`${id}\``,
    `\`${input.metric.replaceAll(', ', '`, `')}\``,
    'fact' in input ? factCatalogue[input.fact].cost : input.cost,
  ]);
}
