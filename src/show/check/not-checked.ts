import { PrometheusError } from '../../base/prometheus/failures.ts';
import type { Finding } from './findings.ts';

/** A failed query proves nothing about the series, so it becomes a note of its own. Other errors are thrown again. */
export function notChecked(subject: string, what: string): (error: unknown) => Finding[] {
  return (error) => {
    if (!(error instanceof PrometheusError)) throw error;
    const { message, remedy } = error;
    return [
      {
        severity: 'note',
        subject,
        message: `${what} were not checked: ${message}`,
        ...(remedy !== undefined && { remedy }),
      },
    ];
  };
}
