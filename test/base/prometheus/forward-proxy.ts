import { createServer, type IncomingMessage, type RequestListener, request } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** An HTTP proxy that connects only to loopback. `decide` returns a status; undefined = it never answers a tunnel. */
export async function startProxy(
  decide: (request: IncomingMessage) => number | undefined = () => 200,
  tls?: ServerOptions,
) {
  const seen: string[] = [];
  const sockets = new Set<Socket>();
  const forward: RequestListener = (incoming, response) => {
    const { host, port, pathname, search } = new URL(incoming.url ?? '');
    const { method, headers } = incoming;
    seen.push(`${method} ${host}`);
    const status = decide(incoming) ?? 200;
    if (status !== 200) return void response.writeHead(status).end();
    const target = { host: '127.0.0.1', port, path: pathname + search, method, headers, agent: false };
    incoming.pipe(
      request(target, (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502))).on('error', () =>
        response.destroy(),
      ),
    );
  };
  const server = tls ? createTlsServer(tls, forward) : createServer(forward);
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket
      .on('error', () => undefined)
      .on('end', () => socket.end())
      .on('close', () => sockets.delete(socket));
  });
  server.on('connect', (incoming, socket) => {
    seen.push(`CONNECT ${incoming.url}`);
    const status = decide(incoming);
    if (status === undefined) return void socket.resume();
    socket.write(`HTTP/1.1 ${status} Status\r\n\r\n`);
    if (status !== 200) return void socket.end();
    const target = connect(Number(incoming.url?.split(':').at(-1)), '127.0.0.1').on('error', () =>
      socket.destroy(),
    );
    socket.pipe(target).pipe(socket);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return {
    url: `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    seen,
    sockets,
  };
}
