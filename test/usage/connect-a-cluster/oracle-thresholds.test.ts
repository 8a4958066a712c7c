import { afterAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { formatQuantity, parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import type { ThresholdAmount, ThresholdFacts } from '../../../src/show/answers/thresholds.ts';
import { caseHead, caseName, readOracleCases } from '../../real-kubelets/oracle-cases.ts';
import {
  roundedUp,
  thresholdCaseName,
  thresholdCasesOf,
  type thresholdResult,
  type valueResult,
} from '../../real-kubelets/oracle-thresholds.ts';
import { startSession } from '../../show/cli/session.ts';

/** Every threshold of the kubelets 1.20 and 1.37, through `thresholds` of a KubeletConfiguration. */
const session = startSession();
afterAll(session.end);

const old = ['--kubelet-version', 'v1.20.2'];

function thresholds(settings: object, ...flags: readonly string[]) {
  const file = session.file('kubelet.json', { kind: 'KubeletConfiguration', ...settings });
  return session.run('thresholds', file, '--output', 'json', ...flags);
}

async function rowsOf(settings: object, ...flags: readonly string[]): Promise<readonly ThresholdFacts[]> {
  const { status, stdout, stderr } = await thresholds(settings, ...flags);
  expect(status, stderr).toBe(0);
  return (JSON.parse(stdout) as { thresholds: ThresholdFacts[] }).thresholds;
}

async function expectRefusal(settings: object, error: string, ...flags: readonly string[]): Promise<void> {
  const { status, stdout, stderr } = await thresholds(settings, ...flags);
  expect(stderr).toContain(`: ${error}`);
  expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
}

type Value = { readonly quantity?: string | undefined; readonly percentage?: number | undefined };

/** Percentages are compared as the shortest decimals of their float32. */
function found({ quantity, fraction }: ThresholdAmount): Value {
  if (quantity !== null) return { quantity };
  return { percentage: fraction === null ? Number.NaN : Number(fraction.toPrecision(7)) };
}

/** Kubernetes keeps spellings like `+1` and `1.Gi`. */
const respelled = (quantity: string): string => formatQuantity(parseQuantity(quantity));

function wanted(value: z.output<typeof valueResult>): Value {
  if ('quantity' in value) return { quantity: respelled(value.quantity.canonical) };
  return { percentage: Number(value.percentage.toPrecision(7)) };
}

function expectRows(
  rows: readonly ThresholdFacts[],
  expected: readonly {
    readonly signal: string;
    readonly operator: string;
    readonly gracePeriodSeconds: number;
    readonly value: Value;
    readonly minReclaim: Value | null;
  }[],
): void {
  const actual = rows.map((row) => ({
    signal: row.signal,
    operator: row.isWatched ? 'LessThan' : '',
    gracePeriodSeconds: row.gracePeriodSeconds,
    value: found(row.threshold),
    minReclaim: row.minimumReclaim && found(row.minimumReclaim),
  }));
  const keyOf = (row: (typeof expected)[number]): string =>
    `${row.signal} ${row.gracePeriodSeconds} ${JSON.stringify(row.value)}`;
  const sorted = (list: typeof expected) => list.toSorted((a, b) => compareText(keyOf(a), keyOf(b)));
  expect(sorted(actual)).toEqual(sorted(expected));
}

const asExpected = ({ isHard: _, minReclaim, ...row }: z.output<typeof thresholdResult>) => ({
  ...row,
  value: wanted(row.value),
  minReclaim: minReclaim === undefined ? null : wanted(minReclaim),
});

describe('thresholds of a whole configuration in Kubernetes 1.37', () => {
  const value = z.object({ quantity: z.string().optional(), percentage: z.number().optional() });
  const row = z.strictObject({
    signal: z.string(),
    operator: z.string(),
    gracePeriodSeconds: z.number(),
    value,
    minReclaim: value.nullable(),
  });
  const cases = readOracleCases(
    '../oracle-1.37/thresholds',
    z.strictObject({
      ...caseHead,
      input: z.looseObject({}),
      error: z.string().nullable(),
      thresholds: z.array(row).nullish(),
    }),
  );
  test.each(cases.map((one) => [`${caseName(one)}: ${JSON.stringify(one.input)}`, one] as const))(
    '%s',
    async (_, { input, error, thresholds: expected }) => {
      if (error === null) expectRows(await rowsOf(input), expected ?? []);
      else await expectRefusal(input, error);
    },
  );
});

describe('thresholds of a whole configuration in Kubernetes 1.20', () => {
  for (const one of thresholdCasesOf('ParseThresholdConfig')) {
    test(thresholdCaseName(one), async () => {
      if (one.error === undefined) {
        expectRows(await rowsOf(one.input, ...old), (one.thresholds ?? []).map(asExpected));
      } else await expectRefusal(one.input, one.error, ...old);
    });
  }
});

describe('thresholds of one signal in Kubernetes 1.20', () => {
  for (const one of thresholdCasesOf('parseThresholdStatement')) {
    const { signal, value } = one.input;
    const settings = { enforceNodeAllocatable: [], evictionHard: { [signal]: value } };
    test(thresholdCaseName(one), async () => {
      if (one.error !== undefined) {
        await expectRefusal(settings, one.error, ...old);
        return;
      }
      expectRows(await rowsOf(settings, ...old), (one.thresholds ?? []).map(asExpected));
      for (const { capacityBytes, thresholdBytes } of one.thresholdBytesAt ?? []) {
        const [row] = await rowsOf(settings, ...old, '--capacity', `${signal}=${capacityBytes}`);
        // In whole units, because nothing is available in fractions.
        expect(row?.threshold.units).toBe(Number(roundedUp(thresholdBytes)));
      }
    });
  }
});

describe('thresholds of a quantity or a percentage in Kubernetes 1.20', () => {
  /** As a minimum reclaim, which the same functions parse: it may be 0, and 100% does not disable it. */
  const reclaiming = (value: string) => ({
    enforceNodeAllocatable: [],
    evictionHard: { 'memory.available': '1Gi' },
    evictionMinimumReclaim: { 'memory.available': value },
  });

  for (const one of thresholdCasesOf('parsePercentage')) {
    // In a configuration, a percentage needs a percent sign.
    const value = one.input.value.endsWith('%') ? one.input.value : `${one.input.value}%`;
    test(thresholdCaseName(one), async () => {
      const error =
        one.result?.percentage === 0
          ? `eviction percentage minimum reclaim memory.available must be positive: ${value}`
          : one.error;
      if (error !== undefined) return expectRefusal(reclaiming(value), error, ...old);
      const [row] = await rowsOf(reclaiming(value), ...old);
      expect(row?.minimumReclaim && found(row.minimumReclaim)).toEqual(one.result && wanted(one.result));
    });
  }

  for (const one of thresholdCasesOf('ParseQuantity')) {
    const { value } = one.input;
    test(thresholdCaseName(one), async () => {
      const error = value.startsWith('-')
        ? 'negative eviction minimum reclaim specified for memory.available'
        : one.error;
      if (error !== undefined) return expectRefusal(reclaiming(value), one.error ?? error, ...old);
      const [row] = await rowsOf(reclaiming(value), ...old);
      expect(row?.minimumReclaim).toMatchObject({
        quantity: one.result && respelled(one.result.canonical),
        units: Number(one.result?.valueRoundedUp),
      });
    });
  }
});
