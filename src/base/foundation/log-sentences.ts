/** The service's log for a person at a terminal. */
import { printableLine } from './text.ts';

export type LogEvent = Readonly<Record<string, unknown>>;

/** Returns the line for an event, or undefined if the event says nothing new. */
type LogFormatter = (event: LogEvent) => string | undefined;

const prefixes: Readonly<Record<string, string>> = { warn: 'Warning: ', error: 'Error: ' };

function counted(amount: unknown, noun: string): string {
  return `${Number(amount).toLocaleString('en-US')} ${noun}${amount === 1 ? '' : 's'}`;
}

function sentence(text: string): string {
  // Names of metrics and nodes keep their spelling.
  return text.replace(/^[a-z](?=[a-z]*(?: |$))/, (first) => first.toUpperCase()).replace(/\.?$/, '.');
}

function refreshText({ pods, nodes, incompleteNodes, peakCoverageRatio }: LogEvent): string {
  const parts = [`Ranked ${counted(pods, 'pod')} on ${counted(nodes, 'node')}.`];
  if (incompleteNodes) parts.push(`The order is incomplete on ${counted(incompleteNodes, 'node')}.`);
  if (typeof peakCoverageRatio === 'number')
    parts.push(`Their peaks are read for ${Math.floor(100 * peakCoverageRatio)}% of the window.`);
  return parts.join(' ');
}

function eventText({ level: _level, time: _time, msg, error, remedy, ...fields }: LogEvent): string {
  if (msg === 'listening') return `evictrank ${fields.version} is listening on ${fields.url}`;
  if (msg === 'refreshed') return refreshText(fields);
  if (msg === 'refresh failed') return `${sentence(String(error))} evictrank keeps trying.`;
  // A message with a remedy names its subject, but not always its cluster.
  const details = Object.entries(remedy === undefined ? fields : { cluster: fields.cluster })
    .flatMap(([key, value]) => (value === undefined ? [] : `${key} ${value}`))
    .join(', ');
  const text = sentence(`${msg}${details && ` (${details})`}${error === undefined ? '' : `: ${error}`}`);
  return remedy === undefined ? text : `${text} ${sentence(String(remedy))}`;
}

/** A refresh gets a line only if its outcome differs from the previous one, so that warnings stay on the screen. */
export function createSentenceFormatter(): LogFormatter {
  let lastOutcome: string | undefined;
  return (event) => {
    const text = eventText(event);
    const isOutcome = event.durationSeconds !== undefined;
    if (isOutcome && text === lastOutcome) return undefined;
    if (isOutcome) lastOutcome = text;
    const clock = new Date(String(event.time)).toTimeString().slice(0, 8);
    return `${clock} ${prefixes[String(event.level)] ?? ''}${printableLine(text)}`;
  };
}
