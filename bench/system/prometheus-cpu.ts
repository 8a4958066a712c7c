/** The CPU time that a Prometheus has used since its start, in all threads. */
export async function cpuSecondsOf(url: string): Promise<number> {
  const response = await fetch(`${url}/metrics`, { headers: { 'accept-encoding': 'identity' } });
  const [, seconds] = /^process_cpu_seconds_total (\S+)$/m.exec(await response.text()) ?? [];
  if (seconds === undefined)
    throw new Error('Prometheus does not export process_cpu_seconds_total on this system; use Linux');
  return Number(seconds);
}

/**
 * The CPU time that a Prometheus spends on a task.
 * @param times for a short task: the clock ticks every 10 ms, and a garbage collection takes much longer.
 */
export async function cpuSecondsFor(url: string, task: () => Promise<unknown>, times = 1): Promise<number> {
  const before = await cpuSecondsOf(url);
  for (let i = 0; i < times; i++) await task();
  return ((await cpuSecondsOf(url)) - before) / times;
}

/** How often a part of a few seconds is measured. Its runs differ by up to half. */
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
