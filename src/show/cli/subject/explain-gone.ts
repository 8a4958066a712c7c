import { NotFoundError } from '../../../base/foundation/errors.ts';
import { asPodName, podOrWorkloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import { recordsOfName } from '../../../sources/incidents/stored-name.ts';
import { knownPresent } from '../../../sources/known-present.ts';
import type { Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { answerFromEither } from '../reading/first-answer.ts';
import { type LoadedSource, sourceContext } from '../reading/load-source.ts';
import { explainEnd, listEndsOfNode } from './explain-end.ts';
import { explainIdleWorkload } from './explain-idle.ts';
import { explainPending } from './explain-pending.ts';
import { type GoneSubject, includesAdvice } from './find-subject.ts';

/** @throws UsageError if no record has the name. */
export async function explainGone(subject: GoneSubject, context: CommandContext): Promise<void> {
  const { source, loaded } = subject.reading;
  if (!subject.triesPrometheus || source.kind !== 'live')
    return explainFrom(subject, subject.reading, context);
  const prometheus = loaded.added?.prometheus && {
    ...loaded.added.prometheus,
    // Only some kubelets were asked for their thresholds. The pod may have ended on another node, so all are asked again.
    kubelets: undefined,
    // The last scrape may still show a pod that has just ended.
    present: knownPresent(loaded.snapshot, loaded.kubernetes, podOrWorkloadMatcher(subject.name)),
  };
  await answerFromEither({ source, prometheus }, context, (one) =>
    explainFrom(subject, { source: one, loaded }, context),
  );
}

/**
 * Prints a workload's week and its last eviction or kill, as far as they are known. Otherwise the name may be a Pending pod, or a
 * deleted node. Each `explain…` function prints its answer, and returns whether it had one.
 */
async function explainFrom(
  subject: GoneSubject,
  reading: LoadedSource,
  context: CommandContext,
): Promise<void> {
  const { name, given, unknown, isMisspelled } = subject;
  const { source } = reading;
  if (source.kind === 'snapshot') throw unknown;
  const explainIfPending = async (kind: 'pod' | 'workload'): Promise<boolean> =>
    includesAdvice(given) &&
    !isMisspelled &&
    explainPending({ name, namespace: given.namespace, isOwner: kind === 'workload' }, reading, context);

  // With a Prometheus, one query finds a Pending pod. A running cluster first looks at its own pods, and may not need Prometheus.
  if (source.kind === 'prometheus' && (await explainIfPending('pod'))) return;
  const search = { ...given, since: '7d' };
  const pastSource =
    source.kind === 'prometheus' || isMisspelled
      ? await recordsOfName(source, { name, since: search.since }, sourceContext(context))
      : source;
  if (pastSource !== undefined) {
    const hasWeek = await explainIfIdle(subject, pastSource, context);
    // The whole namespace is searched, because a CronJob's manual run can have any name.
    const { namespace } = asPodName(name, given.namespace);
    const only = hasWeek && namespace !== undefined ? { namespace, prefix: '' } : undefined;
    const hasEnd = await explainEnd(name, { ...search, only }, pastSource, context).then(
      () => true,
      falseIfNotFound,
    );
    if (hasWeek || hasEnd) return;
    if (source.kind === 'live' && (await explainIfPending('pod'))) return;
    if (!name.includes('/') && (await listEndsOfNode(name, search, pastSource, context))) return;
  }
  // Any other answer about a workload says more than its Pending pod.
  if (!(await explainIfPending('workload'))) throw unknown;
}

async function explainIfIdle(
  { name, given, reading }: GoneSubject,
  source: Source,
  context: CommandContext,
): Promise<boolean> {
  // The first part of `jobs/report` can be a namespace, although it names a kind.
  const { namespace } = asPodName(name, given.namespace);
  const { kubernetes } = reading.loaded;
  return (
    includesAdvice(given) &&
    namespace !== undefined &&
    explainIdleWorkload({ name, namespace, kubernetes }, source, context)
  );
}

function falseIfNotFound(error: unknown): false {
  if (error instanceof NotFoundError) return false;
  throw error;
}
