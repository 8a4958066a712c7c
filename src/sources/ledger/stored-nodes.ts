/** The week of nodes in a window file of format 3. Its arrays follow the rows, in the order in which they are named here. */
import { z } from 'zod';
import { type NodeWeek, nodeParts, recordHour } from '../../rank/ledger/node-week.ts';

const text = z.string();
const count = z.int().nonnegative();

const storedLife = z.object({
  cluster: text.optional(),
  name: text,
  allocatableBytes: z.number(),
  firstHour: count,
  lastHour: count,
  traits: z
    .object({
      name: text,
      label: text.optional(),
      isOfKarpenter: z.boolean().default(false),
      isWindows: z.boolean().default(false),
      address: text.optional(),
      roles: z.array(text).readonly(),
      taints: z.array(z.object({ key: text, value: text.nullish(), effect: text })).readonly(),
      capacityBytes: z.number().optional(),
    })
    .optional(),
});

export const nodesSchema = z.object({
  nodes: z.array(z.object({ key: text, id: count, seenHour: count, life: storedLife.optional() })),
  hours: z.array(
    z.object({
      part: z.enum(nodeParts),
      hour: count,
      readAtMs: z.number(),
      lackingReads: count,
      nodes: count,
      columns: z.array(z.object({ name: text, length: count })),
    }),
  ),
});

interface StoredNodes {
  readonly facts: z.input<typeof nodesSchema>;
  readonly arrays: readonly Float32Array[];
}

export function storeNodes(week: NodeWeek): StoredNodes {
  const hours = nodeParts.flatMap((part) =>
    [...week.hours[part]].sort(([a], [b]) => a - b).map(([hour, values]) => ({ part, hour, ...values })),
  );
  return {
    facts: {
      nodes: [...week.nodes].map(([key, node]) => ({ key, ...node })),
      hours: hours.map(({ ids, columns, ...state }) => ({
        ...state,
        readAtMs: week.rereads[state.part].has(state.hour) ? 0 : state.readAtMs,
        nodes: ids.length,
        columns: [...columns].map(([name, { length }]) => ({ name, length })),
      })),
    },
    arrays: hours.flatMap(({ ids, columns }) => [ids, ...columns.values()]),
  };
}

/** Fills an empty week. @param readArray gets the next array of the file. */
export async function restoreNodes(
  week: NodeWeek,
  facts: z.output<typeof nodesSchema>,
  readArray: (length: number) => Promise<Float32Array>,
): Promise<void> {
  for (const { key, ...node } of facts.nodes) {
    week.nodes.set(key, node);
    week.nextId = Math.max(week.nextId, node.id + 1);
  }
  for (const { part, hour, nodes, columns: stored, ...state } of facts.hours) {
    const ids = await readArray(nodes);
    const columns = new Map<string, Float32Array>();
    for (const { name, length } of stored) columns.set(name, await readArray(length));
    recordHour(week.hours[part], hour, { ...state, ids, columns });
  }
}
