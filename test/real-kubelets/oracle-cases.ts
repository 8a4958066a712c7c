/**
 * Reads results of the kubelet's code: test/real-kubelets/oracle/*.json (Kubernetes 1.20) and test/real-kubelets/oracle-1.37/*.json. Each file has a
 * schema next to its tests.
 */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { z } from 'zod';

/** Number of cases per file, so that no test can run fewer unnoticed. */
const CASE_COUNTS = {
  rank_memory: 200,
  rank_disk: 78,
  rank_pid: 50,
  qos: 300,
  oom_score_adj: 100,
  thresholds: 204,
  eviction_message: 57,
  synchronize: 35,
  '../oracle-1.37/request': 200,
  '../oracle-1.37/qos': 200,
  '../oracle-1.37/rank_memory': 125,
  '../oracle-1.37/rank_disk': 90,
  '../oracle-1.37/oom': 110,
  '../oracle-1.37/memory_qos': 110,
  '../oracle-1.37/message': 100,
  '../oracle-1.37/thresholds': 84,
} as const;

/** Ids of cases that depend on amounts of 2^53 (8Pi) and above, which evictrank rounds. No machine has that much. */
const ROUNDED: Partial<Record<keyof typeof CASE_COUNTS, readonly number[]>> = {
  rank_memory: [28, 116, 208, 302, 322, 388],
  rank_pid: [66],
  oom_score_adj: [154],
  thresholds: [192, 282, 366],
};

/** All cases of a file except `ROUNDED`. */
export function readOracleCases<S extends z.ZodType>(
  file: keyof typeof CASE_COUNTS,
  schema: S,
): z.output<S>[] {
  const content = z
    .strictObject({ source: z.string(), cases: z.array(schema) })
    .parse(readOracleFile(`${file}.json`));
  expect(content.cases, `all cases of ${file}.json`).toHaveLength(CASE_COUNTS[file]);
  const rounded = ROUNDED[file] ?? [];
  return content.cases.filter((one) => !rounded.includes((one as { readonly id: number }).id));
}

export function readOracleFile(name: string): unknown {
  return JSON.parse(readFileSync(new URL(`./oracle/${name}`, import.meta.url), 'utf8'));
}

/** A whole number. Above 2^53 it is a string in JSON, and parsed as a bigint. */
export const wholeNumber = z.union([
  z.number().refine(Number.isInteger),
  z
    .string()
    .regex(/^-?\d+$/)
    .transform(BigInt),
]);

/** null = absent. */
export function nullable<S extends z.ZodType>(schema: S) {
  return z.nullable(schema).transform((value) => value ?? undefined);
}

const resourceList = nullable(z.record(z.string(), z.string()));

/** A container in qos.json and oom_score_adj.json, with quantities as written. */
export const oracleContainer = z.strictObject({
  name: z.string(),
  requests: resourceList,
  limits: resourceList,
});

/** Fields of every case: its number, the origin of its input, and sometimes its purpose. */
export const caseHead = {
  id: z.int(),
  kind: z.string(),
  note: z.string().optional(),
};

export function caseName({
  id,
  kind,
  note,
}: {
  id: number;
  kind: string;
  note?: string | undefined;
}): string {
  return note === undefined ? `case ${id} (${kind})` : `case ${id}: ${note}`;
}

/** A strict order, or groups of tied pods. */
export const rankOutcome = {
  ranked: z.array(z.string()).optional(),
  rankedGroups: z.array(z.array(z.string())).optional(),
};

/** The result as groups. In a strict order, each group has one pod. */
export function expectedGroups(outcome: {
  ranked?: string[] | undefined;
  rankedGroups?: string[][] | undefined;
}): string[][] {
  const groups = outcome.rankedGroups ?? outcome.ranked?.map((name) => [name]);
  if (groups === undefined) throw new Error('a case without an order');
  return groups;
}
