import { readClusterFiles } from '../../base/kubernetes/cluster-objects.ts';
import { type EndingScope, readLiveEndings } from '../../base/kubernetes/live-endings.ts';
import type { KubernetesPod } from '../../base/kubernetes/objects.ts';
import type { Kill } from '../../explain/incidents/kills.ts';
import { endsInObjects, killsInObjects } from '../../explain/incidents/object-ends.ts';
import type { PodEnd } from '../../explain/incidents/pod-end.ts';
import { describeFailures, withLiveApi } from '../kubernetes.ts';
import { readingText, type SourceContext, SourceError, type SourceWithoutHistory } from '../source.ts';

export interface HistoryContext extends SourceContext {
  /** Call it if a file that the user named could not be read, although there is still an answer. */
  markFailed(): void;
}

export interface ObjectEnds {
  /** Newest first. */
  readonly ends: readonly PodEnd[];
  /** The last OOM kill of each container, newest first. */
  readonly kills: readonly Kill[];
  /** Pods that are on a node and have not finished. An end may be that of an earlier pod with the same name. */
  readonly active: readonly KubernetesPod[];
  /** Documents that could not be read. */
  readonly failures: readonly string[];
  /** What this source can miss. */
  readonly limit: string;
}

const eventsExpire =
  'deleted pods are only known from events, which expire after an hour by default; for more history, use --prometheus.url';
const eventsMissing = 'deleted pods are missing: add --events (kubectl get events -A -o json)';

/** How pods ended, without Prometheus. @throws SourceError if nothing could be read, KubernetesApiError */
export async function readObjectEnds(
  source: SourceWithoutHistory,
  context: SourceContext,
  scope: EndingScope,
): Promise<ObjectEnds> {
  const objects =
    source.kind === 'live'
      ? await withLiveApi(source.flags, context, (api) => readLiveEndings(api, scope))
      : await context.withProgress((show) =>
          readClusterFiles(source.files, (file) => show(readingText(file))),
        );
  const failures = describeFailures(objects.unusable);
  if (failures.length > 0 && objects.pods.length + objects.events.length === 0)
    throw new SourceError(failures.join('\n'));
  const hasEvents =
    source.kind === 'live' || objects.events.length > 0 || Boolean(source.files.events?.length);
  const isInScope = ({ namespace }: PodEnd): boolean => namespace === (scope.namespace ?? namespace);
  return {
    ends: endsInObjects(objects).filter(isInScope),
    kills: killsInObjects(objects).filter(isInScope),
    active: objects.pods.filter(
      ({ node, phase }) => node !== undefined && phase !== 'Failed' && phase !== 'Succeeded',
    ),
    failures,
    limit: hasEvents ? eventsExpire : eventsMissing,
  };
}
