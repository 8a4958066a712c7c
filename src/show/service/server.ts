import { fileURLToPath } from 'node:url';
import { MIMEType } from 'node:util';
import { constants as zlib } from 'node:zlib';
import compression from 'compression';
import express, { type Express, type Request, type RequestHandler } from 'express';
import helmet from 'helmet';
import type { Logger } from '../../base/foundation/logger.ts';
import { authentication } from './access/authentication.ts';
import { type HostRule, knownHosts } from './access/host-names.ts';
import type { ComparePassword } from './access/passwords.ts';
import { openAccess, requiresLogin, type WebConfig } from './access/web-config.ts';
import type { ApiAnswer, ApiRequest } from './api.ts';
import { metricsRoute } from './metrics/metrics-page.ts';
import type { PackedText } from './metrics/packed-text.ts';
import type { ServiceMetrics } from './metrics/service-metrics.ts';
import type { ApiDeps } from './routes/operation.ts';
import { shardPaths } from './shard-paths.ts';
import { createHeldAnswers, type HoldAnswer } from './shared/held-answers.ts';
import { clientLeft, HttpProblem, notFound, problemHandler } from './shared/problem-details.ts';
import type { RefreshState, SnapshotFacts } from './shared/refresh-state.ts';

interface WebDeps extends Pick<ApiDeps, 'clock' | 'version' | 'intervalMs'> {
  readonly state: () => RefreshState<SnapshotFacts>;
  /** Answers a request to the API. The signal is aborted when its client leaves. */
  readonly ask: (request: ApiRequest, signal: AbortSignal) => Promise<ApiAnswer>;
  readonly packed: () => PackedText | undefined;
  readonly service: ServiceMetrics;
  readonly logger: Logger;
  /** The name of this instance in a fleet. */
  readonly shard?: string | undefined;
  /** undefined = no login. */
  readonly access?: (() => WebConfig) | undefined;
  /** undefined = all names are answered. */
  readonly hosts?: HostRule | undefined;
  readonly comparePassword?: ComparePassword | undefined;
}

/** All HTTP routes of the service. */
export function createWebApp(deps: WebDeps): Express {
  const { access = () => openAccess, comparePassword } = deps;
  const hold = createHeldAnswers();
  const app = express();
  app.disable('x-powered-by');
  app.use(securityHeaders);
  app.get('/-/healthy', (_request, response) => void response.type('text').send('evictrank is alive.\n'));
  if (deps.hosts !== undefined) app.use(knownHosts(deps.hosts, access));
  app.get('/-/ready', readiness(deps, access));
  app.use(authentication(access, comparePassword));
  if (deps.shard !== undefined) app.use(shardPaths(deps.shard));
  app.get('/metrics', metricsRoute({ ...deps, hold }));
  // The list of 5,000 nodes compresses well.
  app.use(['/openapi.json', '/api/v1'], compression());
  app.get('/openapi.json', openApiRoute(deps.version));
  app.use('/api/v1', readBody, apiRoute(deps.ask, hold));
  // A browser loads these files once, so they are worth more effort than the default of 4.
  app.use(compression({ brotli: { params: { [zlib.BROTLI_PARAM_QUALITY]: 6 } } }), pageFiles());
  app.use(({ path }) => {
    throw notFound(path);
  });
  app.use(problemHandler(deps.logger));
  return app;
}

/**
 * Old data doesn't make the service unready: all replicas would leave their Service at once, and the page couldn't say why.
 * Probes need no login, because the kubelet could only send a secret that is in the pod's specification. If a login is
 * configured, they reveal no details.
 */
function readiness(deps: WebDeps, access: () => WebConfig): RequestHandler {
  return (_request, response) => {
    const { snapshot, lastError } = deps.state();
    const cause = lastError === undefined ? '' : `: ${lastError}`;
    const detail = requiresLogin(access()) ? '' : `, no data yet${cause}`;
    response
      .status(snapshot === undefined ? 503 : 200)
      .type('text')
      .send(snapshot === undefined ? `evictrank is not ready${detail}\n` : 'evictrank is ready.\n');
  };
}

/** Imports the document on the first request, because the operations import most of the code, which this thread doesn't need. */
function openApiRoute(version: string): RequestHandler {
  let document: object | undefined;
  return async (_request, response) => {
    const { openApiDocument } = await import('./openapi.ts');
    document ??= openApiDocument(version);
    response.json(document);
  };
}

/** Passes a request on to the thread that owns the snapshot. */
function apiRoute(ask: WebDeps['ask'], hold: HoldAnswer): RequestHandler {
  return async (request, response) => {
    // The client may have disconnected while its password was checked.
    if (request.socket.destroyed) return;
    const text = textOf(request);
    const client = new AbortController();
    const leave = (): void => client.abort(clientLeft());
    // Listen on the socket, not the response: a pipelined request's response gets no event until it is first in line.
    request.socket.setMaxListeners(0).once('close', leave);
    const apiRequest = {
      method: request.method,
      url: request.originalUrl,
      ifNoneMatch: request.headers['if-none-match'],
      body: text,
    };
    const { status, headers, body } = await ask(apiRequest, client.signal).finally(() =>
      request.socket.off('close', leave),
    );
    if (client.signal.aborted) return;
    hold(body, response);
    response.status(status).set(headers).send(Buffer.from(body.buffer));
  };
}

/** Largest body: a scenario of 1000 pods, or a log line of 250, with room to spare. */
const largestBodyBytes = 256 * 1024;
const readBody = express.raw({ type: 'application/json', limit: largestBodyBytes });

/** Decodes the body with Node's TextDecoder, so that the build can leave out the large character tables of express. */
function textOf({ body, headers }: Request): string | undefined {
  if (!Buffer.isBuffer(body)) return undefined;
  const charset = new MIMEType(headers['content-type'] ?? '').params.get('charset') ?? 'utf-8';
  try {
    return new TextDecoder(charset).decode(body);
  } catch {
    throw new HttpProblem(415, 'Unsupported media type', 'the charset is unknown: send the body as UTF-8');
  }
}

/** Where the build puts the page; this file is equally deep in `src/` and `dist/`, so both find it. */
const builtPage = fileURLToPath(new URL('../../../dist/web/', import.meta.url));

/**
 * Security headers of all responses. The page needs only its own files and the API, so inline scripts and styles and
 * other hosts are blocked. Plain HTTP is not upgraded, because TLS is optional here and often added by a proxy.
 */
const securityHeaders: RequestHandler = helmet({
  contentSecurityPolicy: {
    useDefaults: false,
    directives: {
      defaultSrc: ["'none'"],
      scriptSrc: ["'self'"],
      styleSrc: ["'self'"],
      imgSrc: ["'self'"],
      connectSrc: ["'self'"],
      baseUri: ["'none'"],
      formAction: ["'none'"],
      frameAncestors: ["'none'"],
      requireTrustedTypesFor: ["'script'"],
      trustedTypes: ["'none'"],
    },
  },
  referrerPolicy: { policy: 'no-referrer' },
  strictTransportSecurity: false,
});

/**
 * The page at `/` and its files. Files named after their content are cached for a year. The page that names them is
 * revalidated each time, with 304 if it is unchanged.
 */
function pageFiles(): RequestHandler {
  return express.static(builtPage, {
    redirect: false,
    // The runbook: /runbook/ALERT.
    extensions: ['html'],
    setHeaders(response, path) {
      const isNamedByContent = path.includes('/assets/');
      response.setHeader(
        'Cache-Control',
        isNamedByContent ? 'public, max-age=31536000, immutable' : 'no-cache',
      );
    },
  });
}
