import { z } from 'zod';
import { entryList, option } from './load.ts';

/** How one environment installs a chart, for repositories in which evictrank can't read that. */
export interface StatedRelease {
  readonly name: string;
  readonly namespace?: string | undefined;
  /** The name of the environment, as in `review.environment`. */
  readonly environment?: string | undefined;
  /** A folder of the repository, or the name of a chart from elsewhere. */
  readonly chart: string;
  readonly version?: string | undefined;
  /** The paths of the values files, relative to the root of the repository. Later files take precedence. */
  readonly values: readonly string[];
}

const example = '{name: api, namespace: shop, chart: ./charts/api, values: [common.yaml, prod.yaml]}';
const text = (hint: string): z.ZodString => z.string(hint).trim().min(1, hint);
const valuesHint = 'must be a list of files, such as [common.yaml, prod.yaml]';

const entry: z.ZodType<StatedRelease> = z.strictObject(
  {
    name: text('must be the name of the release'),
    namespace: text('must be a name').optional(),
    environment: text('must be a name').optional(),
    chart: text('must be the folder or the name of a chart'),
    version: text('must be a text, such as "1.2.0"').optional(),
    values: z.array(text(valuesHint), valuesHint).default([]),
  },
  {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? `has the unknown key ${issue.keys.join(', ')}: use name, namespace, environment, chart, version and values`
        : `must be written like ${example}`,
  },
);

export const releaseOptions = {
  reviewReleases: option({
    flag: 'review.release',
    value: 'ENTRY',
    schema: entryList(entry),
    help: `For review --write, the chart and values files of one environment: ${example}. Can be repeated. See docs/reference/git-edits.md.`,
    isList: true,
    hasMappings: true,
  }),
} as const;
