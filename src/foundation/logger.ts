import { destination, type Logger as PinoLogger, pino } from 'pino';
import { formatLogfmt } from './logfmt.ts';

export type Logger = Pick<PinoLogger, 'debug' | 'info' | 'warn' | 'error'>;

/** Writes one line per event to standard error: standard output is for data. */
export function createLogger(
  level: 'debug' | 'info' | 'warn' | 'error' | 'silent',
  format: 'json' | 'logfmt' = 'json',
): Logger {
  const standardError = destination({ fd: 2, sync: true });
  return pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    format === 'json'
      ? standardError
      : { write: (line) => standardError.write(`${formatLogfmt(JSON.parse(line))}\n`) },
  );
}

export const silentLogger: Logger = pino({ level: 'silent' });
