import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, it } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

// A command that ignores its files falls back to this Prometheus, and never to a real cluster.
let requests = 0;
const server = createServer((_request, response) => {
  requests += 1;
  response.writeHead(400).end();
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const { port } = server.address() as AddressInfo;
const session = startSession({ environment: { EVICTRANK_PROMETHEUS_URL: `http://127.0.0.1:${port}` } });
afterAll(() => {
  session.end();
  server.close();
});

const files: readonly string[] = ['--pods=docs/example/pods.json', '--summary=docs/example/node-7.json'];
const fileFlags: readonly string[] = ['--pods', '--summary', '--nodes', '--events', '--snapshot'];

/** Returns the error message. */
async function refusalOf(...args: readonly string[]): Promise<string> {
  requests = 0;
  const { status, stdout, stderr } = await session.run(...args);
  expect({ status, stdout, requests }).toEqual({ status: 2, stdout: '', requests: 0 });
  return stderr;
}

it.each(fileFlags)('check refuses %s, and names the sources that it reads', async (flag) => {
  const message = await refusalOf('check', `${flag}=x.json`);
  expect(message).toContain(`check reads a running cluster or a Prometheus, not files (omit ${flag};`);
});

it('check refuses a complete set of files', async () => {
  expect(await refusalOf('check', ...files)).toContain('omit --pods and --summary;');
});

it.each(fileFlags)('backtest refuses %s', async (flag) => {
  expect(await refusalOf('backtest', `${flag}=x.json`)).toContain(`unknown option '${flag}'`);
});

it.each([
  ['review', files, 'needs the history in a Prometheus'],
  ['evictions', ['--snapshot=x.json'], 'a snapshot has no evictions'],
  ['message', ['The node was low on resource: memory.', '--events=x.json'], '--pods is missing'],
])('%s refuses %j', async (command, args, message) => {
  expect(await refusalOf(command, ...args)).toContain(message);
});
