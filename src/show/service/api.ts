import { parse as parseQuery } from 'node:querystring';
import type { z } from 'zod';
import { nullForUnknown } from '../../base/foundation/json.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { finishInTurns } from '../../base/foundation/steps.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { nodeListSteps } from '../answers/nodes/nodes.ts';
import { issueText } from './issue-text.ts';
import { encodeList } from './json-list.ts';
import { operations } from './operations.ts';
import { listNodes } from './routes/nodes.ts';
import type { ApiDeps, Operation } from './routes/operation.ts';
import { joinChunks } from './shared/join-chunks.ts';
import { badFields, HttpProblem, notFound, problemOf } from './shared/problem-details.ts';

/** A request below `/api/v1`, as the serving thread passes it on. */
export interface ApiRequest {
  readonly method: string;
  /** Path and query, as they were sent. */
  readonly url: string;
  readonly ifNoneMatch: string | undefined;
  /** Undefined unless a body was sent as application/json. */
  readonly body: string | undefined;
}

export interface ApiAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** The body has its own buffer, so that it can be transferred to another thread. */
  readonly body: Uint8Array<ArrayBuffer>;
}

const routes = operations.map((operation) => ({
  operation,
  pattern: new RegExp(`^${operation.path.replaceAll(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`),
}));

/** Answers one request from the current snapshot. Errors become answers too. */
export async function answerApi(
  request: ApiRequest,
  deps: ApiDeps & { readonly logger: Logger },
): Promise<ApiAnswer> {
  const [path = '', query = ''] = request.url.split(/\?(.*)/s);
  try {
    const { operation, names } = findOperation(path);
    requireMethod(operation, request.method);
    const queryFields = parseQuery(query);
    const isOfSnapshotAlone = operation.isOfSnapshotAlone === true && queryFields.at === undefined;
    const tag = isOfSnapshotAlone ? snapshotTag(deps) : undefined;
    const tagHeaders = headersOf(tag);
    if (tag !== undefined && request.ifNoneMatch?.includes(tag)) return answerOf(304, tagHeaders, '');
    const latest = tag === undefined ? undefined : latestAnswers(deps);
    const known = latest?.get(request.url);
    if (known !== undefined) return copyOf(known);
    const given = {
      ...parse('query', operation.query, queryFields),
      ...parse('query', operation.pathParameters, names),
      ...(operation.body === undefined ? {} : parse('body', operation.body, readJson(request.body))),
    };
    const result = await operation.answerTo(given as never, deps);
    const isFile = result instanceof File;
    const headers = {
      ...tagHeaders,
      'Content-Type': isFile ? result.type : 'application/json',
      ...(isFile && { 'Content-Disposition': `attachment; filename="${result.name}"` }),
    };
    const answer = answerOf(
      200,
      headers,
      isFile ? await result.text() : JSON.stringify(result, nullForUnknown),
    );
    if (latest !== undefined && latest.size < maxKeptAnswers) latest.set(request.url, copyOf(answer));
    return answer;
  } catch (error) {
    const { problem, headers } = problemOf(error, path, deps.logger);
    const type = { 'Content-Type': 'application/problem+json' };
    return answerOf(problem.status, { ...headers, ...type }, JSON.stringify(problem));
  }
}

/** Browsers keep an answer with a tag, but revalidate it each time. */
function headersOf(tag: string | undefined): ApiAnswer['headers'] {
  return tag === undefined ? {} : { ETag: `W/${tag}`, 'Cache-Control': 'no-cache' };
}

/**
 * Encodes and caches the list of all nodes before the snapshot is published. That takes seconds on the largest clusters, so
 * requests are answered between the steps.
 */
export async function prepareNodeList(snapshot: Snapshot, version: string): Promise<void> {
  const next = { version, state: () => ({ snapshot }) };
  const { nodes, ...rest } = await finishInTurns(nodeListSteps(snapshot));
  const body = await finishInTurns(encodeList('nodes', nodes, rest));
  const headers = { ...headersOf(snapshotTag(next)), 'Content-Type': 'application/json' };
  latestAnswers(next).set(listNodes.path, { status: 200, headers, body });
}

/** Few answers are cached, because each may take several megabytes on the largest clusters. */
const maxKeptAnswers = 8;
const answersOf = new WeakMap<object, Map<string, ApiAnswer>>();

/** Caches the first answers about the current snapshot by URL, because the web UI sends the same requests for many users. */
function latestAnswers({ state }: Pick<ApiDeps, 'state'>) {
  return answersOf.getOrInsertComputed(state().snapshot ?? {}, () => new Map<string, ApiAnswer>());
}

function answerOf(status: number, headers: ApiAnswer['headers'], text: string): ApiAnswer {
  return { status, headers, body: new TextEncoder().encode(text) };
}

/** The cache needs copies, because sending an answer moves its body to the other thread. */
function copyOf(answer: ApiAnswer): ApiAnswer {
  return { ...answer, body: joinChunks([answer.body]) };
}

function findOperation(path: string) {
  for (const { operation, pattern } of routes) {
    const match = pattern.exec(path);
    if (match !== null) return { operation, names: decodeNames(match.groups ?? {}) };
  }
  throw notFound(path);
}

function decodeNames(groups: Readonly<Record<string, string>>): Record<string, string> {
  try {
    return Object.fromEntries(Object.entries(groups).map(([name, text]) => [name, decodeURIComponent(text)]));
  } catch {
    throw new HttpProblem(400, 'Bad parameters', 'the path is not percent-encoded UTF-8');
  }
}

function requireMethod({ method }: Operation, given: string): void {
  const allowed = method === 'get' ? ['GET', 'HEAD'] : ['POST'];
  if (allowed.includes(given)) return;
  throw new HttpProblem(405, 'Method not allowed', `use ${allowed[0]}`, { Allow: allowed.join(', ') });
}

/**
 * Identifies the snapshot of an answer, so that nothing is built for clients that have it (RFC 9110, section 8.8.3).
 */
function snapshotTag({ state, version }: Pick<ApiDeps, 'state' | 'version'>): string | undefined {
  const { snapshot } = state();
  return snapshot && `"${version}-${snapshot.evaluatedAtMs.toString(36)}"`;
}

function readJson(body: string | undefined): unknown {
  if (body === undefined) {
    throw new HttpProblem(415, 'Unsupported media type', 'send the body as application/json');
  }
  try {
    return JSON.parse(body);
  } catch {
    throw new HttpProblem(400, 'Bad body', 'the body is not JSON');
  }
}

/** @throws HttpProblem 400 naming every field that is wrong. */
function parse(part: 'query' | 'body', schema: z.ZodType, given: unknown): object {
  const parsed = schema.safeParse(given, { error: issueText });
  if (parsed.success) return parsed.data as object;
  throw badFields(
    part,
    parsed.error.issues.map(({ path, message }) => ({ field: path.map(String).join('.') || part, message })),
  );
}
