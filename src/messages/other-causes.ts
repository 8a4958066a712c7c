/** Recognizes what is often mistaken for an eviction by the kubelet. */
import type { EndingAdvice } from '../advice/ending-advice.ts';
import { squeezedPattern } from './plain-text.ts';

export const otherCauses = [
  'oom_killed',
  'killed',
  'preempted',
  'drained',
  'drain_blocked',
  'tainted',
  'node_lost',
  'shutdown',
  'rejected',
  'unscheduled',
  'not_evictable',
  'unknown',
] as const;

export interface OtherCause extends EndingAdvice {
  readonly kind: 'other_cause';
  readonly cause: (typeof otherCauses)[number];
}

interface Sign {
  readonly cause: OtherCause['cause'];
  readonly pattern: RegExp;
  readonly summary: string;
  readonly remedy: string;
}

const noEviction = 'This was not an eviction by the kubelet';
const budget = 'Limit how many replicas are removed at once with a PodDisruptionBudget.';

/** For each cause, the first sign that matches counts. */
const signs = compiled([
  {
    cause: 'oom_killed',
    pattern: /System OOM|Out of memory: Kill|global_oom/,
    summary: `${noEviction}, but an OOM kill: the node ran out of memory, and the kernel killed a process.`,
    remedy: "Set memory limits, and raise the kubelet's reserved memory or eviction threshold.",
  },
  {
    cause: 'oom_killed',
    pattern: /OOMKill(?:ed(?!"?[:=]false)|ing)|cgroup out of memory|invoked oom-killer|oom-kill:/i,
    summary: `${noEviction}, but an OOM kill: a container reached its memory limit, or the node ran out of memory.`,
    remedy: 'If the container reached its memory limit, raise the limit or make it use less.',
  },
  {
    cause: 'preempted',
    pattern: /Preempted in order to admit|preempted by Kubelet/,
    summary: 'Preempted: the kubelet needed room for a critical pod. Requests decide that, not usage.',
    remedy: 'Leave room on the node for the requests of static and critical pods.',
  },
  {
    cause: 'preempted',
    pattern: /Preempted by|PreemptionBy(?:Kube)?Scheduler|preempting to accommodate/,
    summary: `${noEviction}: the scheduler preempted the pod for one with a higher priority. Requests decide that, not usage.`,
    remedy: 'Give it a higher priority, or add nodes.',
  },
  {
    cause: 'not_evictable',
    pattern: /unable to evict any pods|no pods are active to evict/,
    summary: 'The node was under pressure, but the kubelet found no pod that it could evict.',
    remedy:
      'Check what static pods, critical pods and processes outside of pods use: the kubelet evicts none of them.',
  },
  {
    cause: 'drain_blocked',
    pattern: /Cannot evict pod as it would violate/,
    summary: 'A drain tried to remove a pod, but its PodDisruptionBudget did not allow that.',
    remedy: 'Check kubectl get pdb, then add ready replicas or relax the budget.',
  },
  {
    cause: 'drained',
    pattern: /Evicted pod: (?:Underutilized|Empty|Drifted|Expired|Forceful)|Disrupting Node(?:Claim)?:/,
    summary: `${noEviction}: Karpenter drained the node to remove or replace it.`,
    remedy: `${budget} To prevent consolidation, annotate the pod with karpenter.sh/do-not-disrupt: "true".`,
  },
  {
    cause: 'drained',
    pattern: /deleting pod for node scale down/,
    summary: `${noEviction}: the cluster autoscaler drained the node to remove it.`,
    remedy: budget,
  },
  {
    cause: 'drained',
    pattern: /evicted by VPA/i,
    summary: `${noEviction}: the Vertical Pod Autoscaler (VPA) removed the pod to change its requests.`,
    remedy: 'Check the updateMode of its VerticalPodAutoscaler.',
  },
  {
    cause: 'drained',
    pattern:
      /EvictionByEvictionAPI|Eviction API: evicting|(?<!when)evicting pod (?:"|[a-z\d-]{1,63}\/)|pod\/[a-z\d.-]{1,253} evicted(?:$|pod\/|node\/)|node\/[a-z\d.-]{1,253} drained|Evicted pod(?![/a-z])|karpenter Evicted pod|by sigs\.k8s\.io\/descheduler/,
    summary: `${noEviction}: kubectl drain, Karpenter, autoscalers and deschedulers remove pods through the Eviction API.`,
    remedy: budget,
  },
  {
    cause: 'tainted',
    pattern: /DeletionByTaintManager|Marking for deletion Pod|deleting due to NoExecute taint/,
    summary: `${noEviction}: the node had a NoExecute taint, for example because it was not ready.`,
    remedy: 'Check the taints and conditions of the node with kubectl describe node.',
  },
  {
    cause: 'node_lost',
    pattern: /DeletionByPodGC|NodeLost|PodGC: node|which was running pod [a-z\d.-]{1,253} is unresponsive/,
    summary: `${noEviction}: the node was deleted or stopped responding.`,
    remedy: 'Check the events of the node, and spread replicas over several nodes.',
  },
  {
    cause: 'shutdown',
    pattern: /imminent node shutdown|Node is shutting, evicting pods/,
    summary: 'The kubelet stopped the pod because of a node shutdown, not because of its usage.',
    remedy:
      'Check why the node shut down, for example as a spot instance, and spread replicas over several nodes.',
  },
  {
    cause: 'rejected',
    pattern: /Node didn.{1,2}t have enough resource|OutOf(?:memory|cpu|pods|ephemeral)/,
    summary: 'Never started: the kubelet rejected the pod because its requests did not fit on the node.',
    remedy: 'Lower its requests or add nodes. If it sets nodeName, let the scheduler place it instead.',
  },
  {
    cause: 'rejected',
    pattern: /Pod was rejected(?!: The node)|UnexpectedAdmissionError|Predicate [A-Za-z]{1,40} failed/,
    summary: 'Never started: the kubelet rejected the pod at admission.',
    remedy:
      'Compare what the pod needs with the labels, devices and state of the node: kubectl describe node.',
  },
]);

/** These also accompany other causes, so they count only if nothing else is found. */
const weakSigns = compiled([
  {
    cause: 'unknown',
    pattern: /[Rr]eason"?: "?Evicted|\d\/\d{1,3} Evicted|Warning Evicted/,
    summary: 'The status is Evicted, but the message that says why is missing or unreadable.',
    remedy: 'Pass the output of kubectl describe pod NAME.',
  },
  {
    cause: 'killed',
    pattern: /exit code"?:? 137/i,
    summary:
      'Exit code 137 means that the container was killed. An OOM kill, a failed liveness probe and an eviction can all cause it.',
    remedy: 'Pass the whole output of kubectl describe pod NAME.',
  },
  {
    cause: 'unscheduled',
    pattern: /FailedScheduling|0\/\d{1,6} nodes are available/,
    summary: `${noEviction}: the scheduler found no node for the pod.`,
    remedy: 'Compare its requests and tolerations with the nodes, or add nodes.',
  },
]);

function compiled(all: readonly Sign[]): readonly Sign[] {
  return all.map((sign) => ({ ...sign, pattern: squeezedPattern(sign.pattern) }));
}

function matching(all: readonly Sign[], text: string): OtherCause[] {
  return all
    .filter(({ pattern }) => pattern.test(text))
    .filter(({ cause }, i, found) => found.findIndex((one) => one.cause === cause) === i)
    .map(({ cause, summary, remedy }) => ({
      kind: 'other_cause',
      cause,
      summary,
      reasons: [],
      remedies: [remedy],
      caveats: [],
    }));
}

/** @param text plain and squeezed. */
export function explainOtherCauses(text: string): OtherCause[] {
  return matching(signs, text);
}

/** What a text without a known cause still shows. @param text plain and squeezed. */
export function explainWeakSigns(text: string): OtherCause | undefined {
  return matching(weakSigns, text)[0];
}
