/** The store of one seed: its part of a real Prometheus, with the faults of queries in front of it. */
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { encodeRequest, type RequestSeries } from '../../demo/write-request.ts';
import { targetsOf } from './exporters.ts';
import { errors, type Query, type TargetName } from './faults.ts';
import type { Plan } from './plan.ts';
import { downsampled, type Scrape, samplesOf, scrapesOf } from './scrapes.ts';
import { isDuring } from './truth.ts';
import type { GaugeSample } from './views.ts';

export interface Store {
  /** The settings with which evictrank reads it. */
  readonly flags: Readonly<Record<string, string>>;
  scrapesOf(target: TargetName): readonly Scrape[];
  /** Writes the samples that have arrived, and ends the wait of slow queries. Later samples are really absent. */
  advanceTo(nowMs: number): Promise<void>;
  /** Stores series of evictrank itself, at the current time. */
  scrape(samples: readonly GaugeSample[]): Promise<void>;
  /** The HTTP status and body for a query. */
  answer(path: string, form: URLSearchParams): Promise<[number, string]>;
  /** Resolves when the query may be sent. */
  turnOf(query: Query): Promise<void> | undefined;
  /** Whether queries may have to wait now. */
  isSlow(): boolean;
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
  const targets = targetsOf(plan.cluster).map((target) => ({ target, scrapes: scrapesOf(target, plan) }));
  const agent = new Agent({ keepAlive: true });
  let nowMs = -Infinity;
  let queries = 0;
  /** Replicas and commands ask much the same. */
  const answered = new Map<string, Promise<[number, string]>>();
  let waiting: (() => void)[] = [];
  const answersTo = (query: Query) =>
    plan.faults.filter((fault) => isDuring(fault, nowMs)).map((fault) => fault.answer?.(query));

  async function post(path: string, type: string, body: string | Uint8Array): Promise<[number, string]> {
    const sent = request(`${prometheusUrl}${path}`, {
      method: 'POST',
      agent,
      headers: { 'content-type': type },
    });
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
    return [response.statusCode ?? 500, await textOf(response)];
  }

  async function write(view: string, series: readonly RequestSeries[]): Promise<void> {
    const filled = series.filter(({ values }) => values.length > 0);
    if (filled.length === 0) return;
    const body = encodeRequest(filled.map((one) => ({ ...one, labels: { ...one.labels, store: view } })));
    const [status, text] = await post('/api/v1/write', 'application/x-protobuf', body);
    if (status >= 300) throw new Error(`Prometheus refused samples: ${text}`);
  }

  async function answer(path: string, form: URLSearchParams): Promise<[number, string]> {
    queries++;
    const text = form.get('query') ?? '';
    const answers = answersTo({ text, isRange: form.has('step') });
    const failure = Object.entries(errors).find(([name]) => answers.some((one) => one === name));
    if (failure !== undefined) {
      const [status, errorType, error] = failure[1];
      return [status, JSON.stringify({ status: 'error', errorType, error })];
    }
    const takesDownsampled = isThanos && !/^0s?$/.test(form.get('max_source_resolution') ?? '0');
    const view = answers.includes('empty') ? nothing : takesDownsampled ? allResolutions : raw;
    form.set('query', text.replaceAll(`"${raw}"`, `"${view}"`));
    // Statistics would double the size of most answers.
    form.delete('stats');
    const key = `${path}?${form}`;
    const answering = answered.get(key) ?? post(path, 'application/x-www-form-urlencoded', form.toString());
    answered.set(key, answering);
    const [status, body] = await answering;
    return [status, body.replaceAll(`"${view}"`, `"${raw}"`)];
  }

  return {
    flags: {
      'prometheus.url': prometheusUrl,
      'prometheus.selector': `store="${raw}"`,
      'prometheus.dialect': isThanos ? 'thanos' : 'prometheus',
    },
    scrapesOf: (name) => targets.find(({ target }) => target.name === name)?.scrapes ?? [],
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
      for (const resume of waiting) resume();
      waiting = [];
    },
    async scrape(samples) {
      const own = samples.map(({ name, labels, value }) => ({
        labels: { __name__: name, ...labels },
        timesMs: [nowMs],
        values: [value],
      }));
      for (const view of isThanos ? [raw, allResolutions] : [raw]) await write(view, own);
    },
    turnOf: (query) =>
      answersTo(query).includes('slow') ? new Promise((resume) => void waiting.push(resume)) : undefined,
    isSlow: () => plan.faults.some((fault) => fault.isSlow === true && isDuring(fault, nowMs)),
    answer,
    queriesAnswered: () => queries,
    close: () => agent.destroy(),
  };
}

function textOf(message: IncomingMessage): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    message.setEncoding('utf8').on('data', (part) => {
      text += part;
    });
    message.on('end', () => resolve(text)).on('error', reject);
  });
}
