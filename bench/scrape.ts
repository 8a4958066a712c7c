import { Agent, get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

export interface Scrape {
  readonly firstByteMs: number;
  readonly totalMs: number;
  readonly etag: string | undefined;
}

const agent = new Agent({ keepAlive: true, maxSockets: 1 });

/** Reads a page completely, with gzip like Prometheus, and discards it. */
export function scrape(
  url: string,
  headers: Record<string, string> = { 'Accept-Encoding': 'gzip' },
): Promise<Scrape> {
  return new Promise((resolve, reject) => {
    const startedMs = performance.now();
    const sinceStart = (): number => performance.now() - startedMs;
    let firstByteMs: number | undefined;
    get(url, { agent, headers }, (response) => {
      if (response.statusCode !== 200 && response.statusCode !== 304)
        reject(new Error(`${url} answered ${response.statusCode}`));
      response.on('data', () => {
        firstByteMs ??= sinceStart();
      });
      response.on('end', () =>
        resolve({
          firstByteMs: firstByteMs ?? sinceStart(),
          totalMs: sinceStart(),
          etag: response.headers.etag,
        }),
      );
      response.on('error', reject);
    }).on('error', reject);
  });
}

/** Requests made while a task ran. */
export interface AskedMeanwhile {
  readonly scrapes: readonly Scrape[];
  readonly answers: readonly Scrape[];
}

/** Until the task is done, scrapes and sends the requests of an open page, with a pause in between. */
export async function scrapeWhile(
  { metricsUrl, apiUrls, pauseMs }: { metricsUrl: string; apiUrls: readonly string[]; pauseMs: number },
  task: Promise<unknown>,
): Promise<AskedMeanwhile> {
  const scrapes: Scrape[] = [];
  const answers: Scrape[] = [];
  // Like a browser, which revalidates the answers that it has.
  const etags = new Map<string, string | undefined>();
  let isDone = false;
  const end = (): void => {
    isDone = true;
  };
  void task.then(end, end);
  while (!isDone) {
    scrapes.push(await scrape(metricsUrl));
    for (const url of apiUrls) {
      const answer = await scrape(url, { 'Accept-Encoding': 'gzip', 'If-None-Match': etags.get(url) ?? '' });
      etags.set(url, answer.etag);
      answers.push(answer);
    }
    await delay(pauseMs);
  }
  return { scrapes, answers };
}
