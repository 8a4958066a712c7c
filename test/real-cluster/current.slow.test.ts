import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { EvictionRow } from '../../src/answers/past.ts';
import { collectorShapes } from '../support/collector-shapes.ts';
import type { TestPrometheus } from '../support/prometheus.ts';
import { readFullRecording } from './full-recording.ts';
import type { HistoryScore } from './history-score.ts';
import { proofTexts } from './proof.ts';
import {
  explainRecorded,
  findBacktestMisses,
  findOrderMisses,
  fromObjects,
  fromSeries,
  fromSeriesAndSpecs,
  historyFromObjects,
  historyFromSeries,
  scoreAlert,
} from './rejudge.ts';
import { scrapedLessOften, startPrometheusWithParts, usageSamples, withStaleness } from './scrapes.ts';

const recording = readFullRecording();
const total = recording.nodes.flatMap(({ evictions }) => evictions).length;
// Few clusters scrape the scheduler's requests.
const scraped = recording.series.filter(({ labels }) => labels.job !== 'kube-scheduler');
const series = withStaleness(scraped);

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWithParts(series);
});
afterAll(() => prometheus?.stop());

function once<T>(compute: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => {
    result ??= compute();
    return result;
  };
}

const withSpecs = once(() => findOrderMisses(recording, fromSeriesAndSpecs(prometheus)));
const withoutSpecs = once(() => findOrderMisses(recording, fromSeries(prometheus)));
const alert = once(() => scoreAlert(recording, prometheus));
const fromEvents = once(() => historyFromObjects(recording));
const stores = [
  ['As recorded', series] as const,
  ...Object.entries(collectorShapes).map(([name, reshape]) => [`As ${name}`, reshape(series)] as const),
  ['Scraped every 30 s', withStaleness(scrapedLessOften(scraped, 2))] as const,
  ['Scraped every 60 s', withStaleness(scrapedLessOften(scraped, 4))] as const,
].map(([name, stored]) => ({
  name,
  hasCounter: stored.some(({ labels }) => labels.__name__ === 'kubelet_evictions'),
  score: once(() => historyFromSeries(recording, stored)),
}));

const nameOf = ({ node, pod }: EvictionRow) => `${node}/${pod}`;

describe(`the evictions of Kubernetes ${recording.versions.Kubernetes}`, () => {
  it('are at least 60, and each had a prediction', () => {
    expect(total).toBeGreaterThanOrEqual(60);
    expect(
      recording.nodes.flatMap(({ trials }) => trials.flatMap(({ result }) => result.evictions)),
    ).toHaveLength(total);
  });

  it('are ranked first from the objects of the cluster', async () => {
    expect(await findOrderMisses(recording, fromObjects)).toEqual([]);
  });

  it('are ranked first from Prometheus with pod specs', async () => {
    expect(await withSpecs()).toEqual([]);
  });

  it('are ranked first from Prometheus alone, unless the order is called uncertain', async () => {
    expect((await withoutSpecs()).filter(({ hadWarning }) => !hadWarning)).toEqual([]);
  });

  it.each(stores)('are listed from Prometheus: $name', async ({ hasCounter, score }) => {
    const { listed, withSignal, missed, invented, wrongSignal, notListed, caveats } = await score();
    expect({ invented, wrongSignal }).toEqual({ invented: [], wrongSignal: [] });
    expect(listed, notListed.join()).toBeGreaterThanOrEqual(0.9 * total);
    if (hasCounter)
      expect({ missed, withSignal }, notListed.join()).toEqual({ missed: 0, withSignal: listed });
    else expect(caveats.join()).toContain('kubelet_evictions');
  });

  it('are listed from pods and events', async () => {
    expect(await fromEvents()).toMatchObject({ notListed: [], invented: [], wrongSignal: [] });
  });

  it('had rank 1 in the backtest, except on nodes that need pod specs', async () => {
    const { misses, unknown } = await findBacktestMisses(recording, prometheus);
    const uncertain = (await withoutSpecs()).map(({ scenario }) => scenario);
    expect([...misses, ...unknown].filter(({ node }) => !uncertain.includes(node)).map(nameOf)).toEqual([]);
  });

  it('can be backtested although some pods and nodes were not scraped before', async () => {
    const thinned = scrapedLessOften(scraped, 4);
    const sparse = await startPrometheusWithParts(withStaleness(thinned));
    const { misses, unknown } = await findBacktestMisses(recording, sparse).finally(() => sparse.stop());
    // A pod may be ranked too late if it grew by 10 MiB or more after the sample that the backtest used.
    const grewUnseen = (eviction: EvictionRow) => {
      const used = usageSamples(thinned, eviction).findLast(
        ({ timeMs }) => timeMs <= Date.parse(eviction.after),
      );
      const next = usageSamples(scraped, eviction).find(({ timeMs }) => timeMs > Number(used?.timeMs));
      return Number(next?.bytes) - Number(used?.bytes) >= 10 * 2 ** 20;
    };
    expect(misses.filter((eviction) => !grewUnseen(eviction)).map(nameOf)).toEqual([]);
    expect(misses.length).toBeLessThan(total / 2);
    // A pod without a sample is neither a hit nor a miss. Many of these pods lived for less than a minute.
    expect(unknown.length).toBeLessThanOrEqual(Math.ceil(total / 2));
  });

  it('are explained with what the last scrape does not show', async () => {
    const { caveats, remedies, memory } = await explainRecorded(recording, prometheus, 'resize/infeasible');
    expect(caveats.join()).toContain('the kubelet may have had another order');
    expect(caveats.join()).not.toContain('pod-specs');
    // Whether a scrape saw the rise differs between recordings.
    const { nodeBytes, outsideBytes } = memory.points.at(-1) ?? {};
    const leftBytes = Number(memory.nodeLimitBytes) - Number(nodeBytes);
    expect(caveats.join().includes('Usage rose after it')).toBe(leftBytes >= 2 ** 27);
    expect(remedies.join().includes('systemReserved')).toBe(Number(outsideBytes) >= 2 ** 27);
  });

  it('have no negative usage outside pods while a pod grows fast', async () => {
    const { memory } = await explainRecorded(recording, prometheus, 'reserved/over-high');
    expect(memory.points.filter(({ outsideBytes }) => Number(outsideBytes) < 0)).toEqual([]);
  });

  it('are counted by the alert', async () => {
    expect((await alert()).filter(({ before, after, counted }) => before > 0 || after !== counted)).toEqual(
      [],
    );
  });

  it('match the docs, which vitest -u updates', async () => {
    const history: [string, HistoryScore][] = [];
    for (const { name, score } of stores) history.push([name, await score()]);
    history.push(['Pods and events, without Prometheus', await fromEvents()]);
    const { page, readme, evidence } = proofTexts(recording, {
      withSpecs: await withSpecs(),
      withoutSpecs: await withoutSpecs(),
      history,
      alert: await alert(),
    });
    await expect(page).toMatchFileSnapshot('./README.md');
    await expect(readme).toMatchFileSnapshot('../../README.md');
    await expect(evidence).toMatchFileSnapshot('../../docs/evidence.md');
  });
});
