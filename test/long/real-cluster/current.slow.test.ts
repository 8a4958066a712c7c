import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { EvictionRow } from '../../../src/show/answers/incidents/past.ts';
import { collectorShapes } from '../../support/collector-shapes.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';
import { readFullRecording } from './full-recording.ts';
import { type HistoryScore, isDuring } from './history-score.ts';
import { proofTexts } from './proof.ts';
import {
  explainRecorded,
  findBacktestMisses,
  findOrderMisses,
  findScreenMisses,
  fromObjects,
  fromSeries,
  fromSeriesAndSpecs,
  historyFromObjects,
  historyFromSeries,
  scoreAlert,
} from './rejudge.ts';
import {
  isEndScraped,
  scrapedLessOften,
  startPrometheusWithParts,
  usageSamples,
  withStaleness,
} from './scrapes.ts';

const recording = readFullRecording();
const evicted = recording.nodes.flatMap(({ scenario, evictions }) =>
  evictions.map((one) => ({ ...one, node: scenario })),
);
const total = evicted.length;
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
const nameOf = ({ node, pod }: Pick<EvictionRow, 'node' | 'pod'>) => `${node}/${pod}`;

function storeOf(name: string, scrapes: readonly WrittenSeries[], stored = scrapes) {
  return {
    name,
    hasCounter: stored.some(({ labels }) => labels.__name__ === 'kubelet_evictions'),
    withoutEnd: evicted.filter(({ uid }) => !isEndScraped(scrapes, uid)),
    score: once(() => historyFromSeries(recording, stored)),
  };
}

const stores = [
  storeOf('As recorded', series),
  ...Object.entries(collectorShapes).map(([name, reshape]) => storeOf(`As ${name}`, series, reshape(series))),
  storeOf('Scraped every 30 s', withStaleness(scrapedLessOften(scraped, 2))),
  storeOf('Scraped every 60 s', withStaleness(scrapedLessOften(scraped, 4))),
];
/** The nodes whose order needs pod specs. */
const uncertainNodes = async () => (await withoutSpecs()).map(({ scenario }) => scenario);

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

  it("are ranked first on a terminal, which finds the cluster's Prometheus", async () => {
    // On a busy machine, the command would stop waiting for Prometheus.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    expect(await findScreenMisses(recording, prometheus).finally(() => vi.useRealTimers())).toEqual([]);
  });

  it('are ranked first from Prometheus alone, unless the order is called uncertain', async () => {
    expect((await withoutSpecs()).filter(({ hadWarning }) => !hadWarning)).toEqual([]);
  });

  it.each(stores)('are listed from Prometheus: $name', async ({ hasCounter, withoutEnd, score }) => {
    const { listed, withSignal, missed, invented, wrongSignal, notListed, caveats } = await score();
    expect({ invented, wrongSignal }).toEqual({ invented: [], wrongSignal: [] });
    const atEnd = JSON.stringify(recording.after.pods);
    expect(withoutEnd.filter(({ uid }) => atEnd.includes(uid)).map(nameOf), 'not deleted').toEqual([]);
    // Only the counter can show the eviction of a pod that was deleted before a scrape showed its end.
    const deletedAtOnce = withoutEnd.map(nameOf);
    if (hasCounter) {
      expect(deletedAtOnce).toEqual(expect.arrayContaining([...notListed]));
      expect({ missed, withSignal }, notListed.join()).toEqual({ missed: 0, withSignal: listed });
    } else {
      expect(notListed.toSorted()).toEqual(deletedAtOnce.toSorted());
      expect(caveats.join()).toContain('kubelet_evictions');
    }
  });

  it('are listed from pods and events', async () => {
    expect(await fromEvents()).toMatchObject({ notListed: [], invented: [], wrongSignal: [] });
  });

  it('had rank 1 in the backtest, except on nodes that need pod specs', async () => {
    const { misses, unknown } = await findBacktestMisses(recording, prometheus);
    const uncertain = await uncertainNodes();
    expect([...misses, ...unknown].filter(({ node }) => !uncertain.includes(node)).map(nameOf)).toEqual([]);
  });

  it('can be backtested although some pods and nodes were not scraped before', async () => {
    const thinned = scrapedLessOften(scraped, 4);
    const sparse = await startPrometheusWithParts(withStaleness(thinned));
    const { listed, misses, unknown } = await findBacktestMisses(recording, sparse).finally(() =>
      sparse.stop(),
    );
    const uncertain = await uncertainNodes();
    const isCertain = ({ node }: EvictionRow) => !uncertain.includes(node);
    const usedSample = (row: EvictionRow) =>
      usageSamples(thinned, row).findLast(({ timeMs }) => timeMs <= Date.parse(row.after));
    // A pod may be ranked too late if it grew by 10 MiB or more after the sample that the backtest used.
    const grewUnseen = (row: EvictionRow) => {
      const used = usedSample(row);
      const next = usageSamples(scraped, row).find(({ timeMs }) => timeMs > Number(used?.timeMs));
      return Number(next?.bytes) - Number(used?.bytes) >= 10 * 2 ** 20;
    };
    // A pod that was evicted since that scrape stays in the order if its eviction is only counted, without its name.
    const unnamedAhead = (row: EvictionRow) => {
      const onNode = evicted.filter(({ node }) => node === row.node);
      const own = onNode.findIndex((one) => one.pod === row.pod && isDuring(one, row));
      return onNode
        .slice(0, own)
        .filter(({ timeMs }) => timeMs > Date.parse(row.after))
        .filter((one) => !listed.some((other) => nameOf(other) === nameOf(one) && isDuring(one, other)))
        .length;
    };
    const unexplained = misses.filter(
      (row) => isCertain(row) && !grewUnseen(row) && row.rank !== 1 + unnamedAhead(row),
    );
    expect(unexplained.map(nameOf)).toEqual([]);
    expect(misses.length).toBeLessThan(total / 2);
    // Only a pod without a sample is neither a hit nor a miss. Many of these pods lived for less than a minute.
    expect(unknown.filter((row) => isCertain(row) && usedSample(row)).map(nameOf)).toEqual([]);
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
    await expect(readme).toMatchFileSnapshot('../../../README.md');
    await expect(evidence).toMatchFileSnapshot('../../../docs/evidence.md');
  });
});
