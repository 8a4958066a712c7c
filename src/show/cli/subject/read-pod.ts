/** Reads all that one source knows about a pod or workload. Nothing is printed here. */

import { oomKilledReason } from '../../../base/kubelet/ending-cause.ts';
import { rulesOfKubelet } from '../../../base/kubelet/kubelet-version.ts';
import { closestPodOf, namesWorkload } from '../../../explain/advice/names/named-workload.ts';
import {
  type KnownWorkload,
  summaryOfPod,
  workloadOfPod,
} from '../../../explain/advice/remedies/covering-request.ts';
import { tieredReservationEffect } from '../../../explain/advice/remedies/side-effects.ts';
import type { Danger } from '../../../explain/dangers/danger.ts';
import { recentMs } from '../../../explain/dangers/danger.ts';
import { podVerdict } from '../../../explain/dangers/pod-verdict.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { podOrWorkloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { silentServiceOf } from '../../../sources/discovery/discover.ts';
import { timeOver } from '../../../sources/extras/time-over.ts';
import { findEndedPod } from '../../../sources/incidents/ended-pod.ts';
import { replicaNeeds } from '../../../sources/pods/replicas.ts';
import { adviceExtras } from '../../../sources/refresher/extra-list.ts';
import { withoutOutdatedAdvice } from '../../../sources/review/workload-templates.ts';
import type { Loaded, Needs, Source } from '../../../sources/source.ts';
import { type ExplainedPod, explainedPod, wasLastKilled } from '../../answers/pods/pod-explanation.ts';
import { type CommandContext, choosePod } from '../options/command-context.ts';
import {
  historyContext,
  type LoadedSource,
  load,
  readKubeletConfig,
  sourceContext,
} from '../reading/load-source.ts';
import { whileConnected } from '../reading/prometheus-source.ts';
import type { PodFacts } from '../views/pod-facts.ts';
import { findPendingPods } from './explain-pending.ts';
import { hasPrometheus, namedDangers, requireWeek, withPresentFacts } from './named-week.ts';
import { detailOf } from './pod-containers.ts';
import {
  type EvictionLister,
  evictionLister,
  readEvictions,
  readLastKills,
  readWorkloadKill,
} from './pod-ends.ts';
import type { KnownPod, PodOptions, PodQuestion } from './pod-question.ts';

/**
 * @param earlier what was read to find the name.
 * @throws CommandError if no record has the name, MissingWeekError
 */
export function readKnownPod(
  question: PodQuestion,
  chosen: Source,
  earlier: Loaded | undefined,
  context: CommandContext,
): Promise<KnownPod> {
  const { named, present } = question;
  return whileConnected(chosen, context, async (source): Promise<KnownPod> => {
    const listEvictions = startEvictions(question, source, earlier, context);
    // Other sources are not read again, because only Prometheus has more data, and standard input can be read only once.
    const reused = source.kind === 'prometheus' ? undefined : earlier;
    const loaded = reused ?? (await load(source, context, needsOf(question)));
    // If the kubelets have answered, a missing week makes the caller fall back to them.
    if (present !== undefined) requireWeek(loaded.snapshot);
    const podName = namesWorkload(loaded.snapshot, named) ? closestPodOf(loaded.snapshot, named) : named;
    const end = await findEndedPod(podName, source, loaded, historyContext(context));
    if (end !== undefined) return { state: 'ended', end };

    // A name alone was looked up in its whole namespace, and reading the kubelets again would lose what Prometheus has added.
    const isFinal = reused !== undefined && (question.isNameAlone || hasPrometheus(reused));
    const whole = isFinal ? reused : await withReplicas(podName, { source, loaded }, context);
    const summary = summaryOfPod(choosePod(whole.snapshot, podName).ranked, whole.snapshot);
    const checked = await withoutOutdatedAdvice(summary, { source, loaded: whole }, sourceContext(context));
    const running = withKubeletFacts(podName, { source, loaded: checked }, question);
    const facts = await readFacts({ ...running, listEvictions }, question, context);
    return { state: 'running', facts, workload: answeringWorkload(facts, running, question) };
  });
}

const showsEvictions = ({ isNameAlone, given }: PodQuestion): boolean =>
  isNameAlone && given.output === 'table';

/** The search for evictions needs only the names of the pods, so it runs while their week is read. */
function startEvictions(
  question: PodQuestion,
  source: Source,
  earlier: Loaded | undefined,
  context: CommandContext,
): EvictionLister | undefined {
  if (source.kind !== 'prometheus' || !showsEvictions(question)) return undefined;
  const list = evictionLister(source, context);
  const isNamed = podOrWorkloadMatcher(question.named);
  const found = earlier?.snapshot.nodes.flatMap(({ pods }) => pods).find(({ pod }) => isNamed(pod));
  // `readEvictions` reports a failure, if the answer gets that far.
  if (found !== undefined) list(found.pod).catch(() => undefined);
  return list;
}

function needsOf({ named, given, scope }: PodQuestion): Needs {
  // The advice must agree with the plan of request changes, so that is read too. A past moment gets no advice.
  const extras = given.at === undefined ? adviceExtras : [timeOver];
  const isAbout = podOrWorkloadMatcher(named);
  // Only the details below the screen have the rank at the peaks, which needs those of the neighbors.
  const isScreenOnly = given.output === 'table' && !given.verbose;
  const subject = isScreenOnly ? { workloadsOf: isAbout } : isAbout;
  return { needsWindow: true, isAbout, subject, scope, extras };
}

/** Reads the pod's replicas too, if only its own node was read and it needs a higher request. */
async function withReplicas(
  podName: string,
  { source, loaded }: LoadedSource,
  context: CommandContext,
): Promise<Loaded> {
  const needs = replicaNeeds(choosePod(loaded.snapshot, podName).ranked, loaded.fallback ?? source);
  return needs === undefined ? loaded : load(source, context, needs);
}

/** A running pod, with the cluster around it and the source for further questions. */
interface RunningPod extends LoadedSource {
  readonly found: FoundPod;
  /** True if a workload was named, and this pod stands for it. */
  readonly isOfWorkload: boolean;
  /** The dangers that `evictrank` alone would list for the name; undefined if the kubelets were not asked. */
  readonly listed: readonly Danger[] | undefined;
  /** True if the kubelets show a new kill, a jump in usage or a danger, which the advice from the week doesn't cover. */
  readonly isOvertaken: boolean;
}

/** The kubelets know of dangers and kills that Prometheus has not scraped yet. They revise the advice of its week. */
function withKubeletFacts(
  podName: string,
  { source, loaded }: LoadedSource,
  { named, present }: PodQuestion,
): RunningPod {
  const isOfWorkload = podName !== named;
  const { pod } = choosePod(loaded.snapshot, podName).ranked;
  const dangers = present && namedDangers(pod, isOfWorkload, present);
  const week =
    dangers && source.kind === 'prometheus' ? withPresentFacts(loaded, pod, dangers, present) : undefined;
  const revised: Loaded = week
    ? { ...loaded, snapshot: week.snapshot, kubernetes: present?.kubernetes, kills: present?.kills ?? [] }
    : loaded;
  return {
    source: loaded.fallback ?? source,
    loaded: revised,
    found: choosePod(revised.snapshot, podName),
    isOfWorkload,
    listed: dangers?.all,
    isOvertaken: week?.isOvertaken ?? false,
  };
}

/** Adds the pod's containers and kills, and its workload's evictions. */
async function readFacts(
  running: RunningPod & { readonly listEvictions: EvictionLister | undefined },
  question: PodQuestion,
  context: CommandContext,
): Promise<PodFacts> {
  const { found, loaded, listed } = running;
  const { snapshot, history } = loaded;
  const { pod } = found.ranked;
  const { given, present, lacksWeek = false } = question;
  const workload = workloadOfPod(found.ranked, snapshot);
  const { summary } = workload;
  const owner = { name: ownerNameOf(pod.workload.name), namespace: pod.namespace, isOwner: true };
  const [{ explained, kills }, evictions, waiting] = await whileConnected(running.source, context, (source) =>
    Promise.all([
      readContainers({ ...running, source }, workload, given, context),
      showsEvictions(question)
        ? readEvictions(pod, { source, loaded }, running.listEvictions, context)
        : undefined,
      showsEvictions(question) && running.isOfWorkload && source.kind === 'prometheus'
        ? findPendingPods(owner, { source, loaded }, context)
        : undefined,
    ]),
  );
  const recentEnds =
    present?.recentEnds ?? history?.killsSince?.(snapshot.evaluatedAtMs - recentMs) ?? loaded.kills;
  const verdict = podVerdict(
    found,
    summary,
    { ...snapshot, recentEnds },
    running.isOfWorkload || wasLastKilled(explained),
  );
  const hours = summary?.leak
    ? history?.hoursOfPod(pod)
    : summary && history?.ofWorkload(summary.workload, [pod]).measuredHours;
  const gaps = { lacksWeek, isServiceSilent: silentServiceOf(present?.added?.failure) !== undefined };
  return { explained, found, workload, snapshot, verdict, hours, kills, listed, evictions, waiting, ...gaps };
}

/** Explains the pod with its containers, and finds their last kills. If they have none, a table shows that of a replica. */
async function readContainers(
  running: RunningPod,
  { summary }: KnownWorkload,
  given: PodOptions,
  context: CommandContext,
): Promise<Pick<PodFacts, 'explained' | 'kills'>> {
  const { pod } = running.found.ranked;
  const explained = await explainWithContainers(running, given, context);
  const killed = (explained.explanation.resources?.containers ?? [])
    .filter(({ lastTerminatedReason }) => lastTerminatedReason === oomKilledReason)
    .map(({ name }) => name);
  const showsReplica = killed.length === 0 && !!summary?.killedContainers?.length && given.output === 'table';
  const kills = await (showsReplica
    ? readWorkloadKill(pod, running, context)
    : readLastKills(pod, killed, running, context));
  return { explained, kills };
}

async function explainWithContainers(
  { found, source, loaded }: RunningPod,
  { kubeletConfig }: PodOptions,
  context: CommandContext,
): Promise<ExplainedPod> {
  const rules = rulesOfKubelet(found.node.node.kubeletVersion);
  const settings =
    kubeletConfig === undefined ? undefined : await readKubeletConfig(kubeletConfig, rules, context);
  const detail = await detailOf(found, { source, loaded, context });
  if (settings?.memoryReservationPolicy === 'TieredReservation' && found.ranked.pod.qosClass === 'Guaranteed')
    context.note(tieredReservationEffect);
  const memoryQos = settings && {
    throttlingFactor: settings.memoryThrottlingFactor,
    reservationPolicy: settings.memoryReservationPolicy,
  };
  return explainedPod(loaded.snapshot, found, { detail, memoryQos });
}

/** A workload has an answer of its own if its week and its plan are known, and still fit the present. */
function answeringWorkload(
  { workload: { summary }, snapshot }: PodFacts,
  { isOfWorkload, isOvertaken }: RunningPod,
  { isNameAlone }: PodQuestion,
): KnownWorkload['summary'] {
  const isAsked = isNameAlone && isOfWorkload;
  return isAsked && !isOvertaken && snapshot.plan && summary?.hourly ? summary : undefined;
}
