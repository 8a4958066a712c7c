/** Asks when the store has data at all. It reads one sample of each node for a slot, and none for days that the store lacks. */

import type { Backend } from './ask-in-parts.ts';
import { series } from './scope.ts';
import { type SlotRange, slotMs, weeksIn } from './slots.ts';

/** Returns the slots at whose end the store has nodes, also in downsampled data. @throws PrometheusError */
export async function askStoredSlots(
  id: string,
  ranges: readonly SlotRange[],
  { client, scope }: Backend,
): Promise<number[]> {
  const query = `group(${series(scope, 'kube_node_info')})`;
  const weeks = ranges.flatMap(weeksIn).map(async ({ first, last }) => {
    const steps = { startMs: first * slotMs, endMs: last * slotMs, stepMs: slotMs };
    const { rows } = await client.range({ id, query, ...steps, allowsDownsampled: true });
    return rows[0]?.timesMs.map((timeMs) => Math.round(timeMs / slotMs)) ?? [];
  });
  return (await Promise.all(weeks)).flat();
}
