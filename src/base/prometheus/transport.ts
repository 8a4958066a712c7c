import { once } from 'node:events';
import { type Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { isIP, type Socket } from 'node:net';
import { Duplex, type Readable } from 'node:stream';
import axios, { type AxiosResponse } from 'axios';
import { QueryFailure, requestFailure } from './failures.ts';
import { portOf } from './no-proxy.ts';
import type { HttpProxy } from './proxy.ts';
import { base64 } from './redaction.ts';

export type HeaderValues = Readonly<Record<string, string>>;

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: HeaderValues;
  readonly body?: string | undefined;
}

export interface HttpResponse<Body = Readable> {
  readonly status: number;
  readonly headers: HeaderValues;
  /** As a stream, it may still be compressed: `readBody` reads it. */
  readonly body: Body;
}

export interface Route {
  readonly signal: AbortSignal;
  readonly proxy: HttpProxy | undefined;
  readonly agent?: Agent;
  readonly socketPath?: string | undefined;
}

export const formHeaders: HeaderValues = { 'Content-Type': 'application/x-www-form-urlencoded' };
const ownHeaders: HeaderValues = { 'Accept-Encoding': 'gzip', Accept: '*/*', 'User-Agent': 'evictrank' };

const http = axios.create({
  adapter: 'http',
  responseType: 'stream',
  // axios must not change the body, because a signature covers its exact bytes.
  transformRequest: [],
  // `readBody` decompresses faster than axios.
  decompress: false,
  // A redirect could send the credentials to another host.
  maxRedirects: 0,
  validateStatus: () => true,
});

/** Sends one request, to the backend or to a login service. @throws QueryFailure if there is no response from it */
export async function send({ method, url, headers, body }: HttpRequest, route: Route): Promise<HttpResponse> {
  const { proxy, signal, socketPath = null } = route;
  const isTls = url.protocol === 'https:';
  const fail = (error: unknown): never => {
    const failure = requestFailure(error);
    if (proxy === undefined || failure === error) throw failure;
    throw new QueryFailure(failure.kind, `${failure.message}, with the proxy ${proxy.origin}`);
  };
  const tunnel = isTls && proxy ? await openTunnel(url, proxy, route).catch(fail) : undefined;
  // Without `maxSockets`, the connection to the proxy can stay open after the answer.
  const agent = tunnel
    ? new HttpsAgent({ ...tlsOptions(route), keepAlive: false, maxSockets: 1, socket: tunnel })
    : route.agent;
  const response: AxiosResponse<Readable> = await http
    .request({
      method,
      url: url.href,
      headers: { ...ownHeaders, ...headers },
      data: body,
      signal,
      socketPath,
      proxy: (!isTls && proxy?.config) || false,
      [isTls ? 'httpsAgent' : 'httpAgent']: agent,
    })
    .catch((error: unknown) => {
      tunnel?.destroy();
      return fail(error);
    });
  const { status, data } = response;
  if (proxy !== undefined && status === 407) {
    data.destroy();
    throw refusal(proxy, status);
  }
  return {
    status,
    headers: Object.fromEntries(
      Object.entries(response.headers).map(([name, value]) => [name, String(value)]),
    ),
    body: data,
  };
}

function refusal({ origin }: HttpProxy, status: number): QueryFailure {
  return new QueryFailure(
    status >= 500 ? 'unavailable' : 'proxy_failed',
    `the proxy ${origin} answered ${status}`,
  );
}

const tlsOptions = ({ agent }: Route): HttpsAgent['options'] =>
  agent instanceof HttpsAgent ? agent.options : {};

/** Opens a CONNECT tunnel. The one of axios sends an IP address as the TLS server name, which Node.js 26 refuses. */
async function openTunnel(url: URL, proxy: HttpProxy, route: Route): Promise<Duplex> {
  const { protocol, host, port, auth } = proxy.config;
  const { ca, cert, key, rejectUnauthorized = true } = tlsOptions(route);
  const trust = { ca, cert, key, rejectUnauthorized };
  const path = `${url.hostname}:${portOf(url)}`;
  const login = auth && { 'Proxy-Authorization': `Basic ${base64(`${auth.username}:${auth.password}`)}` };
  const request = (protocol === 'https:' ? httpsRequest : httpRequest)({
    method: 'CONNECT',
    host,
    port,
    path,
    headers: { Host: path, ...login },
    signal: route.signal,
    agent: false,
    // Node.js would check the proxy's certificate against the header Host.
    servername: isIP(host) ? '' : host,
    ...trust,
  });
  const [{ statusCode = 0 }, socket] = (await once(request.end(), 'connect')) as [IncomingMessage, Socket];
  // On a bare socket, Node.js drops the request if the server answers the TLS handshake before the next tick.
  // @ts-expect-error Node.js documents a pair of its own streams, but its types lack that.
  if (statusCode === 200) return Duplex.from({ readable: socket, writable: socket });
  socket.destroy();
  throw refusal(proxy, statusCode);
}
