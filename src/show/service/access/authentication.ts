import { createHash, timingSafeEqual } from 'node:crypto';
import type { RequestHandler } from 'express';
import { HttpProblem } from '../shared/problem-details.ts';
import { type ComparePassword, createPasswordCheck } from './passwords.ts';
import { requiresLogin, type WebConfig } from './web-config.ts';

/** Lets a request through if no login is configured, or if it has a valid password or token. */
export function authentication(
  access: () => WebConfig,
  comparePassword: ComparePassword | undefined,
): RequestHandler {
  const checkPassword = createPasswordCheck(comparePassword);

  async function outcomeOf(header: string | undefined, config: WebConfig) {
    // RFC 7617 and RFC 6750.
    const [, scheme, value = ''] = /^(basic|bearer) +([^ ]+) *$/i.exec(header ?? '') ?? [];
    if (scheme === undefined) return 'wrong';
    if (scheme.toLowerCase() === 'bearer') return isKnownToken(value, config) ? 'right' : 'wrong';
    const [user = '', password] = Buffer.from(value, 'base64').toString('utf8').split(/:(.*)/s);
    return password === undefined ? 'wrong' : checkPassword(user, password, config.users);
  }

  return async (request, response, next) => {
    const config = access();
    const outcome = requiresLogin(config) ? await outcomeOf(request.headers.authorization, config) : 'right';
    if (outcome === 'right') {
      next();
      return;
    }
    if (outcome === 'busy') {
      const detail = 'too many logins at once; try again in a moment';
      throw new HttpProblem(503, 'Busy', detail, { 'Retry-After': '2' });
    }
    response.setHeader('WWW-Authenticate', challenges(config));
    const detail = 'send a valid user and password, or a valid bearer token';
    throw new HttpProblem(401, 'Unauthorized', detail);
  };
}

/** Compares all tokens completely, so that response times reveal nothing about them. */
function isKnownToken(given: string, { bearerTokens }: WebConfig): boolean {
  return bearerTokens.filter((token) => timingSafeEqual(digest(given), digest(token))).length > 0;
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

function challenges({ users, bearerTokens }: WebConfig): string[] {
  return [
    ...(users.size > 0 ? ['Basic realm="evictrank", charset="UTF-8"'] : []),
    ...(bearerTokens.length > 0 ? ['Bearer realm="evictrank"'] : []),
  ];
}
