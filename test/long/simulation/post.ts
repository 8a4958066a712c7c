import { once } from 'node:events';
import { type Agent, type IncomingMessage, request } from 'node:http';

export type HttpAnswer = [status: number, text: string];
export type Post = (path: string, type: string, body: string | Uint8Array) => Promise<HttpAnswer>;

/** Plain HTTP without compression, which costs the least for thousands of small requests. */
export function posterTo(url: string, agent: Agent): Post {
  return async (path, type, body) => {
    const sent = request(`${url}${path}`, { method: 'POST', agent, headers: { 'content-type': type } });
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
    return [response.statusCode ?? 500, await textOf(response)];
  };
}

function textOf(message: IncomingMessage): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    message.setEncoding('utf8').on('data', (part) => {
      text += part;
    });
    message.on('end', () => resolve(text)).on('error', reject);
  });
}
