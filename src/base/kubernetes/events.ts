import { z } from 'zod';
import { type ObjectKind, optional, time } from './objects.ts';

const text = optional(z.string());
const reference = z.object(
  { kind: text, namespace: text, name: text, uid: text },
  'must be an object, as in the events of the API version v1',
);

/** Kubelets fill in `source` and `lastTimestamp`; the scheduler fills in `reportingComponent` and `eventTime`. */
const eventObject = z
  .object({
    involvedObject: reference,
    related: optional(reference),
    reason: text,
    message: text,
    source: optional(z.object({ component: text, host: text })),
    reportingComponent: text,
    lastTimestamp: optional(time),
    eventTime: optional(time),
  })
  .transform((event) => ({
    subject: event.involvedObject,
    related: event.related,
    reason: event.reason,
    message: event.message ?? '',
    component: event.source?.component ?? event.reportingComponent,
    host: event.source?.host,
    atMs: event.lastTimestamp ?? event.eventTime,
  }));

export type KubernetesEvent = z.output<typeof eventObject>;

export const eventKind: ObjectKind<typeof eventObject> = {
  kind: 'Event',
  command: 'kubectl get events -A -o json',
  path: '/api/v1/events',
  schema: eventObject,
};
