import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { remembering } from '../support/remembering-proxy.ts';
import { buildOrdinaryCluster, type OrdinaryCluster, type OrdinaryOptions } from './cluster.ts';
import { ordinarySeries } from './series.ts';

export interface OrdinaryStoreOptions extends Partial<OrdinaryOptions> {
  /** The length of the history. The default is a little more than a week. */
  readonly hours?: number;
  /** For how long samples continue after `nowMs`, for a program whose clock runs. */
  readonly aheadMs?: number;
  /** Repeated queries are answered from memory. */
  readonly isRemembering?: boolean;
}

export interface OrdinaryStore {
  readonly cluster: OrdinaryCluster;
  readonly prometheus: TestPrometheus;
  /** With these, a command or the service reads the cluster. */
  readonly flags: readonly string[];
}

/** Starts a real Prometheus with the ordinary cluster. Stop it in `afterAll`. */
export async function startOrdinaryStore({
  nowMs = fixedMoment(),
  hours = 172,
  aheadMs = 0,
  isRemembering = false,
  ...options
}: OrdinaryStoreOptions = {}): Promise<OrdinaryStore> {
  const cluster = buildOrdinaryCluster({ nowMs, ...options });
  const range = { startMs: nowMs - hours * hourMs, endMs: nowMs };
  const server = await startPrometheusWith(ordinarySeries(cluster, range));
  if (aheadMs > 0) {
    // Samples that are further apart would look late.
    const steps = { usageStepMs: minuteMs, stateStepMs: minuteMs, recentMs: aheadMs };
    await remoteWrite(
      ordinarySeries(cluster, { startMs: nowMs + 1, endMs: nowMs + aheadMs, ...steps }),
      server,
    );
  }
  const prometheus = isRemembering ? await remembering(server) : server;
  const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);
  return {
    cluster,
    prometheus,
    flags: [`--prometheus.url=${prometheus.url}`, `--priority-classes=${classes}`],
  };
}
