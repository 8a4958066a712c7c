import type { ErrorRequestHandler, Response } from 'express';
import { describeError, NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import type { Logger } from '../../../base/foundation/logger.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { BusyError } from '../../../sources/shared-questions.ts';
import type { FieldError, ProblemDetails } from '../../answers/schema.ts';

/** Thrown while a request is handled. Each thread turns it into an answer in one place. */
export class HttpProblem extends Error {
  override readonly name = 'HttpProblem';
  readonly problem: ProblemDetails;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, title: string, detail: string, headers: HttpProblem['headers'] = {}) {
    super(detail);
    this.problem = { title, status, detail };
    this.headers = headers;
  }
}

export function badFields(part: 'query' | 'body', errors: FieldError[]): HttpProblem {
  const detail = errors.map(({ field, message }) => `${field}: ${message}`).join('; ');
  const refusal = new HttpProblem(400, part === 'query' ? 'Bad parameters' : 'Bad body', detail);
  refusal.problem.errors = errors;
  return refusal;
}

export function notFound(path: string): HttpProblem {
  return new HttpProblem(404, 'Not found', `${path} does not exist; see /openapi.json`);
}

/** Ends the work for a request without an entry in the log. The status is the one that nginx uses; it is never sent. */
export function clientLeft(): HttpProblem {
  return new HttpProblem(499, 'Client closed request', 'the client closed the connection');
}

export function problemHandler(logger: Logger): ErrorRequestHandler {
  return (error: unknown, request, response: Response, next) => {
    if (response.headersSent) {
      next(error);
      return;
    }
    const { problem, headers } = problemOf(error, request.path, logger);
    response
      .status(problem.status)
      .set(headers)
      .type('application/problem+json')
      .send(JSON.stringify(problem));
  };
}

/** What a client sees of an error. Internal errors are logged, not shown. */
export function problemOf(error: unknown, path: string, logger: Logger): HttpProblem {
  if (error instanceof HttpProblem) return error;
  if (error instanceof UsageError) return new HttpProblem(400, 'Bad parameters', describeError(error));
  if (error instanceof NotFoundError) return new HttpProblem(404, 'Not found', describeError(error));
  if (error instanceof BusyError)
    return new HttpProblem(503, 'Busy', describeError(error), { 'Retry-After': '5' });
  if (error instanceof PrometheusError)
    return new HttpProblem(503, 'Service unavailable', describeError(error));
  // Errors of the body parser and of the router have a status, and tell whether their message may be shown.
  const { status = 500, expose, message } = error as { status?: number; expose?: boolean; message: string };
  if (status === 413)
    return new HttpProblem(413, 'Too large', 'the text is too long: send only the part that matters');
  if (status >= 400 && status < 500) {
    return new HttpProblem(status, 'Bad request', expose ? message : 'the request could not be read');
  }
  logger.error({ path, error: String(error) }, 'request failed');
  return new HttpProblem(500, 'Internal error', 'internal error; see the log of the service');
}
