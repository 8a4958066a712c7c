import { sentences } from '../../base/foundation/words.ts';
import type { EndingCause } from '../../base/kubelet/ending-cause.ts';
import { killCause } from '../../base/kubelet/kill-cause.ts';
import type { EndingAdvice } from '../advice/remedies/ending-advice.ts';
import { type KillSizing, killFix } from '../advice/remedies/kill-fix.ts';
import { howToTell, killSentence } from '../advice/words/kill-wording.ts';
import type { PodEnd } from './pod-end.ts';

interface CauseWords {
  /** Completes "The pod was … node-1". */
  readonly verb: string;
  readonly summary: string;
  readonly remedy?: string;
}

const words: Readonly<Record<EndingCause, CauseWords>> = {
  evicted: { verb: 'evicted from', summary: 'Its kubelet evicted it.' },
  oom_killed: {
    verb: 'OOM-killed on',
    summary: 'This was not an eviction: the kernel killed a process.',
  },
  preempted: {
    verb: 'preempted on',
    summary:
      'This was not an eviction: a pod with a higher priority needed its place. Requests decide that, not usage.',
    remedy: 'Give it a higher priority, or add nodes.',
  },
  drained: {
    verb: 'drained from',
    summary:
      'This was not an eviction by the kubelet: kubectl drain, autoscalers and deschedulers remove pods through the Eviction API.',
    remedy: 'Limit how many replicas are removed at once with a PodDisruptionBudget.',
  },
  tainted: {
    verb: 'deleted from',
    summary:
      'This was not an eviction by the kubelet: the node had a NoExecute taint, for example because it was not ready.',
  },
  node_lost: {
    verb: 'lost with',
    summary: 'This was not an eviction: the node was deleted or stopped responding.',
  },
  shutdown: {
    verb: 'stopped by the shutdown of',
    summary: 'This was not an eviction: the kubelet stops its pods before the node shuts down.',
  },
  rejected: { verb: 'rejected by', summary: 'This was not an eviction: the kubelet did not admit the pod.' },
  kubelet: {
    verb: 'terminated by the kubelet of',
    summary:
      'The reason is unknown: an eviction, a shutdown of the node, or the admission of a critical pod.',
  },
};

export function endingTitle({ namespace, name, node = 'its node', cause, evidence }: PodEnd): string {
  return `${namespace}/${name} was ${evidence === 'probable' ? 'probably ' : ''}${words[cause].verb} ${node}.`;
}

export function explainEnding(end: PodEnd, sizing?: KillSizing): EndingAdvice {
  const { cause, evidence, container, report, kill = {} } = end;
  const { preemptor, message } = report ?? {};
  const { summary, remedy } = words[cause];
  if (cause === 'oom_killed') {
    const fix = killFix(end, sizing);
    return {
      summary,
      reasons: sentences(
        container !== undefined && `Container ${container} was OOM-killed.`,
        killSentence(kill),
        killCause(kill) === 'unknown' && fix !== howToTell && howToTell,
      ),
      remedies: [fix],
      caveats: [],
    };
  }
  if (cause === 'drained' && evidence === 'probable') {
    return {
      summary: 'It was deleted while its node was cordoned, and nothing shows an eviction by the kubelet.',
      reasons: [],
      remedies: sentences(remedy ?? false),
      caveats: ['A rollout or a manual deletion at that time would look the same.'],
    };
  }
  return {
    summary,
    reasons: sentences(
      preemptor !== undefined && `The scheduler made room for ${preemptor}.`,
      preemptor === undefined && Boolean(message) && `Kubernetes reports: ${message}`,
    ),
    remedies: sentences(remedy ?? false),
    caveats: [],
  };
}
