import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findFreePort } from '../../../demo/loopback.ts';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import { createInputCollector } from '../../../src/rank/inputs/refresh/refresh-inputs.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { servedEvictions } from '../../show/alerts/served.ts';
import { startSession } from '../../show/cli/session.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import type { ReviewJson } from '../../support/review.ts';
import { startTestService, type TestService } from '../../support/service.ts';
import { type AnsweredNode, predictionIn } from './prediction.ts';
import { readRecordedObjects, readRun } from './recording.ts';
import { comparedWith, worldAt } from './replay.ts';
import { priorityClasses, thresholdMib } from './scenarios.ts';
import { findFaults } from './verdict.ts';

/** Evictions of a real kubelet 1.20, compared with the current evictrank. */
const run = readRun();
const nowMs = Date.now();
const session = startSession({
  // The current time, because `check` compares it with the clock of Prometheus.
  get nowMs() {
    return Date.now();
  },
});
const settings = [
  `--kubelet.memory-threshold=${thresholdMib}Mi`,
  `--priority-classes=${Object.entries(priorityClasses)
    .map(([name, value]) => `${name}=${value}`)
    .join()}`,
];

/**
 * The alert ignores the first evictions of a kubelet that was not scraped before, because they may be old. The recording is
 * too short to contain such scrapes.
 */
const scrapedBefore = {
  labels: { __name__: 'up', job: 'kubelet' },
  timesMs: [20, 18, 16, 14].map((minutes) => nowMs - minutes * 60_000),
  values: [1, 1, 1, 1],
};

const afterwards = worldAt(run, ({ endedAtMs }) => endedAtMs, nowMs);

let before: TestPrometheus;
let after: TestPrometheus;
let service: TestService;

beforeAll(async () => {
  const port = await findFreePort();
  [before, after] = await Promise.all([
    startPrometheusWith(worldAt(run, ({ predictedAtMs }) => predictedAtMs, nowMs)),
    startPrometheusWith([...[...afterwards, scrapedBefore], scrapedBefore], {
      scrapeTargets: { evictrank: `127.0.0.1:${port}` },
      intervalSeconds: 1,
    }),
  ]);
  service = await startTestService(after.url, { port, flags: settings });
});

afterAll(async () => {
  for (const server of [service, before, after]) await server?.stop();
  session.end();
});

/** The errors of `evictrank node` in each trial. */
async function faultsOf(source: readonly string[]): Promise<Readonly<Record<string, readonly string[]>>> {
  const { stdout } = await session.run('node', '--output', 'json', ...source, ...settings);
  const { nodes } = JSON.parse(stdout) as { nodes: (AnsweredNode & { node: string })[] };
  return Object.fromEntries(
    run.trials.map((trial) => {
      const node = nodes.find(({ node: name }) => name === trial.scenario);
      const predicted = (node && predictionIn(node)) ?? [];
      return [trial.scenario, findFaults(comparedWith(predicted, trial))];
    }),
  );
}

const noFaults = Object.fromEntries(run.trials.map(({ scenario }) => [scenario, []]));

describe('the evictions of a real kubelet', () => {
  it('are predicted from the series in Prometheus', async () => {
    expect(await faultsOf([`--prometheus.url=${before.url}`])).toEqual(noFaults);
  });

  it('are predicted from the output of kubectl', async () => {
    const files = Object.entries(readRecordedObjects()).flatMap(([scenario, objects]) =>
      Object.entries(objects).flatMap(([option, content]) => [
        `--${option}`,
        session.file(`${scenario}-${option}.json`, content),
      ]),
    );
    expect(await faultsOf(files)).toEqual(noFaults);
  });

  it('come from a Prometheus in which `evictrank check` finds no problem', async () => {
    const { status, stdout } = await session.run('check', `--prometheus.url=${before.url}`, ...settings);
    expect(status, stdout).toBe(0);
  });

  it('hit pods over their request, which `evictrank review` recommends to raise after minutes of history', async () => {
    const { stdout } = await session.run(
      'review',
      '--output=json',
      `--prometheus.url=${before.url}`,
      ...settings,
    );
    const { workloads } = JSON.parse(stdout) as ReviewJson;
    const over = workloads.filter(
      ({ workloadKind, peakBytes, requestBytes }) =>
        workloadKind !== 'Node' && (peakBytes ?? 0) > (requestBytes ?? 0),
    );
    // The sandbox of a pod that never started uses less than 1 MiB.
    const [started, notStarted] = [true, false].map((isStarted) =>
      over.filter(({ peakBytes }) => (peakBytes ?? 0) >= 2 ** 20 === isStarted),
    ) as [typeof over, typeof over];
    expect(started.length).toBeGreaterThan(0);
    for (const { workload, recommendedRequestBytes } of notStarted) {
      expect([workload, recommendedRequestBytes]).toEqual(['crashing', null]);
    }
    for (const { peakBytes, recommendedRequestBytes, confidence } of started) {
      expect(recommendedRequestBytes).toBeGreaterThan(peakBytes ?? 0);
      expect(confidence).toBe('low');
    }
  });

  it('are all counted by the expression of the alert', async () => {
    // Compares with the kubelets' counters, because a kubelet may count a pod twice if killing it takes long.
    const counters = afterwards.filter(
      // A series is stale if the last scrape of the kubelet failed.
      ({ labels, staleAtMs }) => labels.__name__ === 'kubelet_evictions' && staleAtMs === undefined,
    );
    const evictions = counters.map(({ labels, values }) => [labels.node, values.at(-1)]);
    expect(counters.length).toBeGreaterThan(0);
    await expect.poll(() => servedEvictions(after.url, Date.now())).toEqual(Object.fromEntries(evictions));
  });

  it('are seen by a service that reads only new pods and what changes', async () => {
    const clusterAt = async ({ url }: TestPrometheus, collect: ReturnType<typeof createInputCollector>) =>
      buildCluster(await collect({ client: clientFor(url), scope: plainScope, timeMs: nowMs }), {
        priorityClasses: new Map(Object.entries(priorityClasses)),
      });
    const collect = createInputCollector();
    const { nodes } = await clusterAt(before, collect);
    const left = await clusterAt(after, collect);
    expect(left.nodes).toEqual((await clusterAt(after, createInputCollector())).nodes);
    expect(left.nodes).not.toEqual(nodes);
  });
});
