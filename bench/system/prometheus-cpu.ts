async function ownMetric(url: string, name: string): Promise<number> {
  const response = await fetch(`${url}/metrics`, { headers: { 'accept-encoding': 'identity' } });
  const [, value] = new RegExp(`^${name} (\\S+)$`, 'm').exec(await response.text()) ?? [];
  if (value === undefined) throw new Error(`Prometheus does not export ${name} on this system; use Linux`);
  return Number(value);
}

/** The CPU time that a Prometheus has used since its start, in all threads. */
export function cpuSecondsOf(url: string): Promise<number> {
  return ownMetric(url, 'process_cpu_seconds_total');
}

/** A collection takes longer than most queries, and would count for whichever it falls into. */
async function collectGarbageIfDue(url: string): Promise<void> {
  const limitBytes = await ownMetric(url, 'go_gc_gomemlimit_bytes');
  if ((await ownMetric(url, 'go_memstats_heap_alloc_bytes')) > limitBytes / 2)
    await (await fetch(`${url}/debug/pprof/heap?gc=1`)).arrayBuffer();
}

/** The CPU clock ticks every 10 ms. */
const enoughSeconds = 2;

/**
 * The CPU time that a Prometheus spends on a task.
 * @param mostRuns a short task is repeated, and the result is the mean.
 */
export async function cpuSecondsFor(
  url: string,
  task: () => Promise<unknown>,
  mostRuns = 1,
): Promise<number> {
  await collectGarbageIfDue(url);
  const before = await cpuSecondsOf(url);
  for (let runs = 1; ; runs++) {
    await task();
    const seconds = (await cpuSecondsOf(url)) - before;
    if (runs >= mostRuns || seconds >= enoughSeconds) return seconds / runs;
  }
}

export const shortRuns = 3;

export interface Query {
  readonly query: string;
  /** `time`, or `start`, `end` and `step`, in seconds. */
  readonly times: Readonly<Record<string, number | string>>;
}

/** Resolves to the number of series in the answer, and rejects if the query fails. */
export async function ask(url: string, { query, times }: Query): Promise<number> {
  const body = new URLSearchParams({ query });
  for (const [name, seconds] of Object.entries(times)) body.set(name, String(seconds));
  const path = 'step' in times ? 'query_range' : 'query';
  const response = await fetch(`${url}/api/v1/${path}`, { method: 'POST', body });
  const { error, data } = (await response.json()) as { error?: string; data: { result: unknown[] } };
  if (error !== undefined) throw new Error(`${error}: ${query}`);
  return data.result.length;
}
