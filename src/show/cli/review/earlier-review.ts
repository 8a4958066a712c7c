/** Reads what `review --output json` or `yaml` wrote, in any release. */
import { z } from 'zod';
import { FileError, fileLimits } from '../../../base/foundation/file-limits.ts';
import { readText } from '../../../base/foundation/files.ts';
import { parseDocuments } from '../../../base/foundation/parse-documents.ts';
import { formatMoment } from '../../../base/foundation/time.ts';
import { isOfNamespaces } from '../../../plan/review/choice.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { EarlierReview } from '../../report/trend.ts';

const amount = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
const bytes = amount.nullable().transform((value) => value ?? undefined);
const names = z.custom<string[]>(
  (value) => Array.isArray(value) && value.every((one) => typeof one === 'string'),
  'must be a list of names',
);

const row = z.object({
  cluster: z.string().nullish(),
  namespace: z.string(),
  workloadKind: z.string(),
  workload: z.string(),
  replicas: z.int().min(0),
  requestBytes: bytes,
  peakBytes: bytes,
  recommendedRequestBytes: bytes,
  patchedRequestBytes: bytes.optional(),
  changeBytes: z.number().nullish(),
});

/** The first releases wrote neither `filters` nor `totals`. */
const review = z.object({
  evaluatedAt: z.iso.datetime({ offset: true }),
  filters: z
    .object({
      namespaces: names,
      kinds: names,
      findings: names,
      workloads: names.default([]),
      teams: names.default([]),
    })
    .nullish(),
  totals: z.object({ workloads: z.int() }).optional(),
  cluster: z.object({ freedBytes: amount, addedBytes: amount }),
  // Rows are checked one by one, because the issues of all rows of a wrong file can fill the heap.
  workloads: z.array(z.unknown()),
});

type Review = Omit<z.infer<typeof review>, 'workloads'> & {
  readonly workloads: readonly z.infer<typeof row>[];
};

const remedy = 'pass the output of evictrank review --output json';

/** These lists are most of a large review, and no comparison needs them, so they don't count toward the parsers' limits. */
function withoutDailyPeaks(text: string): string {
  return text
    .replace(/"dailyPeaks": ?\[[^\]]*\]/g, '"dailyPeaks": null')
    .replace(/^( +)dailyPeaks:\n(?:\1[ -] .*\n)+/gm, '');
}

/** @throws FileError */
export async function readEarlierReview(file: string, nowMs: number): Promise<EarlierReview> {
  const documents = parseDocuments(withoutDailyPeaks(await readText(file, fileLimits.snapshotBytes)), file);
  if (documents.length > 1)
    throw new FileError(`has ${documents.length} documents instead of one`, { file, remedy });
  const head = parsePart(review, documents[0], [], file);
  const data = {
    ...head,
    workloads: head.workloads.map((one, index) => parsePart(row, one, ['workloads', index], file)),
  };
  const evaluatedAtMs = Date.parse(data.evaluatedAt);
  if (evaluatedAtMs > nowMs) {
    throw new FileError(`is from ${formatMoment(evaluatedAtMs)}, which is after this review`, {
      file,
      remedy: 'pass an earlier review',
    });
  }
  const workloads = data.workloads.map(
    ({ cluster, namespace, workloadKind: kind, workload: name, ...amounts }) => ({
      ...amounts,
      patchedRequestBytes: amounts.patchedRequestBytes,
      workload: { cluster: cluster ?? undefined, namespace, kind, name },
    }),
  );
  if (new Set(workloads.map(({ workload }) => workloadKeyText(workload))).size < workloads.length)
    throw new FileError('lists a workload twice', { file, remedy });
  return { evaluatedAtMs, workloads, completeIn: completeIn(data) };
}

function parsePart<Part>(
  schema: z.ZodType<Part>,
  value: unknown,
  at: readonly PropertyKey[],
  file: string,
): Part {
  const { data, error } = schema.safeParse(value);
  if (data !== undefined) return data;
  const { path = [], message = '' } = error?.issues[0] ?? {};
  const where = [...at, ...path].join('.');
  throw new FileError(`is not a review${where && `: ${where}: ${message}`}`, { file, remedy });
}

function completeIn({ filters, totals, cluster, workloads }: Review): EarlierReview['completeIn'] {
  const changed = workloads.reduce((sum, { changeBytes }) => sum + Math.abs(changeBytes ?? 0), 0);
  const isWhole =
    totals === undefined
      ? Math.abs(changed - cluster.freedBytes - cluster.addedBytes) < 1
      : workloads.filter(({ replicas }) => replicas > 0).length === totals.workloads;
  if (!isWhole || !isOfNamespaces(filters ?? undefined)) return [];
  return filters?.namespaces ?? 'all';
}
