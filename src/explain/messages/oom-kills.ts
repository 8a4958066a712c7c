/** Reads OOM kills from the kernel's log (mm/oom_kill.c) and from the states of containers. */
// cspell:ignore memcg

import { requestText, sentences } from '../../base/foundation/words.ts';
import { killProof } from '../../base/kubelet/kill-cause.ts';
import { howToTell, nodeKillRemedy } from '../advice/words/kill-wording.ts';
import { type ContainerFacts, noLimit, type PodFacts } from './containers.ts';
import { noEviction, type OtherCause, otherCause } from './other-causes.ts';
import { squeezed, squeezedPattern } from './plain-text.ts';

/** Whose memory ran out. */
type Scope = 'node' | 'all_pods' | 'class' | 'pod' | 'container' | 'other' | 'some_cgroup' | 'unknown';

interface KernelKill {
  readonly scope: Scope;
  readonly task: string | undefined;
  readonly limitBytes: number | undefined;
  /** All processes of the container were killed together (memory.oom.group). */
  readonly isGroup?: boolean;
}

const REPORT = squeezedPattern(
  /memory: usage \d{1,18}kB, limit (?<limit>\d{1,15})kB|(?:oom_memcg=(?<cgroup>[^,]{1,500})|global_oom),(?:task_memcg=[^,]{1,500},task=(?<task>[\w.:/-]{1,32}),)?/g,
);
/** Before Linux 4.19, the limit follows the cgroup. */
const OLD_REPORT = squeezedPattern(
  /(?:Task in (?<own>\/.{0,500}?))? killed as a result of limit of (?=(?<rest>.{1,500}))(?:.{0,700}?memory: usage \d{1,18}kB, limit (?<limit>\d{1,15})kB)?/g,
);
const OLD_CGROUP = /killed as a result of limit of\s(\S{1,500})/g;
const VICTIM = squeezedPattern(
  /(?:Kill(?:ed)? process \d{1,10} \(|victim process: )(?<task>[\w.:/-]{1,32})[),]/g,
);
const CGROUP_FULL = squeezedPattern(/Memory cgroup out of memory: Kill/);
const GROUP_KILL = squeezedPattern(/are going to be killed due to memory\.oom\.group/);
const NODE_WIDE = squeezedPattern(/System OOM|Out of memory: Kill|global_oom/);
const IN_STATUS = /OOMKilled(?!"?[:=]false)/i;
const IN_LOG = squeezedPattern(/OOMKilling|cgroup out of memory|invoked oom-killer|oom-kill:/i);

/** The paths are those of the cgroupfs and systemd drivers (pkg/kubelet/cm). */
function scopeOf(cgroup: string): Scope {
  if (/kubepods(?:\.slice)?\/?$/.test(cgroup)) return 'all_pods';
  if (/kubepods[/-](?:burstable|besteffort)(?:\.slice)?\/?$/.test(cgroup)) return 'class';
  if (!cgroup.includes('kubepods')) return 'other';
  return /[/-]pod[^/:]*\/?$/.test(cgroup) ? 'pod' : 'container';
}

function bytesOf(kibibytes: string | undefined): number | undefined {
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
}

/** @param plain the whole text. */
export function findKernelKills(plain: string): KernelKill[] {
  const text = squeezed(plain);
  const kills = [...oldReports(plain, text), ...reports(text)];
  const isGroup = GROUP_KILL.test(text);
  const add = (scope: Scope): number => kills.push({ scope, task: undefined, limitBytes: undefined });
  if (NODE_WIDE.test(text) && !kills.some(({ scope }) => scope === 'node')) add('node');
  if (kills.length === 0 && CGROUP_FULL.test(text)) add('some_cgroup');
  if (kills.length === 0 && isGroup) add('unknown');
  // The victim and the group kill are on other lines. They can be assigned to a report only if the text has no second report.
  if (new Set(kills.map(({ scope, limitBytes }) => `${scope} ${limitBytes}`)).size > 1) return kills;
  const victims = new Set([...text.matchAll(VICTIM)].map(({ groups }) => groups?.task));
  const [victim] = victims.size === 1 ? victims : [];
  return kills.map((one) => ({ ...one, task: one.task ?? victim, isGroup }));
}

function reports(text: string): KernelKill[] {
  const kills: KernelKill[] = [];
  let limitBytes: number | undefined;
  for (const { groups: { limit, cgroup, task } = {} } of text.matchAll(REPORT)) {
    if (limit === undefined) kills.push({ scope: cgroup ? scopeOf(cgroup) : 'node', task, limitBytes });
    limitBytes = bytesOf(limit);
  }
  return kills;
}

function oldReports(plain: string, text: string): KernelKill[] {
  const untilLineEnd = [...plain.matchAll(OLD_CGROUP)].map(([, cgroup]) => cgroup);
  return [...text.matchAll(OLD_REPORT)].map(({ groups = {} }, i) => {
    const { own, rest = '', limit } = groups;
    const cgroup = own === undefined ? untilLineEnd[i] : ancestorAtStart(own, rest);
    return { scope: cgroup ? scopeOf(cgroup) : 'some_cgroup', task: undefined, limitBytes: bytesOf(limit) };
  });
}

/** A wrapped path has no visible end. But the cgroup that was full is that of the task, or one above it. */
function ancestorAtStart(cgroup: string, text: string): string | undefined {
  const parts = cgroup.split('/');
  return parts.map((_, i) => parts.slice(0, i + 1).join('/')).findLast((path) => text.startsWith(path));
}

const oomKill = `${noEviction}, but an OOM kill`;
const fitRequests = `${nodeKillRemedy} To find the pods over their request, run evictrank node NODE.`;
const findReport = "To see whose memory ran out, paste the kernel's lines around this one too.";

const scopes: Readonly<Record<Scope, { readonly what: string; readonly remedy: string }>> = {
  node: {
    what: 'the node ran out of memory',
    remedy: "Set memory limits, and raise the kubelet's reserved memory or eviction threshold.",
  },
  all_pods: {
    what: 'all pods together used up the memory that the node has for pods',
    remedy: `${fitRequests} A higher eviction threshold gives the kubelet more time to evict first.`,
  },
  class: { what: 'the pods of one QoS class together used up their memory', remedy: fitRequests },
  pod: {
    what: 'a pod reached its memory limit',
    remedy:
      'Raise the memory limits of its containers, which add up to that of the pod, or its pod-level limit. Or make it use less, also in emptyDir volumes in memory.',
  },
  container: { what: 'a container reached its memory limit', remedy: 'Raise the limit or make it use less.' },
  other: {
    what: 'a cgroup that belongs to no pod reached its memory limit',
    remedy: 'Check the limit of the service or container that the log names as the cgroup (oom_memcg).',
  },
  some_cgroup: {
    what: 'a cgroup reached its memory limit',
    remedy: `If it is that of a container, raise the limit or make it use less. ${findReport}`,
  },
  unknown: { what: 'a limit was reached or the node ran out of memory', remedy: findReport },
};

export function explainKernelKill({ scope, task, limitBytes, isGroup }: KernelKill): OtherCause {
  const { what, remedy } = scopes[scope];
  const limit = limitBytes === undefined || scope === 'node' ? '' : ` (${requestText(limitBytes)})`;
  const victim = task === undefined ? 'a process' : `the process ${task}`;
  const others = isGroup ? ' with all others of its container' : '';
  return otherCause(
    'oom_killed',
    `${oomKill}: ${what}${limit}, and the kernel killed ${victim}${others}.`,
    remedy,
  );
}

/**
 * Explains the kills in a passage, except those of the kernel's log.
 * @param text the passage after `plainText` and `squeezed`.
 * @param kernelKills the kernel's kills in the whole text.
 */
export function explainOomKills(
  text: string,
  pod: PodFacts,
  kernelKills: readonly KernelKill[],
): OtherCause[] {
  const killed = pod.containers.filter(({ wasOomKilled }) => wasOomKilled);
  if (killed.length > 0) return killed.map((one) => explainContainer(one, pod, kernelKills));
  if (!IN_STATUS.test(text) && (kernelKills.length > 0 || !IN_LOG.test(text))) return [];
  const unknown = { name: undefined, memoryLimit: undefined, wasOomKilled: true };
  return [explainContainer(unknown, pod, kernelKills)];
}

/** The status is OOMKilled whichever limit was reached. Only the kernel's log tells them apart. */
function explainContainer(
  { name, memoryLimit }: ContainerFacts,
  pod: PodFacts,
  kernelKills: readonly KernelKill[],
): OtherCause {
  const who = name === undefined ? 'a container' : `container ${name}`;
  const isShared = ({ scope }: KernelKill): boolean => ['node', 'all_pods', 'class'].includes(scope);
  const proof = killProof({
    limitBytes: memoryLimit === noLimit ? Infinity : undefined,
    isNodeOomReported: kernelKills.length > 0 && kernelKills.every(isShared),
  });
  if (proof === 'no_limit') {
    const summary = `${oomKill}: ${who} has no memory limit, so the node ran out of memory.`;
    return otherCause('oom_killed', summary, fitRequests);
  }
  const podLimit = pod.memoryLimit && `the pod's memory limit of ${pod.memoryLimit}`;
  const limit = memoryLimit ? `its memory limit of ${memoryLimit}` : (podLimit ?? 'its memory limit');
  if (proof === 'node_report') {
    const summary = `${oomKill}: ${who} was killed. The text shows that the node ran out of memory, so ${limit} is probably not the cause.`;
    return otherCause('oom_killed', summary, fitRequests);
  }
  return {
    ...otherCause(
      'oom_killed',
      `${oomKill}: ${who} reached ${limit}, or the node ran out of memory.`,
      `If ${name ?? 'the container'} reached ${limit}, raise the limit or make it use less.`,
    ),
    caveats: sentences(kernelKills.length === 0 && howToTell),
  };
}
