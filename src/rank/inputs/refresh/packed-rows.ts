/** Keeps the samples of an input as columns, which take a fraction of the memory of one object each. */
import type { Sample } from '../../../base/prometheus/client.ts';
import type { CollectedInput } from './collect.ts';

export interface PackedInput extends Omit<CollectedInput, 'samples'> {
  readonly columns: ReadonlyMap<string, readonly (string | undefined)[]>;
  readonly values: Float64Array;
}

export function packInput({ samples, ...input }: CollectedInput): PackedInput {
  const columns = new Map<string, (string | undefined)[]>();
  const values = new Float64Array(samples.length);
  const createColumn = (): undefined[] => new Array(samples.length);
  samples.forEach(({ labels, value }, i) => {
    values[i] = value;
    for (const label in labels) columns.getOrInsertComputed(label, createColumn)[i] = labels[label];
  });
  return { ...input, columns, values };
}

export function unpackInput({ columns, values, ...input }: PackedInput): CollectedInput {
  const samples = Array.from(values, (value, i): Sample => {
    const labels: Record<string, string> = {};
    for (const [label, { [i]: text }] of columns) if (text !== undefined) labels[label] = text;
    return { labels, value };
  });
  return { ...input, samples };
}
