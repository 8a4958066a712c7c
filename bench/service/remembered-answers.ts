import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';

export interface AnswerCounts {
  readonly queries: number;
  readonly seriesReturned: number;
}

/** A proxy in front of the stand-in. Builds get the same bytes for the same query, and the stand-in computes them once. */
export interface RememberedAnswers {
  readonly url: string;
  /** Counts the answers during a task, after it has ended. */
  countDuring(task: () => Promise<void>): Promise<AnswerCounts>;
  forget(): void;
  close(): void;
}

function post(url: string, body: string): Promise<Buffer> {
  return new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { method: 'POST', agent: false }, resolve).on('error', reject).end(body);
  }).then(buffer);
}

const seriesIn = (answer: Buffer): number => String(gunzipSync(answer)).split('{"metric":').length - 1;

export async function rememberAnswers(target: string): Promise<RememberedAnswers> {
  const known = new Map<string, Promise<Buffer>>();
  let counted: Buffer[] | undefined;
  const server = createServer({ keepAliveTimeout: 0 }, async (asked, response) => {
    try {
      const body = await text(asked);
      const key = `${asked.url} ${body}`;
      const pending = known.get(key) ?? post(`${target}${asked.url}`, body);
      known.set(key, pending);
      const answer = await pending;
      counted?.push(answer);
      response.sendDate = false;
      response.writeHead(200, { 'content-type': 'application/json', 'content-encoding': 'gzip' }).end(answer);
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async countDuring(task) {
      const answers: Buffer[] = [];
      counted = answers;
      await task();
      counted = undefined;
      const seriesReturned = answers.reduce((sum, answer) => sum + seriesIn(answer), 0);
      return { queries: answers.length, seriesReturned };
    },
    forget: () => known.clear(),
    close: () => server.close().closeAllConnections(),
  };
}
