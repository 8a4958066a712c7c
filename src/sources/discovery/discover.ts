/**
 * Finds the cluster's Prometheus among its Services. It accepts a Service that has current series of most pods of a
 * sample, and no nodes of another cluster. If a label tells this cluster apart from others, evictrank adds it to every query.
 */

import type { NamedService } from '../../base/config/service-choice.ts';
import { describeError, EvictrankError } from '../../base/foundation/errors.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isDenied, type KubernetesApi } from '../../base/kubernetes/api.ts';
import { type ClusterIdentity, readClusterIdentity } from '../../base/kubernetes/cluster-identity.ts';
import { addressText } from '../../base/kubernetes/services.ts';
import { type Candidate, findCandidates, namedCandidate } from './candidates.ts';
import { isOfOpenShift, openShiftLoginText, openShiftNeedsLogin } from './openshift.ts';
import { type ProbeSettings, type Rejected, startProbe, type Usable } from './probe.ts';

/** The cluster has no Prometheus that can be used. */
export class DiscoveryError extends EvictrankError {
  override readonly name = 'DiscoveryError';
  /** Why each Service was not used. */
  readonly rejections: readonly string[];
  /** The cause and the next step in one line, for an answer that does without a Prometheus. */
  readonly brief: string;
  /** True if a Service failed that may answer later. Otherwise the cluster has no Prometheus within reach. */
  readonly isOutage: boolean;
  /** The most likely Service among those that gave no answer at all. */
  readonly silentService: Candidate | undefined;

  constructor(
    lines: readonly string[],
    { rejections = [], brief, isOutage = false, silentService, ...options }: Failure,
  ) {
    super(lines.join('\n'), options);
    this.rejections = rejections;
    this.brief = brief;
    this.isOutage = isOutage;
    this.silentService = silentService;
  }
}

export function silentServiceOf(error: unknown): Candidate | undefined {
  return error instanceof DiscoveryError ? error.silentService : undefined;
}

interface Failure {
  readonly rejections?: readonly string[];
  readonly brief: string;
  readonly isOutage?: boolean;
  readonly silentService?: Candidate | undefined;
  readonly remedy?: string;
}

const remedy =
  'name one with --prometheus.service=NAMESPACE/NAME:PORT, or use --prometheus.url, for example with kubectl port-forward';

function notFound(summary: string, brief: string): DiscoveryError {
  return new DiscoveryError([summary], { brief, remedy });
}

/** If a Service never answered, the error has no remedy, because the command prints a port-forward command instead. */
function noneUsable(rejected: readonly Rejected[], rejections: readonly string[]): DiscoveryError {
  const silent = rejected.find(({ isSilent }) => isSilent);
  const { candidate, reason } = silent ?? (rejected[0] as Rejected);
  return new DiscoveryError([...rejections, 'found no usable Prometheus for this cluster'], {
    rejections,
    brief: `${addressText(candidate)} cannot be used: ${reason}`,
    isOutage: rejected.some(({ isDown }) => isDown),
    ...(silent ? { silentService: silent.candidate } : { remedy }),
  });
}

function needsLogin(others: readonly string[] = []): DiscoveryError {
  const rejections = [...others, openShiftLoginText];
  const brief = `${openShiftNeedsLogin} (see evictrank check for how to log in)`;
  return new DiscoveryError(rejections, { rejections, brief });
}

export interface Discovered {
  readonly candidate: Candidate;
  /** The label matchers that select this cluster's series. */
  readonly matchers: readonly string[];
  readonly nodes: ReadonlySet<string>;
  /** Notes that tell the user which Service and series were chosen. */
  readonly notes: readonly string[];
}

interface SearchSettings extends Omit<ProbeSettings, 'identity' | 'limitMs' | 'isOnlyCandidate' | 'isNamed'> {
  /** If this is undefined, `discover` reads the identity from the Kubernetes API. */
  readonly identity?: ClusterIdentity | undefined;
  /** True if Prometheus is read instead of the kubelets. A note then always names the chosen Service. */
  readonly isFallback?: boolean | undefined;
}

const maxCandidates = 12;
const longestSearchMs = 15_000;

/** The Service with the longest history of this cluster. @throws DiscoveryError, KubernetesApiError, UsageError */
export async function discover(
  api: KubernetesApi,
  wanted: NamedService | 'auto',
  settings: SearchSettings,
): Promise<Discovered> {
  const { prometheusDialect: dialect, prometheusTimeoutMs: timeoutMs } = settings.config;
  const listed =
    wanted === 'auto'
      ? await findCandidates(api).catch(explainDenial)
      : [await namedCandidate(api, wanted, dialect)];
  if (listed.length === 0) {
    throw notFound(
      'found no Prometheus, Thanos, Mimir or VictoriaMetrics among the Services',
      'no Prometheus was found in the cluster (name one with --prometheus.url)',
    );
  }
  const candidates = listed.filter((one) => wanted !== 'auto' || !isOfOpenShift(one));
  if (candidates.length === 0) throw needsLogin();
  const identity = requirePods(settings.identity ?? (await readClusterIdentity(api)));
  const limitMs = wanted === 'auto' ? Math.min(timeoutMs, longestSearchMs) : timeoutMs;
  const { best, rejected } = await probeAll(candidates.slice(0, maxCandidates), {
    ...settings,
    identity,
    limitMs,
    isOnlyCandidate: candidates.length === 1,
    isNamed: wanted !== 'auto',
  });
  const rejections = sentences(
    ...rejected.map(({ candidate, reason }) => `skipped ${addressText(candidate)}: ${reason}`),
    candidates.length > maxCandidates &&
      `did not try ${count(candidates.length - maxCandidates, 'more Service')}`,
  );
  if (best === undefined) {
    if (listed.some(isOfOpenShift)) throw needsLogin(wanted === 'auto' ? rejections : []);
    throw noneUsable(rejected, rejections);
  }
  const { candidate, matchers, strangers, shortfall, historyRatio } = best;
  const selection = matchers.length === 0 ? '' : `, only series with ${matchers.join(',')}`;
  const hint = candidates.length > 1 ? ' (choose another with --prometheus.service)' : '';
  const notes = sentences(
    // A skipped Service may have the history that the chosen one lacks.
    ...(historyRatio < 1 ? rejections : []),
    (candidates.length > 1 || matchers.length > 0 || settings.isFallback === true) &&
      `using ${candidate.product} at the Service ${addressText(candidate)}${selection}${hint}`,
    shortfall !== undefined && `${addressText(candidate)} has only a part of this cluster: ${shortfall}`,
    strangers.length > 0 &&
      `Prometheus has nodes that this cluster does not have: ${enumerate(strangers)} (unless they were just deleted, exclude them with --prometheus.selector)`,
  );
  return { candidate, matchers, nodes: identity.nodes, notes };
}

function explainDenial(error: unknown): never {
  if (!isDenied(error)) throw error;
  throw notFound(
    `${describeError(error)}\ncannot search for a Prometheus`,
    'you may not list Services (name a Prometheus with --prometheus.service or --prometheus.url)',
  );
}

function requirePods(identity: ClusterIdentity): ClusterIdentity {
  if (identity.pods.length > 0) return identity;
  throw notFound("no pod is running, so this cluster's series cannot be recognized", 'no pod is running');
}

interface Outcomes {
  readonly best: Usable | undefined;
  readonly rejected: readonly Rejected[];
}

/** Probes all candidates at once, but evaluates them in their listed order, so that the choice doesn't depend on timing. */
async function probeAll(candidates: readonly Candidate[], settings: ProbeSettings): Promise<Outcomes> {
  const probes = candidates.map((candidate) => startProbe(candidate, settings));
  const ended = Promise.allSettled(probes.map(({ outcome }) => outcome));
  const rejected: Rejected[] = [];
  let best: Usable | undefined;
  try {
    for (const probe of probes) {
      const outcome = await probe.outcome;
      if ('reason' in outcome) rejected.push(outcome);
      else if (best === undefined || outcome.historyRatio > best.historyRatio) best = outcome;
      if (best !== undefined && best.historyRatio >= 1) break;
    }
  } finally {
    for (const probe of probes) probe.stop();
    await ended;
  }
  return { best, rejected };
}
