import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import type { RequestHandler } from 'express';
import type { HoldAnswer } from '../shared/held-answers.ts';
import { gzipWithTail, type PackedText } from './packed-text.ts';
import type { ServiceMetrics } from './service-metrics.ts';

const contentType = 'text/plain; version=0.0.4; charset=utf-8';

/** `/metrics`: the bytes compressed at the last refresh, then the service's own current metrics. */
export function metricsRoute(deps: {
  readonly packed: () => PackedText | undefined;
  readonly service: ServiceMetrics;
  readonly hold: HoldAnswer;
}): RequestHandler {
  return async (request, response) => {
    const serviceText = await deps.service.text();
    const packed = deps.packed();
    response.setHeader('Content-Type', contentType);
    response.setHeader('Vary', 'Accept-Encoding');
    if (packed === undefined) {
      response.end(serviceText);
      return;
    }
    deps.hold(packed.deflated, response);
    const parts = gzipWithTail(packed, serviceText);
    if (request.acceptsEncodings('gzip') === 'gzip') {
      response.setHeader('Content-Encoding', 'gzip');
      response.setHeader(
        'Content-Length',
        parts.reduce((sum, part) => sum + part.length, 0),
      );
      await ignoringDisconnects(pipeline(Readable.from(piecesOf(parts)), response));
    } else {
      // Unpacked as it is sent, so that the whole text is never in memory.
      await ignoringDisconnects(pipeline(Readable.from(piecesOf(parts)), createGunzip(), response));
    }
  };
}

/** Bytes sent at a time, because TLS copies each piece for each client. */
const PIECE_BYTES = 64 * 1024;

function* piecesOf(parts: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const part of parts) {
    for (let start = 0; start < part.length; start += PIECE_BYTES)
      yield part.subarray(start, start + PIECE_BYTES);
  }
}

/** Ignores clients that disconnect before the end. */
async function ignoringDisconnects(sending: Promise<void>): Promise<void> {
  try {
    await sending;
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code !== 'ERR_STREAM_PREMATURE_CLOSE' && code !== 'ECONNRESET' && code !== 'EPIPE') throw error;
  }
}
