import { Agent, createServer, request as forward, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestPrometheus } from './prometheus.ts';

interface Answer {
  readonly status: number;
  readonly body: Buffer;
}

function bodyOf(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  return new Promise((resolve, reject) => {
    message.on('data', (chunk) => chunks.push(chunk)).on('error', reject);
    message.on('end', () => resolve(Buffer.concat(chunks)));
  });
}

/**
 * The same Prometheus at an address where each query is evaluated once, and a repeated one gets the same bytes. For tests
 * that run many commands at a fixed time. Its data must no longer change.
 */
export async function remembering(prometheus: TestPrometheus): Promise<TestPrometheus> {
  const agent = new Agent({ keepAlive: true });
  const answers = new Map<string, Answer>();

  async function answerTo(incoming: IncomingMessage): Promise<Answer> {
    const { method, url } = incoming;
    const form = await bodyOf(incoming);
    const key = `${method} ${url} ${form}`;
    const known = answers.get(key);
    if (known !== undefined) return known;
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      forward(`${prometheus.url}${url}`, { method, headers, agent }, resolve).on('error', reject).end(form);
    });
    const answer = { status: response.statusCode ?? 502, body: await bodyOf(response) };
    if (answer.status === 200) answers.set(key, answer);
    return answer;
  }

  // Idle connections stay open, because closing one could collide with its next query.
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    // A service that runs at a fixed time would compare this header with its clock.
    outgoing.sendDate = false;
    answerTo(incoming).then(
      ({ status, body }) => outgoing.writeHead(status, { 'content-type': 'application/json' }).end(body),
      () => outgoing.destroy(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    ...prometheus,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async stop() {
      server.closeAllConnections();
      server.close();
      agent.destroy();
      answers.clear();
      await prometheus.stop();
    },
  };
}
