import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../src/base/config/options.ts';
import { keptOpen } from '../../src/base/foundation/kept-open.ts';
import { withPrometheus } from '../../src/sources/backend.ts';
import type { SourceContext } from '../../src/sources/source.ts';

it('continues to count answers when a command opens its Prometheus again', async () => {
  const server = createServer((_request, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result: [] } }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const counts: number[] = [];
  const context: SourceContext = {
    clock: Date.now,
    environment: {},
    prompt: () => undefined,
    note: () => undefined,
    kubectl: keptOpen(),
    withProgress: (task) => task((text) => void counts.push(Number(/(\d+) answers$/.exec(text)?.[1]))),
  };
  for (const query of ['first', 'second']) {
    await withPrometheus({ kind: 'prometheus', config, priorityClassFiles: [] }, context, ({ client }) =>
      client.instant({ id: query, query, timeMs: Date.now() }),
    );
  }
  expect(counts).toEqual([0, 1, 1, 2]);
});
