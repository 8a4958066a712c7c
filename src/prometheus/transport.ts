import type { Agent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { Readable } from 'node:stream';
import axios, { type AxiosResponse } from 'axios';
import { QueryFailure, requestFailure } from './failures.ts';
import type { HttpProxy } from './proxy.ts';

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
  // A signature covers the exact body.
  transformRequest: [],
  // `readBody` does that faster.
  decompress: false,
  // A redirect could send the credentials to another host.
  maxRedirects: 0,
  validateStatus: () => true,
});

/** Sends one request, to the backend or to a login service. @throws QueryFailure if there is no response from it */
export async function send({ method, url, headers, body }: HttpRequest, route: Route): Promise<HttpResponse> {
  const { proxy, signal, socketPath = null } = route;
  const isTls = url.protocol === 'https:';
  const isTunnel = isTls && proxy !== undefined;
  const response: AxiosResponse<Readable> = await http
    .request({
      method,
      url: url.href,
      headers: { ...ownHeaders, ...headers },
      data: body,
      signal,
      socketPath,
      proxy: proxy?.config ?? false,
      [isTls ? 'httpsAgent' : 'httpAgent']: isTunnel ? tunnelAgent(route) : route.agent,
    })
    .catch((error: unknown) => {
      const failure = requestFailure(error);
      if (proxy === undefined) throw failure;
      throw new QueryFailure(failure.kind, `${failure.message}, with the proxy ${proxy.origin}`);
    });
  const { status, data } = response;
  // If the proxy refuses a tunnel, axios returns the proxy's response as the server's.
  if (proxy !== undefined && (status === 407 || (isTunnel && response.request.socket?.encrypted !== true))) {
    data.destroy();
    const kind = status >= 500 ? 'unavailable' : 'proxy_failed';
    throw new QueryFailure(kind, `the proxy ${proxy.origin} answered ${status}`);
  }
  return {
    status,
    headers: Object.fromEntries(
      Object.entries(response.headers).map(([name, value]) => [name, String(value)]),
    ),
    body: data,
  };
}

/** axios opens the tunnel with the options of the agent. Without the signal, a silent proxy would keep the socket open. */
function tunnelAgent({ agent, signal }: Route): HttpsAgent {
  const options = { ...(agent instanceof HttpsAgent && agent.options), signal };
  return new HttpsAgent(options);
}
