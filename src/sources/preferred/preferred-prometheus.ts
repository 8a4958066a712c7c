/** The cluster's Prometheus as an addition to what the kubelets have just answered. */

import { describeError, EvictrankError } from '../../base/foundation/errors.ts';
import { formatDuration } from '../../base/foundation/time.ts';
import { specsOfPods } from '../../base/kubernetes/pod-specs.ts';
import { toleratedLagMs } from '../../rank/cluster/problems/store-lag.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { withPrometheus } from '../backend.ts';
import { DiscoveryError } from '../discovery/discover.ts';
import { endsOfObjects, readRecentEnds } from '../incidents/recent-ends.ts';
import { type LiveObjects, withLiveObjects } from '../kubernetes.ts';
import { ownPrometheus, rankLiveObjects } from '../load.ts';
import { readPrometheus } from '../prometheus.ts';
import {
  type LiveSource,
  type LoadOutcome,
  type Needs,
  type PrometheusSource,
  type SourceContext,
  SourceError,
} from '../source.ts';
import { withKubeletFindings, withReportedEnds } from './kubelet-findings.ts';

interface KubeletReading extends LiveObjects {
  readonly loaded: LoadOutcome;
}

/**
 * Returns what the kubelets have answered if Prometheus is missing, fails, is behind or is slow. One note then says so.
 * @throws SourceError, KubernetesApiError
 */
export function loadPreferringPrometheus(
  source: LiveSource,
  context: SourceContext,
  needs: Needs,
): Promise<LoadOutcome> {
  return withLiveObjects(source, context, needs, async (objects, shared) => {
    const loaded = await rankLiveObjects(source, objects, shared, needs);
    const prometheus = ownPrometheus(source, needs);
    if (prometheus === undefined || loaded.fallback !== undefined) return loaded;
    return addPrometheus(prometheus, { ...objects, loaded }, needs, shared);
  });
}

async function addPrometheus(
  prometheus: PrometheusSource,
  { loaded, pods, kubelets }: KubeletReading,
  { isAbout, scope }: Needs,
  context: SourceContext,
): Promise<LoadOutcome> {
  const podSpecs = specsOfPods(pods);
  const source: PrometheusSource = { ...prometheus, isOptional: true, podSpecs, kubelets };
  const notes = [...loaded.notes];
  try {
    return await withPrometheus(source, { ...context, note: (text) => notes.push(text) }, async (backend) => {
      const atMs = context.clock();
      const [{ snapshot, priorityClasses }, scraped = []] = await Promise.all([
        readPrometheus(source, backend, { atMs, isAbout, podSpecs, context, extras: [] }),
        isAbout === undefined ? readRecentEnds(backend, atMs) : undefined,
      ]);
      requireCurrent(snapshot);
      return {
        snapshot: withKubeletFindings(snapshot, loaded.snapshot, {
          hasAllNodes: (scope?.node ?? scope?.pod) === undefined,
          hasLimits: isAbout === undefined,
        }),
        recentEnds: withReportedEnds(scraped, endsOfObjects(loaded) ?? []),
        fallback: source,
        apart: { kubelets: loaded, stored: snapshot },
        kubernetes: undefined,
        priorityClasses,
        notes,
        hasUnusableFiles: false,
      };
    });
  } catch (error) {
    if (!(error instanceof EvictrankError)) throw error;
    return { ...loaded, notes: [...loaded.notes, withoutPrometheusText(error)] };
  }
}

export function withoutPrometheusText(error: EvictrankError): string {
  const reason = error instanceof DiscoveryError ? error.brief : describeError(error);
  return `this answer has no growth or history, because ${reason}`;
}

function requireCurrent({ storeLagSeconds }: Snapshot): void {
  const remedy = 'to read it anyway, add --prometheus.service=auto';
  if (storeLagSeconds === undefined)
    throw new SourceError("the age of Prometheus' samples is unknown", { remedy });
  if (1000 * storeLagSeconds <= toleratedLagMs) return;
  const lag = formatDuration(Math.round(storeLagSeconds) * 1000);
  throw new SourceError(`Prometheus is ${lag} behind`, { remedy });
}
