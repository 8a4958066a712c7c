import { createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** A query on its way to Prometheus. */
export interface PassingQuery {
  readonly path: string;
  readonly query: string;
  /** The times at which it is evaluated. */
  readonly startMs: number;
  readonly endMs: number;
}

export interface HoldingProxy {
  readonly url: string;
  /** Every query since the start, or since `forget`. */
  readonly queries: readonly PassingQuery[];
  forget(): void;
  /** From now on holds back matching queries. Resolves with the first of them. */
  hold(fits: (query: PassingQuery) => boolean): Promise<PassingQuery>;
  /** From now on answers every query, or those that match, with this status. */
  refuse(status: number, fits?: (query: PassingQuery) => boolean): void;
  /** Closes the connections of the held queries, and forwards new ones again. */
  release(): void;
  stop(): Promise<void>;
}

/** A proxy in front of a real Prometheus, which lets a test pause at a chosen query. */
export async function startHoldingProxy(targetUrl: string): Promise<HoldingProxy> {
  const queries: PassingQuery[] = [];
  const held: ServerResponse[] = [];
  let isHeld: (query: PassingQuery) => boolean = () => false;
  let refusal: number | undefined;
  let isRefused: (query: PassingQuery) => boolean = () => true;
  let onHeld: (query: PassingQuery) => void = () => undefined;

  async function pass(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const body = await text(incoming);
    const form = new URLSearchParams(body);
    const timeOf = (name: string) => 1000 * Number(form.get(name) ?? form.get('time'));
    const passing = {
      path: incoming.url ?? '',
      query: form.get('query') ?? '',
      startMs: timeOf('start'),
      endMs: timeOf('end'),
    };
    queries.push(passing);
    if (refusal !== undefined && isRefused(passing)) {
      const error = { status: 'error', errorType: 'execution', error: 'refused by the test' };
      outgoing.writeHead(refusal, { 'content-type': 'application/json' }).end(JSON.stringify(error));
      return;
    }
    if (isHeld(passing)) {
      held.push(outgoing);
      onHeld(passing);
      return;
    }
    const { method, headers } = incoming;
    const onward = forward(`${targetUrl}${passing.path}`, { method, headers }, (answer) => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.pipe(outgoing);
    });
    onward.on('error', () => outgoing.destroy());
    onward.end(body);
  }

  const server = createServer((incoming, outgoing) => {
    pass(incoming, outgoing).catch(() => outgoing.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const release = (): void => {
    isHeld = () => false;
    refusal = undefined;
    for (const response of held.splice(0)) response.destroy();
  };
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    queries,
    forget: () => void queries.splice(0),
    hold(fits) {
      isHeld = fits;
      return new Promise((resolve) => {
        onHeld = resolve;
      });
    },
    refuse(status, fits = () => true) {
      refusal = status;
      isRefused = fits;
    },
    release,
    stop() {
      release();
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}
