import { closestPodOf, namesWorkload } from '../advice/named-workload.ts';
import { tieredReservationEffect } from '../advice/side-effects.ts';
import { explainedPod } from '../answers/pod-explanation.ts';
import { readWorkloadName } from '../cluster/workload-name.ts';
import { NotFoundError, UsageError } from '../foundation/errors.ts';
import { oomKilledReason } from '../kubelet/ending-cause.ts';
import { rulesOfKubelet } from '../kubelet/kubelet-version.ts';
import type { FoundPod } from '../ranking/snapshot.ts';
import { findEndedPod, findPodInObjects } from '../sources/history/ended-pod.ts';
import { readObjectBounds } from '../sources/namespace-bounds.ts';
import { askForPodDetail, detailFromObjects, type PodDetailOutcome } from '../sources/pod-detail.ts';
import { replicaNeeds } from '../sources/replicas.ts';
import type { Loaded, Source } from '../sources/source.ts';
import { type CommandContext, choosePod } from './command-context.ts';
import { historyContext, load, readKubeletConfig, sourceContext } from './load-source.ts';
import { describeKills } from './pod-kills.ts';
import { withBackend } from './prometheus-source.ts';
import { chooseSource, noSummary, type SourceOptions } from './source-options.ts';
import { withClusterHead } from './terminal/cluster-head.ts';
import { dataFormats, type OutputOptions, print } from './terminal/output.ts';
import { endingFormats } from './views/endings.ts';
import { explanationText } from './views/pod.ts';

export interface PodOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly kubeletConfig?: string;
  readonly verbose?: true;
}

/** Prints when and why a pod is evicted, or why it ended. */
export async function explainPod(name: string, given: PodOptions, context: CommandContext): Promise<void> {
  const named = given.namespace === undefined ? name : `${given.namespace}/${name}`;
  const source = chooseSource(given, context, { needsUsage: false });
  if (source.kind === 'files' && source.files.summaries.length === 0) {
    const { isActive, end, limit } = await findPodInObjects(named, source, historyContext(context));
    if (isActive) throw new UsageError(`pod ${named} has not ended, and ${noSummary}`);
    if (end === undefined) throw new NotFoundError(`pod ${named} not found on any node`, { remedy: limit });
    print(context.terminal, given.output, endingFormats(end));
    return;
  }
  const { namespace, kind } = readWorkloadName(named);
  // The pods of a workload can be on any node of its namespace.
  const scope = { pod: kind === undefined ? named : namespace && `${namespace}/` };
  const ownNode = await load(source, context, { needsWindow: true, scope });
  const wanted = namesWorkload(ownNode.snapshot, named)
    ? closestPodOf(ownNode.snapshot, named, context.note)
    : named;
  const ending = await findEndedPod(wanted, source, ownNode, historyContext(context));
  if (ending !== undefined) {
    print(context.terminal, given.output, endingFormats(ending));
    return;
  }
  const { ranked } = choosePod(ownNode.snapshot, wanted);
  const needs = replicaNeeds(ranked, ownNode.fallback ?? source);
  const loaded = needs === undefined ? ownNode : await load(source, context, needs);
  const found = choosePod(loaded.snapshot, wanted);
  const rules = rulesOfKubelet(found.node.node.kubeletVersion);
  const settings =
    given.kubeletConfig === undefined
      ? undefined
      : await readKubeletConfig(given.kubeletConfig, rules, context);
  const explained = explainedPod(loaded.snapshot, found, {
    detail: await detailOf(found, { source: loaded.fallback ?? source, loaded, context }),
    memoryQos: settings && {
      throttlingFactor: settings.memoryThrottlingFactor,
      reservationPolicy: settings.memoryReservationPolicy,
    },
  });
  if (settings?.memoryReservationPolicy === 'TieredReservation' && found.ranked.pod.qosClass === 'Guaranteed')
    context.note(tieredReservationEffect);
  const killed = (explained.explanation.resources?.containers ?? [])
    .filter(({ lastTerminatedReason }) => lastTerminatedReason === oomKilledReason)
    .map(({ name }) => name);
  const kills = await describeKills(found.ranked.pod, killed, {
    source: loaded.fallback ?? source,
    loaded,
    context,
  });
  print(
    context.terminal,
    given.output,
    withClusterHead(found.node.node.cluster, {
      table: (layout) =>
        explanationText(
          explained,
          { ...layout, isWide: given.verbose === true },
          { target: loaded.snapshot, isPast: loaded.snapshot.isPast, kills },
        ),
      ...dataFormats(explained),
    }),
  );
}

/** The spec comes from Kubernetes or Prometheus; a snapshot doesn't have it. */
export async function detailOf(
  { ranked }: FoundPod,
  { source, loaded, context }: { source: Source; loaded: Loaded; context: CommandContext },
): Promise<PodDetailOutcome> {
  if (source.kind === 'prometheus') {
    return withBackend(source, context, (backend) =>
      askForPodDetail(ranked.pod, {
        ...backend,
        clock: context.clock,
        windowMs: loaded.snapshot.windowSeconds * 1000,
      }),
    );
  }
  const detail = detailFromObjects(ranked.pod, loaded);
  if ('unavailable' in detail || ranked.now.group !== 'exceeds_request') return detail;
  const boundsOf = await readObjectBounds(
    [ranked.pod.namespace],
    { ...loaded, source },
    sourceContext(context),
  );
  return { ...detail, bounds: boundsOf(ranked.pod) };
}
