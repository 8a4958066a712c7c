import { closestPodOf, namesWorkload } from '../advice/named-workload.ts';
import { explainedPod } from '../answers/pod-explanation.ts';
import { readWorkloadName } from '../cluster/workload-name.ts';
import { rulesOfKubelet } from '../kubelet/kubelet-version.ts';
import type { FoundPod } from '../ranking/snapshot.ts';
import { askForPodDetail, detailFromObjects, type PodDetailOutcome } from '../sources/pod-detail.ts';
import { replicaNeeds } from '../sources/replicas.ts';
import type { Loaded, Source } from '../sources/source.ts';
import { type CommandContext, choosePod } from './command-context.ts';
import { findEndedPod, requireEndedPod } from './endings.ts';
import { load, readKubeletConfig } from './load-source.ts';
import { withBackend } from './prometheus-source.ts';
import { chooseSource, type SourceOptions } from './source-options.ts';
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
    print(context.terminal, given.output, endingFormats(await requireEndedPod(named, source, context)));
    return;
  }
  const { namespace, kind } = readWorkloadName(named);
  // The pods of a workload can be on any node of its namespace.
  const scope = { pod: kind === undefined ? named : namespace && `${namespace}/` };
  const ownNode = await load(source, context, { needsWindow: true, scope });
  const wanted = namesWorkload(ownNode.snapshot, named)
    ? closestPodOf(ownNode.snapshot, named, context.note)
    : named;
  const ending = await findEndedPod(wanted, { source, loaded: ownNode, context });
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
  print(
    context.terminal,
    given.output,
    withClusterHead(found.node.node.cluster, {
      table: (layout) =>
        explanationText(explained, { ...layout, isWide: given.verbose === true }, loaded.snapshot.isPast),
      ...dataFormats(explained),
    }),
  );
}

/** The spec comes from Kubernetes or Prometheus; a snapshot doesn't have it. */
async function detailOf(
  { ranked }: FoundPod,
  { source, loaded, context }: { source: Source; loaded: Loaded; context: CommandContext },
): Promise<PodDetailOutcome> {
  if (source.kind === 'prometheus') {
    return withBackend(source, context, (backend) =>
      askForPodDetail(ranked.pod, { ...backend, clock: context.clock }),
    );
  }
  return detailFromObjects(ranked.pod, loaded);
}
