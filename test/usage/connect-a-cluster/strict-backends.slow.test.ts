import { parser } from '@prometheus-io/lezer-promql';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import type { Answer, InstantQuery, Sample } from '../../../src/base/prometheus/client.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { checkInputs } from '../../../src/show/check/report.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { startSession } from '../../show/cli/session.ts';
import { scenarioSeries, without } from '../../show/service/scenarios.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...scenarioSeries('fine', { name: 'fine' }, nowMs),
    ...scenarioSeries('silent', { name: 'no cAdvisor', change: without(/^container_/) }, nowMs),
  ]);
});
afterAll(() => prometheus?.stop());

function lacksMetricName(query: string): boolean {
  const cursor = parser.parse(query).cursor();
  while (cursor.next()) if (cursor.name === 'VectorSelector' && query[cursor.from] === '{') return true;
  return false;
}

const lowerLabels = (key: string, value: unknown) =>
  key === 'metric' ? JSON.parse(JSON.stringify(value).toLowerCase()) : value;

test.each(['check', 'node', 'review', 'evictions'])(
  '%s answers the same with the restrictions of Google and Azure',
  async (command) => {
    const strict = await startWireServer((response, { path, form }) => {
      const unknown = [...form.keys()].find((name) => !/^(query|time|timeout|start|end|step)$/.test(name));
      if (unknown !== undefined)
        return sendJson(response, { error: { message: `Unknown name "${unknown}"` } }, 400);
      fetch(`${prometheus.url}${path}`, { method: 'POST', body: form })
        .then(async (answer) =>
          sendJson(response, JSON.parse(await answer.text(), lowerLabels), answer.status),
        )
        .catch(() => response.destroy());
    });
    const session = startSession({ nowMs });
    onTestFinished(session.end);
    const run = (url: string) =>
      session.run(
        command,
        `--prometheus.url=${url}`,
        '--prometheus.selector=scenario="fine"',
        '--window.duration=2h',
        '-o',
        'json',
      );
    const expected = await run(prometheus.url);
    expect(expected.status).toBe(0);
    expect(await run(strict.url)).toEqual(expected);
    expect(strict.requests.map(({ form }) => form.get('query') ?? '').filter(lacksMetricName)).toEqual([]);
  },
);

test.each(['fine', 'silent'])(
  'check reports each failed query as such, and no more missing metrics: %s',
  async (scenario) => {
    const flags = { 'prometheus.url': prometheus.url, 'prometheus.selector': `scenario="${scenario}"` };
    const config = loadConfig({ flags, environment: {} });
    const real = clientFor(prometheus.url);
    const answers = new Map<string, Promise<Answer<Sample>>>();
    const failure = new PrometheusError(
      { kind: 'bad_query', message: 'rejected' },
      { id: 'one', url: 'backend' },
    );
    const check = async (failing?: string) => {
      const instant = (question: InstantQuery) => {
        if (question.query === failing) return Promise.reject(failure);
        const answer = answers.get(question.query) ?? real.instant({ ...question, signal: undefined });
        answers.set(question.query, answer);
        return answer;
      };
      const probing = { client: { ...real, instant }, scope: queryScope(config), evaluatedAtMs: nowMs };
      return (await checkInputs(probing, { priorityClasses: new Map() }, config.kubeletMemoryThreshold))
        .findings;
    };
    const missing = (await check()).flatMap(({ missingMetrics = [] }) => missingMetrics);
    expect(answers.size).toBeGreaterThan(30);
    for (const query of [...answers.keys()]) {
      const findings = await check(query).catch((error: unknown) => expect(error).toBe(failure));
      if (!Array.isArray(findings)) continue;
      const messages = findings.map(({ message }) => message).join('\n');
      expect.soft(messages, query).toContain(failure.message);
      expect
        .soft(missing, query)
        .toEqual(expect.arrayContaining(findings.flatMap((one) => one.missingMetrics ?? [])));
    }
  },
);
