import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { Config } from '../../../src/base/config/options.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { labelMatcher, oneOf, quoteString, select } from '../../../src/base/prometheus/promql.ts';
import { queryInstant, startPrometheusWith } from '../../support/prometheus.ts';
import { whileSuspended } from '../../support/suspended.ts';
import { until } from '../../support/until.ts';
import { startVictoriaMetricsWith } from '../../support/victoriametrics.ts';
import { VICTORIA_METRICS } from './scraping-victoriametrics.ts';
import { clientFor, failureOf } from './settings.ts';
import { type Backend, PROMETHEUS, startBackend } from './start-prometheus.ts';

const STRANGE_VALUES = [
  'plain',
  'a"b',
  'a\\b',
  'a\nb',
  '"},x{y="',
  'größe ☃ 𝕏',
  'a.b|c',
  '$1',
  ' ',
  "it's",
  'a\uFFFDb',
];

/** Escapes label values as in the text format (only backslash, quote and newline). */
function escapeExposition(value: string): string {
  return value.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
}

const EXPOSITION = [
  ...STRANGE_VALUES.map((value, index) => `strange{value="${escapeExposition(value)}"} ${index}`),
  ...Array.from({ length: 150 }, (_, index) => `many{pod="pod-${index}"} ${index}`),
  'not_finite{kind="nan"} NaN',
  'not_finite{kind="positive"} +Inf',
  '',
].join('\n');

interface RealBackend {
  readonly dialect: Config['prometheusDialect'];
  readonly program: typeof PROMETHEUS;
  /** Starts a backend with a limit of samples per query. */
  readonly startLimited: (
    series: Iterable<WrittenSeries>,
    maxSamples: number,
  ) => Promise<{ readonly url: string; stop(): Promise<void> }>;
}

const BACKENDS: readonly RealBackend[] = [
  {
    dialect: 'prometheus',
    program: PROMETHEUS,
    startLimited: (series, maxSamples) =>
      startPrometheusWith(series, { flags: [`--query.max-samples=${maxSamples}`] }),
  },
  {
    dialect: 'victoriametrics',
    program: VICTORIA_METRICS,
    startLimited: (series, maxSamples) =>
      startVictoriaMetricsWith(series, [`-search.maxSamplesPerQuery=${maxSamples}`]),
  },
];

describe.each(BACKENDS)('a real $dialect', ({ dialect, program, startLimited }) => {
  let backend: Backend;
  const client = (): PrometheusClient => clientFor(backend.url, { prometheusDialect: dialect });
  const ask = (query: string) => client().instant({ id: 'q', query, timeMs: Date.now() });

  beforeAll(async () => {
    backend = await startBackend(program, EXPOSITION);
    await until(async () =>
      expect(await queryInstant(backend.url, 'count(many) == 150', Date.now())).toHaveLength(1),
    );
  });

  afterAll(() => backend.stop());

  test('returns every sample and its labels for an instant query', async () => {
    const { rows } = await ask('many');
    expect(rows).toHaveLength(150);
    for (const { labels, value } of rows) expect(labels.pod).toBe(`pod-${value}`);
  });

  test('returns ascending times on the step for a range query', async () => {
    const stepMs = 5_000;
    const endMs = Math.floor(Date.now() / stepMs) * stepMs + 2 * stepMs;
    const query = { id: 'q', query: 'many{pod="pod-7"}', startMs: endMs - 60_000, endMs, stepMs };
    const series = await until(async () => {
      const { rows } = await client().range(query);
      expect(rows[0]?.values.length).toBeGreaterThan(1);
      return rows;
    });
    expect(series).toHaveLength(1);
    expect(series[0]?.labels.pod).toBe('pod-7');
    expect(new Set(series[0]?.values)).toEqual(new Set([7]));
    expect(series[0]?.timesMs.every((timeMs) => timeMs % stepMs === 0)).toBe(true);
  });

  test('has values that are not finite, which the client rejects', async () => {
    expect((await failureOf(ask('max by (kind) (not_finite)'))).kind).toBe('invalid_value');
  });

  test.each(STRANGE_VALUES)('finds only the series with the value %j', async (value) => {
    const expected = [{ labels: { value }, value: STRANGE_VALUES.indexOf(value) }];
    const equal = select('strange', labelMatcher('value', '=', value));
    expect((await ask(`max by (value) (${equal})`)).rows).toEqual(expected);
    const literal = select('strange', oneOf('value', [value, 'other']));
    expect((await ask(`max by (value) (${literal})`)).rows).toEqual(expected);
    const rest = select('strange', labelMatcher('value', '!=', value));
    expect((await ask(`count(${rest})`)).rows[0]?.value).toBe(STRANGE_VALUES.length - 1);
    const byName = `{${labelMatcher('__name__', '=', 'strange')},${labelMatcher('value', '=', value)}}`;
    expect((await ask(`max by (value) (${byName})`)).rows).toEqual(expected);
  });

  test('parses any quoted text as the same text', async () => {
    // `absent` returns the labels of equality matchers.
    const text = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 40 });
    const control = fc.string({ unit: fc.nat(0x9f).map((code) => String.fromCodePoint(code)), minLength: 1 });
    await fc.assert(
      fc.property(fc.oneof(text, control), async (value) => {
        const { rows } = await ask(`absent(nothing{value=${quoteString(value)}})`);
        expect(rows).toEqual([{ labels: { value }, value: 1 }]);
      }),
      { numRuns: 200 },
    );
  });

  test('reports a syntax error as a bad query', async () => {
    const error = await failureOf(ask('sum(many'));
    expect(error.kind).toBe('bad_query');
  });

  test('reports too many samples as too large', async () => {
    const timeMs = Date.now() - 1_000;
    const series = Array.from({ length: 20 }, (_, i) => ({
      labels: { __name__: 'crowd', pod: `pod-${i}` },
      timesMs: [timeMs],
      values: [1],
    }));
    const limited = await startLimited(series, 10);
    onTestFinished(() => limited.stop());
    const few = clientFor(limited.url, { prometheusDialect: dialect });
    expect((await few.instant({ id: 'q', query: 'crowd{pod="pod-7"}', timeMs })).rows).toHaveLength(1);
    expect((await failureOf(few.instant({ id: 'q', query: 'crowd', timeMs }))).kind).toBe('too_large');
  });

  test('reports a step that is too small as too large', async () => {
    const endMs = Date.now();
    const query = { id: 'q', query: 'many', startMs: endMs - 40_000_000, endMs, stepMs: 1_000 };
    expect((await failureOf(client().range(query))).kind).toBe('too_large');
  });

  test('reports a wrong path as not found', async () => {
    const wrong = clientFor(`${backend.url}/wrong`, { prometheusDialect: dialect });
    const error = await failureOf(wrong.instant({ id: 'q', query: 'up', timeMs: Date.now() }));
    expect(['not_found', 'bad_query']).toContain(error.kind);
  });

  test('reports the samples read, if supported', async () => {
    const { samplesRead } = await ask('many');
    expect(samplesRead).toBe(dialect === 'prometheus' ? 150 : undefined);
  });

  test('keeps or drops the metric name after a function as documented', async () => {
    const { rows } = await ask('max_over_time(many{pod="pod-1"}[1m])');
    expect(rows[0]?.labels.__name__).toBe(dialect === 'victoriametrics' ? 'many' : undefined);
  });
});

test('one client survives a hanging, killed and restarted Prometheus', async () => {
  const ask = () => ({ id: 'q', query: 'vector(1)', timeMs: Date.now() });
  const backend = await startBackend(PROMETHEUS, '');
  onTestFinished(() => backend.stop());
  const client = clientFor(backend.url, { prometheusTimeoutMs: 2_000 });
  await client.instant(ask());

  const hung = await whileSuspended(backend.pid(), () => failureOf(client.instant(ask())));
  expect(hung.kind).toBe('timeout');
  await client.instant(ask());

  await backend.kill();
  expect((await failureOf(client.instant(ask()))).kind).toBe('unreachable');
  await backend.restart();
  expect((await client.instant(ask())).rows).toEqual([{ labels: {}, value: 1 }]);
});
