import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface RoundingProxy {
  readonly url: string;
  /** Every range query, and whether rounding changed the times of its points. */
  readonly ranges: readonly { readonly query: string; readonly isShifted: boolean }[];
  stop(): Promise<void>;
}

/** Rounds start and end of range queries down to the step, as Thanos Query Frontend does by default. */
export async function startRoundingProxy(targetUrl: string): Promise<RoundingProxy> {
  const ranges: RoundingProxy['ranges'][number][] = [];

  async function pass(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const form = new URLSearchParams(await text(incoming));
    if (incoming.url === '/api/v1/query_range') {
      const ms = (name: string): number => Math.round(Number(form.get(name)) * 1000);
      const excessMs = (name: string): number => ms(name) % ms('step');
      ranges.push({ query: form.get('query') ?? '', isShifted: excessMs('start') !== 0 });
      for (const name of ['start', 'end']) form.set(name, String((ms(name) - excessMs(name)) / 1000));
    }
    const answer = await fetch(`${targetUrl}${incoming.url}`, { method: 'POST', body: form });
    outgoing.writeHead(answer.status, { 'content-type': 'application/json' }).end(await answer.text());
  }

  const server = createServer((incoming, outgoing) => {
    pass(incoming, outgoing).catch(() => outgoing.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ranges,
    stop() {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}
