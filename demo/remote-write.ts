import pLimit from 'p-limit';
import { EvictrankError } from '../src/base/foundation/errors.ts';
import type { Series } from '../src/base/prometheus/client.ts';
import { encodeRequest, type RequestSeries, stalenessMarker } from './write-request.ts';

/** The receiver refused samples or could not be reached. */
export class RemoteWriteError extends EvictrankError {
  override readonly name = 'RemoteWriteError';
}

/** One series to write; times ascend. */
export interface WrittenSeries extends Series {
  /** Time of the first scrape without the series. A staleness marker is written there. */
  readonly staleAtMs?: number | undefined;
}

export interface RemoteWriteOptions {
  /** Base address of a Prometheus with the remote write receiver. */
  readonly url: string;
}

export interface Written {
  readonly series: number;
  readonly samples: number;
}

/**
 * Writes all series and resolves with the totals. The iterable is read as fast as requests are accepted, so a
 * generator never builds up more than a few requests of samples. A refused request rejects at once.
 */
export async function remoteWrite(
  allSeries: Iterable<WrittenSeries>,
  options: RemoteWriteOptions,
): Promise<Written> {
  const limit = pLimit(2);
  const underWay = new Set<Promise<void>>();
  let written: Written = { series: 0, samples: 0 };
  const send = async (batch: readonly WrittenSeries[], samples: number): Promise<void> => {
    const starts = batch.map((one) => (isLong(one) ? slice(one, 0, -1) : one));
    const ends = batch.filter(isLong).map((one) => slice(one, -1));
    for (const part of [starts, ends, batch.map(markerOf)]) {
      const filled = part.filter(({ values }) => values.length > 0);
      if (filled.length > 0) await post(options.url, encodeRequest(filled));
    }
    written = { series: written.series + batch.length, samples: written.samples + samples };
  };
  for (const { batch, samples } of batches(allSeries, 20_000)) {
    const request = limit(() => send(batch, samples));
    underWay.add(request);
    void request.finally(() => underWay.delete(request)).catch(() => undefined);
    // An empty Prometheus may refuse one of two concurrent writes (https://github.com/prometheus/prometheus/pull/18629).
    if (written.series === 0 || underWay.size >= limit.concurrency) {
      await Promise.race(underWay);
    }
  }
  await Promise.all(underWay);
  return written;
}

/**
 * Such a series gets its last sample in a request of its own. To isolate queries from writes, Prometheus keeps an entry
 * for each sample of the last write to a series, and walks through them for every chunk that it reads
 * (prometheus/prometheus `tsdb/head_read.go`). A scrape leaves one entry, and so does a staleness marker.
 */
const isLong = ({ values, staleAtMs }: WrittenSeries): boolean =>
  values.length > 100 && staleAtMs === undefined;

function slice({ labels, timesMs, values }: Series, start: number, end?: number): Series {
  return { labels, timesMs: timesMs.slice(start, end), values: values.slice(start, end) };
}

function markerOf({ labels, staleAtMs }: WrittenSeries): RequestSeries {
  return staleAtMs === undefined
    ? { labels, timesMs: [], values: [] }
    : { labels, timesMs: [staleAtMs], values: [stalenessMarker] };
}

function* batches(
  allSeries: Iterable<WrittenSeries>,
  samplesPerRequest: number,
): Generator<{ batch: readonly WrittenSeries[]; samples: number }> {
  let batch: WrittenSeries[] = [];
  let samples = 0;
  for (const series of allSeries) {
    batch.push(series);
    samples += series.values.length;
    if (samples >= samplesPerRequest) {
      yield { batch, samples };
      batch = [];
      samples = 0;
    }
  }
  if (batch.length > 0) {
    yield { batch, samples };
  }
}

async function post(url: string, body: Uint8Array<ArrayBuffer>): Promise<void> {
  let response: Response;
  try {
    response = await fetch(`${url}/api/v1/write`, {
      method: 'POST',
      headers: {
        'content-encoding': 'snappy',
        'content-type': 'application/x-protobuf',
        'x-prometheus-remote-write-version': '0.1.0',
      },
      body,
    });
  } catch (cause) {
    throw new RemoteWriteError(`remote write to ${url} failed: ${describeFetchFailure(cause)}`, { cause });
  }
  const text = await response.text();
  if (!response.ok) {
    throw new RemoteWriteError(`remote write to ${url} was refused with ${response.status}: ${text.trim()}`);
  }
}

function describeFetchFailure(error: unknown): string {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  return cause instanceof Error ? cause.message : String(cause);
}
