/** A real Prometheus that gets the samples of a week as they arrive. */
import { Agent } from 'node:http';
import { hourMs } from '../../../demo/cluster/units.ts';
import { encodeRequest, type RequestSeries, stalenessMarker } from '../../../demo/write-request.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import type { Exposed } from '../simulation/exporters.ts';
import { type HttpAnswer, posterTo } from '../simulation/post.ts';
import { isDuring, type Period } from '../simulation/truth.ts';
import { clusterSeries, poolSeries, stateTarget } from './exporters.ts';
import { overlap, stepMs, timesIn } from './truth.ts';
import type { Week } from './week.ts';

/** Each step is scraped this much later, and is queried after twice that. */
export const scrapeDelayMs = 10_000;

/** The two courses of the dedicated pool have a label, and share the rest of the cluster. */
export const alternativeSelector = 'course!="actual"';

export interface Store {
  readonly url: string;
  /** Writes what has arrived up to this step. Later samples are really absent. */
  advanceTo(nowMs: number): Promise<void>;
  answer(path: string, form: URLSearchParams): Promise<HttpAnswer>;
  /** From then on, queries need a selector. */
  addAlternative(): Promise<void>;
  stop(): Promise<void>;
}

type StoredWeek = Omit<Week, 'seed' | 'endMs' | 'refreshMs' | 'refreshesMs' | 'reviewsMs'>;

export async function openStore(week: StoredWeek): Promise<Store> {
  const { url, stop } = await startPrometheusWith([]);
  const { pools, alternative, backfill, firstMs } = week;
  const exposed = [
    ...clusterSeries,
    ...pools.flatMap((pool) =>
      inCourse(pool.name === alternative.name ? 'actual' : '', poolSeries(pool, week)),
    ),
  ];
  const late = new Set(
    exposed.filter(({ labels }) => backfill?.of === 'all series' || labels.job !== stateTarget.job),
  );
  const agent = new Agent({ keepAlive: true });
  const post = posterTo(url, agent);
  /** A new service and a review ask much the same. */
  const answered = new Map<string, Promise<HttpAnswer>>();
  let untilMs = firstMs;

  async function write(series: readonly RequestSeries[]): Promise<void> {
    const body = encodeRequest(series.filter(({ values }) => values.length > 0));
    const [status, text] = await post('/api/v1/write', 'application/x-protobuf', body);
    if (status >= 300) throw new Error(`Prometheus refused samples: ${text}`);
    answered.clear();
  }

  return {
    url,
    stop() {
      agent.destroy();
      return stop();
    },
    answer(path, form) {
      form.delete('stats');
      const key = `${path}?${form}`;
      const answering = answered.get(key) ?? post(path, 'application/x-www-form-urlencoded', form.toString());
      answered.set(key, answering);
      return answering;
    },
    async advanceTo(nowMs) {
      const due = { fromMs: untilMs, untilMs: nowMs + stepMs };
      untilMs = due.untilMs;
      await write(exposed.map((series) => samplesOf(series, due, late.has(series) ? backfill : undefined)));
      if (backfill && isDuring(due, backfill.arrivalMs))
        await write([...late].map((series) => samplesOf(series, backfill)));
    },
    addAlternative: () =>
      write(
        inCourse('alternative', poolSeries(alternative, week)).map((series) =>
          samplesOf(series, { fromMs: week.startMs - 2 * hourMs, untilMs }),
        ),
      ),
  };
}

function inCourse(course: string, all: readonly Exposed[]): Exposed[] {
  return all.map((series) => ({ ...series, labels: { ...series.labels, course } }));
}

/** cAdvisor's series end without a staleness marker. */
function samplesOf(series: Exposed, period: Period, gap?: Period): RequestSeries {
  const { labels, fromMs, untilMs, valueAt } = series;
  const markerMs = labels.job === 'kubelet' ? 0 : stepMs;
  const own = overlap({ fromMs, untilMs: untilMs + markerMs }, period);
  const steps = gap
    ? timesIn(overlap(own, { ...own, untilMs: gap.fromMs })).concat(
        timesIn(overlap(own, { ...own, fromMs: gap.untilMs })),
      )
    : timesIn(own);
  return {
    labels,
    timesMs: steps.map((atMs) => atMs + scrapeDelayMs),
    values: steps.map((atMs) => (atMs < untilMs ? valueAt(atMs) : stalenessMarker)),
  };
}
