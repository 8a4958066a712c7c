import { type AnyInputId, allInputs, reviewInputIds } from '../../src/inputs/catalogue.ts';
import { stagedInputs } from '../../src/inputs/detail-inputs.ts';

/** What reviews and other answers read in addition to the inputs of a refresh: input, who asks, metrics, cost. */
export function reviewInputRows(): string[][] {
  const {
    oom_kills,
    memory_autoscalers,
    node_lives,
    pod_limits,
    workload_past,
    earlier_specs,
    container_hours,
    pod_restarts,
    cpu_requests,
    container_usage,
    ...others
  } = stagedInputs;
  const rowsOf = (inputs: Readonly<Record<string, { metric: string; cost: string }>>, readBy: string) =>
    Object.entries(inputs).map(([id, { metric, cost }]) => [
      `\`${id}\``,
      readBy,
      `\`${metric.replaceAll(', ', '`, `')}\``,
      cost,
    ]);
  const described = (ids: readonly AnyInputId[]) =>
    Object.fromEntries(
      ids.map((id) => {
        const { sources, cost } = allInputs[id];
        return [id, { metric: sources.map(({ metric }) => metric).join(', '), cost }] as const;
      }),
    );
  return [
    ...rowsOf({ oom_kills }, 'service, review'),
    ...rowsOf({ earlier_specs, pod_limits, container_hours, pod_restarts }, 'service, review'),
    ...rowsOf({ memory_autoscalers, node_lives, workload_past }, 'service, review'),
    ...rowsOf({ ...described(reviewInputIds), ...others }, 'review'),
    ...rowsOf({ cpu_requests }, 'service, admit, lose-node, snapshot'),
    ...rowsOf({ container_usage, ...described(['last_terminated', 'restart_policy']) }, 'pod'),
  ];
}
