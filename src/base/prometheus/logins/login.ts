import { existsSync } from 'node:fs';
import { loginNames, usesLogin } from '../../config/login-settings.ts';
import { describeError } from '../../foundation/errors.ts';
import type { Logger } from '../../foundation/logger.ts';
import { unlessAborted } from '../cancellation.ts';
import type { Credential } from '../connection.ts';
import { isRetryable, QueryFailure } from '../failures.ts';
import { redaction } from '../redaction.ts';
import type { PrometheusSettings } from '../settings.ts';
import { createExchange } from './exchange.ts';
import { type LoginMethod, loginMethods } from './methods.ts';
import { createRenewal } from './renewal.ts';

export interface Login {
  /** Runs a request with a valid credential, and once more with a new one if the backend rejects it. */
  use<Result>(request: (credential: Credential) => Promise<Result>, signal: AbortSignal): Promise<Result>;
  close(): void;
}

const networkRemedy =
  'check that the login service can be reached: DNS, network policies, --prometheus.proxy-url, and NODE_EXTRA_CA_CERTS for a private CA';

/** The libraries read these files, and quote a path that doesn't exist. It may be the secret itself. */
const fileVariables = [
  'GOOGLE_APPLICATION_CREDENTIALS',
  'AWS_WEB_IDENTITY_TOKEN_FILE',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
];

/** Undefined if the settings have no login that renews itself. */
export function createLogin(settings: PrometheusSettings, logger: Logger): Login | undefined {
  const name = loginNames.find((one) => usesLogin(settings, one));
  if (name === undefined) return undefined;
  let underWay: AbortController | undefined;
  let isClosed = false;
  const renewal = createRenewal(
    () => {
      underWay = new AbortController();
      return logInOnce(loginMethods[name], settings, underWay);
    },
    ({ message }) => {
      if (!isClosed) logger.warn({ login: name }, `${message}; the previous login is used until it expires`);
    },
  );
  return {
    async use(request, signal) {
      const credential = await unlessAborted(renewal.current, signal);
      try {
        return await request(credential);
      } catch (error) {
        const isDenied = error instanceof QueryFailure && error.kind === 'unauthorized';
        if (!isDenied || !renewal.discard(credential)) throw error;
        return request(await unlessAborted(renewal.current, signal));
      }
    },
    close() {
      isClosed = true;
      underWay?.abort();
    },
  };
}

/** @throws QueryFailure without secrets */
async function logInOnce(
  method: LoginMethod,
  settings: PrometheusSettings,
  abort: AbortController,
): Promise<Credential> {
  const { logIn } = await method.load();
  const secrets = fileVariables
    .flatMap((name) => process.env[name] || [])
    .filter((path) => !existsSync(path));
  const hide = (secret: string): void => void secrets.push(secret);
  const send = createExchange(settings, abort.signal, hide);
  // A network error ends the login: the libraries would retry for seconds, or replace it with a vague one.
  const exchange: typeof send = (request) =>
    send(request).catch((error: unknown) => {
      abort.abort(error);
      throw error;
    });
  // Shorter than the query's limit, so that the error names the login and not the backend.
  const limitMs = settings.prometheusTimeoutMs / 2;
  const timer = setTimeout(() => abort.abort(new Error(`no answer within ${limitMs} ms`)), limitMs);
  try {
    return await unlessAborted(() => logIn({ settings, exchange, hide }), abort.signal);
  } catch (error) {
    if (error instanceof QueryFailure && error.kind === 'unreadable_file') throw error;
    const reason = redaction(secrets)(reasonOf(error));
    const kind = error instanceof QueryFailure && isRetryable(error) ? error.kind : 'login_failed';
    throw new QueryFailure(kind, `the ${method.title} login failed: ${reason}`, {
      remedy: abort.signal.aborted ? networkRemedy : method.ifFailed,
    });
  } finally {
    clearTimeout(timer);
  }
}

function reasonOf(error: unknown): string {
  const text = describeError(error);
  // Errors of `JSON.parse` quote their input, and libraries pass them on.
  const quotesInput = error instanceof SyntaxError || text.includes('is not valid JSON');
  return quotesInput ? 'the credentials or the answer are not valid JSON' : text;
}
