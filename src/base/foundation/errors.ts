/**
 * Base of all expected errors: `name` is a literal, `message` states the cause in one sentence, and `remedy` says what
 * the user can do.
 */
export abstract class EvictrankError extends Error {
  abstract override readonly name: string;
  readonly remedy: string | undefined;

  constructor(message: string, options: { cause?: unknown; remedy?: string } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.remedy = options.remedy;
  }
}

/** The message and the remedy, if any, in one line. Excludes `cause`, which may contain credentials. */
export function describeError(error: unknown): string {
  if (error instanceof EvictrankError) {
    return error.remedy === undefined ? error.message : `${error.message} (${error.remedy})`;
  }
  return error instanceof Error ? error.message : String(error);
}

/** Invalid command line: exit code 2. */
export class UsageError extends EvictrankError {
  override readonly name = 'UsageError';
}

/** The requested object doesn't exist: exit code 1, or 404. */
export class NotFoundError extends EvictrankError {
  override readonly name = 'NotFoundError';
}
