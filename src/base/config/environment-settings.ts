import { z } from 'zod';
import { entryList, option } from './load.ts';

/** The clusters that deploy the folders and files with one name. */
export interface StatedEnvironment {
  readonly name: string;
  readonly clusters: readonly string[];
}

const example = '{name: production, clusters: [prod-eu, prod-us]}';
const nameHint = 'must be one name, such as production for overlays/production';
const clustersHint = 'must be a list of cluster names, such as [prod-eu, prod-us]';

const entry: z.ZodType<StatedEnvironment> = z.strictObject(
  {
    name: z
      .string(nameHint)
      .trim()
      .regex(/^[^/]+$/, nameHint),
    clusters: z.array(z.string(clustersHint).trim().min(1, clustersHint), clustersHint).min(1, clustersHint),
  },
  {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? `has the unknown key ${issue.keys.join(', ')}: use name and clusters`
        : `must be written like ${example}`,
  },
);

export const environmentOptions = {
  reviewEnvironments: option({
    flag: 'review.environment',
    value: 'ENTRY',
    schema: entryList(entry),
    help: `For review --write, the clusters that deploy the overlays or values files with one name: ${example}. Can be repeated. See docs/several-clusters.md.`,
    isList: true,
    hasMappings: true,
  }),
} as const;
