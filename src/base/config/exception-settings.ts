import { z } from 'zod';
import { mebibyte } from '../foundation/byte-units.ts';
import { dayRanges } from './day-ranges.ts';
import { entryList, option } from './load.ts';
import { bytesOf } from './schemas.ts';

/** A decision of the user about the recommendation for a workload. */
export interface WorkloadException {
  /** As on the command line, such as `shop/Deployment/api`. */
  readonly workload: string;
  /** If it is undefined, the exception applies in every cluster. */
  readonly cluster?: string | undefined;
  readonly isIgnored: boolean;
  /** Bounds of the request of one pod, in whole MiB. */
  readonly floorBytes?: number | undefined;
  readonly capBytes?: number | undefined;
  /** The days that don't count for its amounts, in the form of day-ranges.ts. */
  readonly skippedDays?: readonly string[] | undefined;
  readonly reason: string;
}

const amountHint = 'must be an amount of memory from 1Mi to 64Ti, such as 512Mi';
const amount = z
  .union([z.string(), z.number()], amountHint)
  .transform((value) => bytesOf(String(value)) / mebibyte)
  .refine((mebibytes) => mebibytes >= 1 && mebibytes <= 2 ** 26, amountHint)
  .optional();
const nameHint = 'must name one workload, such as shop/api or shop/Deployment/api';
const reasonHint = 'must say why, in at most 500 characters';
const example = '{workload: shop/api, floor: 2Gi, reason: needed after a failover}';

const entry = z
  .strictObject(
    {
      workload: z.string(nameHint).regex(/^[\w.:-]+(?:\/[\w.:-]+){0,2}$/, nameHint),
      cluster: z.string('must be a name').optional(),
      ignore: z.boolean('must be true or false').default(false),
      floor: amount,
      cap: amount,
      skip: dayRanges.optional(),
      reason: z.string(reasonHint).trim().min(1, reasonHint).max(500, reasonHint),
    },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? `has the unknown key ${issue.keys.join(', ')}: use workload, cluster, ignore, floor, cap, skip and reason`
          : `must be written like ${example}`,
    },
  )
  .refine(
    ({ ignore, floor, cap, skip }) => ignore === ((floor ?? cap ?? skip) === undefined),
    'needs either ignore: true, or any of floor, cap and skip',
  )
  .refine(({ floor = 0, cap = Infinity }) => floor <= cap, 'has a floor above its cap')
  .transform(
    ({ workload, cluster, ignore, floor, cap, skip, reason }): WorkloadException => ({
      workload,
      cluster,
      isIgnored: ignore,
      floorBytes: floor && Math.ceil(floor) * mebibyte,
      capBytes: cap && Math.max(Math.floor(cap), Math.ceil(floor ?? 0)) * mebibyte,
      skippedDays: skip,
      reason: reason.replaceAll(/[\s\p{C}]+/gu, ' '),
    }),
  );

const exceptions = entryList(entry).superRefine((all, context) => {
  const names = new Set<string>();
  for (const [i, { cluster = '', workload }] of all.entries()) {
    if (names.has(`${cluster} ${workload}`))
      context.addIssue(`entry ${i + 1} repeats ${workload}: join the two entries`);
    names.add(`${cluster} ${workload}`);
  }
});

export const exceptionOptions = {
  reviewExceptions: option({
    flag: 'review.exception',
    value: 'ENTRY',
    schema: exceptions,
    help: `Ignore a workload in recommendations, skip some of its days, or give its request a floor or cap: ${example}. Can be repeated. See docs/reference/recommendations.md.`,
    isList: true,
    hasMappings: true,
  }),
} as const;
