import type { Config } from '../../base/config/options.ts';
import { describeError } from '../../base/foundation/errors.ts';
import type { ClusterIdentity } from '../../base/kubernetes/cluster-identity.ts';
import type { QueryObserver } from '../../base/prometheus/client.ts';
import { type FailureKind, PrometheusError } from '../../base/prometheus/failures.ts';
import { rangeUntil } from '../../base/prometheus/range-until.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow, queryScope, series } from '../../rank/inputs/queries/scope.ts';
import type { Candidate } from './candidates.ts';
import { findOwnSeries, type OwnSeries, WrongStoreError } from './own-series.ts';
import { deadlineMs, type Patience } from './patience.ts';
import { createProxyClient } from './proxy-client.ts';

export interface ProbeSettings {
  readonly config: Config;
  readonly socketPath: string;
  readonly identity: ClusterIdentity;
  readonly presentMs: number;
  /** The end of the history that the command needs. */
  readonly atMs: number;
  /** The time limit for all queries to one candidate together. */
  readonly limitMs: number;
  /** True if there is no other candidate. The length of its history is then not queried, because there is nothing to compare. */
  readonly isOnlyCandidate?: boolean;
  /** True if the user named the Service, which may then have only some namespaces. */
  readonly isNamed?: boolean;
  readonly patience?: Patience | undefined;
}

export interface Usable extends OwnSeries {
  readonly candidate: Candidate;
  /** The share of the window that has data; 0 if that is unknown. */
  readonly historyRatio: number;
}

export interface Rejected {
  readonly candidate: Candidate;
  readonly reason: string;
  /** True if it may answer later, without a change of rights or settings. */
  readonly isDown: boolean;
  /** True if no query got through to it, as behind a firewall. */
  readonly isSilent: boolean;
}

interface Probe {
  readonly outcome: Promise<Usable | Rejected>;
  stop(): void;
}

const longestAnswerBytes = 16 * 2 ** 20;
const historySteps = 14;

/** Checks whether a candidate answers and has the series of this cluster. */
export function startProbe(candidate: Candidate, settings: ProbeSettings): Probe {
  const { config, socketPath, identity, presentMs, atMs, limitMs, patience } = settings;
  let hasAnswered = false;
  const observer: QueryObserver = {
    queryDone({ outcome }) {
      hasAnswered ||= outcome === 'ok';
    },
  };
  const client = createProxyClient(
    candidate,
    { ...config, prometheusMaxBodyBytes: longestAnswerBytes },
    { socketPath, patience, observer },
  );
  const timer = setTimeout(client.close, limitMs);
  async function examine(): Promise<Usable | Rejected> {
    const scope = queryScope(config);
    try {
      const clusterSeries = await findOwnSeries(identity, { client, scope, timeMs: presentMs });
      if (clusterSeries.shortfall !== undefined && !settings.isNamed)
        throw new WrongStoreError(clusterSeries.shortfall, {
          remedy: 'to use it anyway, name it with --prometheus.service',
        });
      if (settings.isOnlyCandidate) return { candidate, ...clusterSeries, historyRatio: 0 };
      const history = { client, scope: narrow(scope, clusterSeries.matchers), timeMs: atMs };
      return { candidate, ...clusterSeries, historyRatio: await askHistoryRatio(history, config.windowMs) };
    } catch (error) {
      if (error instanceof PrometheusError) {
        const reason = reasonOf(error, candidate, patience?.signal.aborted ? deadlineMs : limitMs);
        return {
          candidate,
          reason,
          isDown: !(error.kind in remedies),
          isSilent: !hasAnswered && isOutOfReach(error),
        };
      }
      // Series that are missing without a known cause may only be late.
      if (error instanceof WrongStoreError)
        return {
          candidate,
          reason: describeError(error),
          isDown: error.remedy === undefined,
          isSilent: false,
        };
      throw error;
    } finally {
      clearTimeout(timer);
      client.close();
    }
  }
  return { outcome: examine(), stop: client.close };
}

async function askHistoryRatio({ client, scope, timeMs }: Question, windowMs: number): Promise<number> {
  const stepMs = Math.floor(windowMs / historySteps / 1000) * 1000;
  const query = `count(${series(scope, 'kube_node_info')})`;
  const period = { startMs: timeMs - historySteps * stepMs, endMs: timeMs, stepMs };
  try {
    const rows = await rangeUntil(client, { id: 'discovery_history', query, ...period });
    return (rows[0]?.values.length ?? 0) / (historySteps + 1);
  } catch (error) {
    if (error instanceof PrometheusError) return 0;
    throw error;
  }
}

/** These replace the client's own remedies, which assume that the user gave a URL. */
const remedies: Readonly<Partial<Record<FailureKind, string>>> = {
  unauthorized: 'no credentials are sent to a Service; if it needs a login, use --prometheus.url',
  not_found: 'check its name, and add its path prefix, if any, to --prometheus.service',
  tls: 'put https: before its name in --prometheus.service',
};

/**
 * If the API server's own connection is dropped, refused or reset, it answers 503 with that error. A port-forward takes another
 * way, through the kubelet. It can't help if the Service has no pod that is ready.
 */
function isOutOfReach({ kind, message }: PrometheusError): boolean {
  if (kind === 'unavailable') return !message.includes('no endpoints available');
  return kind === 'canceled' || kind === 'timeout' || message.includes('i/o timeout');
}

function reasonOf({ kind, message }: PrometheusError, { namespace }: Candidate, limitMs: number): string {
  if (kind === 'canceled' || kind === 'timeout') return `no answer within ${limitMs / 1000} s`;
  const isForbidden = kind === 'unauthorized' && message.includes('services/proxy');
  const remedy = isForbidden
    ? `you need permission to get services/proxy in the namespace ${namespace}`
    : remedies[kind];
  const cause = message.replace(/^query \S+ to \S+ failed: (?:the backend )?/, '');
  return remedy === undefined ? cause : `${cause} (${remedy})`;
}
