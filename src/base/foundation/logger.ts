import { destination, type Logger as PinoLogger, pino } from 'pino';
import { createSentenceFormatter } from './log-sentences.ts';
import { formatLogfmt } from './logfmt.ts';

export type Logger = Pick<PinoLogger, 'debug' | 'info' | 'warn' | 'error'>;

type LogFormat = 'auto' | 'json' | 'logfmt' | 'text';

interface LoggingProcess extends Pick<NodeJS.Process, 'env' | 'pid'> {
  readonly stderr: { readonly isTTY?: boolean };
}

/** Decides what `auto` means. Call it in the main thread, because no other one sees the terminal. */
export function chosenLogFormat(format: LogFormat, { stderr, env, pid }: LoggingProcess): LogFormat {
  if (format !== 'auto') return format;
  // A container's log is collected even if it has a terminal. The image sets NODE_ENV.
  const isContainer = pid === 1 || env.NODE_ENV === 'production' || env.KUBERNETES_SERVICE_HOST !== undefined;
  return stderr.isTTY && !isContainer ? 'text' : 'json';
}

/** Writes one line per event to standard error: standard output is for data. */
export function createLogger(
  level: 'debug' | 'info' | 'warn' | 'error' | 'silent',
  format: LogFormat = 'json',
): Logger {
  const standardError = destination({ fd: 2, sync: true });
  const formatEvent = format === 'text' ? createSentenceFormatter() : formatLogfmt;
  function write(json: string): void {
    const line = formatEvent(JSON.parse(json));
    if (line !== undefined) standardError.write(`${line}\n`);
  }
  return pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    format === 'text' || format === 'logfmt' ? { write } : standardError,
  );
}

export const silentLogger: Logger = pino({ level: 'silent' });
