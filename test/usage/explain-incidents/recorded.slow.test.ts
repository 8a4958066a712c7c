import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { counterStepMs } from '../../../src/rank/inputs/incidents/eviction-inputs.ts';
import type { EvictionRow } from '../../../src/show/answers/incidents/past.ts';
import { readRun, stepMs } from '../../long/real-cluster/recording.ts';
import { worldAt } from '../../long/real-cluster/replay.ts';
import { priorityClasses, scenarios, thresholdMib } from '../../long/real-cluster/scenarios.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

/** The recorded evictions of a real kubelet: each node as it was after its trial. */
const run = readRun();
/** Pods with the same name were evicted in different five-minute steps of the search. */
const nowMs = Math.floor(fixedMoment() / counterStepMs - 1) * counterStepMs + 5 * stepMs;
const session = startSession({ nowMs });
const classes = Object.entries(priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(worldAt(run, ({ endedAtMs }) => endedAtMs, nowMs)).then(remembering);
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

describe('the evictions of a real kubelet', () => {
  it('are all found within two scrapes, and had rank 1 before', async () => {
    const { status, stdout, stderr } = await session.run(
      ...['backtest', '--since=6h', '--output=json', `--prometheus.url=${prometheus.url}`],
      ...[`--kubelet.memory-threshold=${thresholdMib}Mi`, `--priority-classes=${classes.join()}`],
    );
    expect(status, stderr).toBe(0);
    const { evictions } = JSON.parse(stdout) as { evictions: (EvictionRow & { rank: number | null })[] };
    const found = evictions.map(({ node, pod }) => `${node}/${pod}`);
    const real = run.trials.flatMap(({ scenario, evictions }) =>
      evictions.map(({ pod }) => `${scenario}/${pod}`),
    );
    expect(found.toSorted(compareText)).toEqual(real.toSorted(compareText));
    const late = evictions.filter(({ after, before }) => Date.parse(before) - Date.parse(after) > 2 * stepMs);
    expect(late).toEqual([]);
    // One pod exceeded its request between the last scrape and its eviction, and so became the first.
    const growing = run.trials.map(
      ({ scenario }) => scenarios.find(({ name }) => name === scenario)?.growing,
    );
    const notFirst = evictions.filter(({ rank, pod }) => rank !== 1 && !growing.includes(pod));
    expect(notFirst).toEqual([]);
    // One kubelet was not scraped until the end, so its counter is missing.
    const withoutSignal = evictions.filter(({ signal, node }) => signal === null && node !== 'protected');
    expect(withoutSignal).toEqual([]);
  });
});
