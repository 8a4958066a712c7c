/** The answer about a pod or workload: choose the source, read what it knows, and print that. */

import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { podOrWorkloadMatcher, readWorkloadName } from '../../../rank/cluster/names/workload-name.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { findPodInObjects } from '../../../sources/incidents/ended-pod.ts';
import { knownPresent } from '../../../sources/known-present.ts';
import {
  type LiveSource,
  type Loaded,
  type SourceWithoutHistory,
  sourceAfter,
} from '../../../sources/source.ts';
import { podLeadOf } from '../../answers/pods/pod-lead.ts';
import type { CommandContext } from '../options/command-context.ts';
import { chooseSource, noSummary } from '../reading/choose-source.ts';
import { answerFromEither, prefersPrometheus } from '../reading/first-answer.ts';
import { historyContext, type LoadedSource, load } from '../reading/load-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { type Answer, dataFormats, print } from '../terminal/output.ts';
import { endingFormats } from '../views/endings.ts';
import { explanationText } from '../views/pod.ts';
import { runningText } from '../views/workload-screen.ts';
import { explainIdleWorkload } from './explain-idle.ts';
import { includesAdvice } from './find-subject.ts';
import { needsWeek } from './named-pods.ts';
import { hasPrometheus } from './named-week.ts';
import type { KnownPod, PodOptions, PodQuestion } from './pod-question.ts';
import { readKnownPod } from './read-pod.ts';

/**
 * Prints when and why a pod is evicted, or why it ended.
 * @param reading what `evictrank NAME` has already read. If it is given, the answer also has the workload's evictions.
 */
export async function explainPod(
  name: string,
  given: PodOptions,
  context: CommandContext,
  reading?: LoadedSource,
): Promise<void> {
  const known = await findPod(questionOf(name, given, reading !== undefined), reading, context);
  const other =
    known.state === 'running' && known.workload && otherSizeNamed(name, known.workload, known.facts.snapshot);
  if (other && reading && includesAdvice(given)) {
    const idle = { name, namespace: other.namespace, kubernetes: reading.loaded.kubernetes };
    if (await explainIdleWorkload(idle, reading.source, context)) return;
  }
  print(context.terminal, given.output, formatsOf(known), given);
}

/** The family that has this name, if the run that was found by it belongs to another size of that family. */
function otherSizeNamed(
  name: string,
  { family }: WorkloadSummary,
  { workloads }: Snapshot,
): WorkloadKey | undefined {
  const wanted = readWorkloadName(name).name;
  if (family === undefined || family.name === wanted) return undefined;
  return workloads.find((one) => one.replicas === 0 && one.family?.name === wanted)?.workload;
}

function questionOf(name: string, given: PodOptions, isNameAlone: boolean): PodQuestion {
  const named = given.namespace === undefined ? name : `${given.namespace}/${name}`;
  const { namespace, kind } = readWorkloadName(named);
  // The pods of a workload can be on any node of its namespace.
  const scope = { pod: kind === undefined ? named : namespace && `${namespace}/` };
  return { named, given, scope, isNameAlone };
}

function findPod(
  question: PodQuestion,
  reading: LoadedSource | undefined,
  context: CommandContext,
): Promise<KnownPod> {
  const { given } = question;
  const source = reading?.source ?? chooseSource(given, context, { needsUsage: false });
  if (source.kind === 'files' && source.files.summaries.length === 0)
    return findEndInFiles(question, source, context);
  if (source.kind === 'live' && prefersPrometheus(given))
    return findInRunningCluster(question, source, reading?.loaded, context);
  return readKnownPod(question, source, reading?.loaded, context);
}

/** Files without usage can only explain a pod that has ended. @throws UsageError, NotFoundError */
async function findEndInFiles(
  { named }: PodQuestion,
  source: SourceWithoutHistory,
  context: CommandContext,
): Promise<KnownPod> {
  const { isActive, end, limit } = await findPodInObjects(named, source, historyContext(context));
  if (isActive) throw new UsageError(`pod ${named} has not ended, and ${noSummary}`);
  if (end === undefined) throw new NotFoundError(`pod ${named} not found on any node`, { remedy: limit });
  return { state: 'ended', end };
}

/**
 * Reads the current state from the kubelets, and the history from the cluster's Prometheus. If Prometheus fails, the answer comes
 * from the kubelets alone.
 */
async function findInRunningCluster(
  question: PodQuestion,
  source: LiveSource,
  loaded: Loaded | undefined,
  context: CommandContext,
): Promise<KnownPod> {
  const { named, scope } = question;
  const present =
    loaded ?? (await load(source, context, { scope, isAbout: () => false, prefersPrometheus: true }));
  const { added, snapshot, kubernetes } = present;
  // Prometheus has added nothing if it is not wanted, or if it has answered alone because the user may not read the kubelets.
  if (added === undefined) return readKnownPod(question, sourceAfter(source, present), present, context);
  const wantsWeek = needsWeek(named, snapshot) && hasPrometheus(present);
  const prometheus =
    wantsWeek && added.prometheus
      ? { ...added.prometheus, present: knownPresent(snapshot, kubernetes, podOrWorkloadMatcher(named)) }
      : undefined;
  return answerFromEither({ source, prometheus }, context, (one) =>
    readKnownPod(
      { ...question, present, lacksWeek: wantsWeek && one.kind === 'live' },
      one,
      present,
      context,
    ),
  );
}

function formatsOf(known: KnownPod): Answer {
  if (known.state === 'ended') return endingFormats(known.end);
  const { facts, workload: summary } = known;
  return withClusterHead(facts.found.ranked.pod.cluster, {
    table: (layout) =>
      summary ? runningText({ ...facts, summary }, layout) : explanationText(facts, layout),
    ...dataFormats({ ...facts.explained, verdict: podLeadOf(facts) }),
  });
}
