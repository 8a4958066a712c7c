/** The store of one seed: its part of a real Prometheus, with the faults of queries in front of it. */

import { Agent } from 'node:http';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { encodeRequest, type RequestSeries } from '../../../demo/write-request.ts';
import { parseDurationMs } from '../../../src/base/foundation/time.ts';
import { targetsOf } from './exporters.ts';
import { errors, type Query, type TargetName } from './faults.ts';
import { type Plan, perCluster } from './plan.ts';
import { posterTo } from './post.ts';
import { downsampled, type Scrape, samplesOf, scrapesOf } from './scrapes.ts';
import { type Cluster, isDuring, priorities } from './truth.ts';
import type { GaugeSample } from './views.ts';

export interface Store {
  /** The settings with which evictrank reads it. */
  readonly flags: Readonly<Record<string, string>>;
  scrapesOf(cluster: Cluster, target: TargetName): readonly Scrape[];
  /** Writes the samples that have arrived, and ends the wait of slow queries. Later samples are really absent. */
  advanceTo(nowMs: number): Promise<void>;
  /** Stores series of evictrank itself, at the current time. */
  scrape(samples: readonly GaugeSample[]): Promise<void>;
  /** The HTTP status and body for a query. */
  answer(path: string, form: URLSearchParams): Promise<[number, string]>;
  /** Resolves when the query may be sent. */
  turnOf(query: Query, isHistory: boolean): Promise<void> | undefined;
  /** It is not quiet until this work has ended. */
  busyWith<Result>(work: Promise<Result>): Promise<Result>;
  /** Resolves when nothing has been asked, answered or computed for this many turns of a short timer. */
  quiet(turns?: number): Promise<void>;
  /** Resolves when only waiting queries are left. Never, if no query has to wait now. */
  stuck(turns?: number): Promise<void>;
  /** Lets no query wait until the next refresh. Returns the ids of those that did. */
  release(): string[];
  /** The ids of the service's queries. */
  askedIds(): Iterable<string | undefined>;
  queriesAnswered(): number;
  close(): void;
}

/**
 * Seeds share a Prometheus, and the label `store` keeps them apart. It also gives a seed several views of its data:
 * `answer` changes the value in the selector, which is the only part of a query that it knows.
 */
export function openStore(prometheusUrl: string, plan: Plan): Store {
  const [raw, allResolutions, nothing] = [`seed-${plan.seed}`, `seed-${plan.seed}-5m`, 'nothing'];
  const rawFromMs = Math.max(...plan.faults.map((fault) => fault.rawFromMs ?? -Infinity));
  const isThanos = rawFromMs > -Infinity;
  const targets = perCluster(plan).flatMap((own) =>
    targetsOf(own.cluster).map((target) => ({
      cluster: own.cluster,
      target,
      scrapes: scrapesOf(target, own),
    })),
  );
  const agent = new Agent({ keepAlive: true });
  let nowMs = -Infinity;
  let queries = 0;
  /** Replicas and commands ask much the same. */
  const answered = new Map<string, Promise<[number, string]>>();
  const waiting = new Map<() => void, string>();
  let mayWait = false;
  let underWay = 0;
  /** By the text of the query, because a request doesn't carry the id. */
  const ids = new Map<string, string | undefined>();
  const answersTo = (query: Query) =>
    plan.faults.filter((fault) => isDuring(fault, nowMs)).map((fault) => fault.answer?.(query));

  const post = posterTo(prometheusUrl, agent);

  async function write(view: string, series: readonly RequestSeries[]): Promise<void> {
    const filled = series.filter(({ values }) => values.length > 0);
    if (filled.length === 0) return;
    const body = encodeRequest(filled.map((one) => ({ ...one, labels: { ...one.labels, store: view } })));
    const [status, text] = await post('/api/v1/write', 'application/x-protobuf', body);
    if (status >= 300) throw new Error(`Prometheus refused samples: ${text}`);
  }

  function busyWith<Result>(work: Promise<Result>): Promise<Result> {
    underWay++;
    return work.finally(() => underWay--);
  }

  async function answer(path: string, form: URLSearchParams): Promise<[number, string]> {
    queries++;
    const text = form.get('query') ?? '';
    const answers = answersTo({ id: ids.get(text), text, isRange: form.has('step') }).map((one) =>
      one === 'hangs' ? 'timeout' : one,
    );
    const failure = Object.entries(errors).find(([name]) => answers.some((one) => one === name));
    if (failure !== undefined) {
      const [status, errorType, error] = failure[1];
      return [status, JSON.stringify({ status: 'error', errorType, error })];
    }
    const takesDownsampled =
      isThanos && (parseDurationMs(form.get('max_source_resolution') ?? '') ?? 0) >= 300_000;
    const view = answers.includes('empty') ? nothing : takesDownsampled ? allResolutions : raw;
    form.set('query', text.replaceAll(`"${raw}"`, `"${view}"`));
    // Statistics would double the size of most answers.
    form.delete('stats');
    const key = `${path}?${form}`;
    const answering = answered.get(key) ?? post(path, 'application/x-www-form-urlencoded', form.toString());
    answered.set(key, answering);
    const [status, body] = await busyWith(answering);
    return [status, body.replaceAll(`"${view}"`, `"${raw}"`)];
  }

  async function quiet(turns = 2, isAwaited = () => true): Promise<void> {
    for (let calm = 0; calm < turns && isAwaited();) {
      const before = underWay === 0 ? queries : undefined;
      const { idle } = performance.eventLoopUtilization();
      await delay(2);
      const hasRested = performance.eventLoopUtilization().idle - idle > 0.5;
      calm = hasRested && before === queries ? calm + 1 : 0;
    }
  }

  async function stuck(turns = 10): Promise<void> {
    const sinceMs = nowMs;
    // The polling must end with its refresh, because later ones keep the process from becoming quiet.
    const isCurrent = () => mayWait && nowMs === sinceMs;
    while (isCurrent()) {
      await quiet(turns, isCurrent);
      if (waiting.size > 0 && isCurrent()) return;
    }
    await new Promise(() => undefined);
  }

  function release(): string[] {
    const waited = [...new Set(waiting.values())];
    mayWait = false;
    for (const resume of waiting.keys()) resume();
    waiting.clear();
    return waited;
  }

  return {
    flags: {
      ...(plan.neighbor && { 'labels.cluster': 'cluster' }),
      'priority-classes': `low=${priorities.low},high=${priorities.high}`,
      'prometheus.url': prometheusUrl,
      'prometheus.selector': `store="${raw}"`,
      'prometheus.dialect': isThanos ? 'thanos' : 'prometheus',
    },
    scrapesOf: (cluster, name) =>
      targets.find((one) => one.cluster === cluster && one.target.name === name)?.scrapes ?? [],
    async advanceTo(timeMs) {
      const arrived = (isWanted: (atMs: number) => boolean): RequestSeries[] =>
        targets.flatMap(({ target, scrapes }) => {
          const due = scrapes.filter(
            (one) => one.arrivalMs > nowMs && one.arrivalMs <= timeMs && isWanted(one.atMs),
          );
          return due.length === 0 ? [] : samplesOf(target, due);
        });
      const recent = arrived((atMs) => atMs >= rawFromMs);
      await write(raw, recent);
      if (isThanos)
        await write(allResolutions, [...arrived((atMs) => atMs < rawFromMs).map(downsampled), ...recent]);
      nowMs = timeMs;
      answered.clear();
      const hadWaiting = release().length > 0;
      mayWait = plan.faults.some((fault) => fault.isSlow === true && isDuring(fault, nowMs));
      if (hadWaiting) await quiet();
    },
    async scrape(samples) {
      const own = samples.map(({ name, labels, value }) => ({
        labels: { __name__: name, ...labels },
        timesMs: [nowMs],
        values: [value],
      }));
      for (const view of isThanos ? [raw, allResolutions] : [raw]) await write(view, own);
    },
    turnOf(query, isHistory) {
      ids.set(query.text, query.id);
      const waits =
        mayWait && answersTo(query).some((one) => one === 'hangs' || (one === 'slow' && isHistory));
      return waits ? new Promise((resume) => void waiting.set(resume, query.id ?? '')) : undefined;
    },
    busyWith,
    quiet,
    stuck,
    release,
    askedIds: () => ids.values(),
    answer,
    queriesAnswered: () => queries,
    close() {
      mayWait = false;
      agent.destroy();
    },
  };
}
