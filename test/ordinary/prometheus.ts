import { hourMs } from '../../demo/cluster/units.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { buildOrdinaryCluster, type OrdinaryCluster, type OrdinaryOptions } from './cluster.ts';
import { ordinarySeries } from './series.ts';

export interface OrdinaryStoreOptions extends Partial<OrdinaryOptions> {
  /** The length of the history. The default is a little more than a week. */
  readonly hours?: number;
  /** For how long samples continue after `nowMs`, for a program whose clock runs. */
  readonly aheadMs?: number;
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
  ...options
}: OrdinaryStoreOptions = {}): Promise<OrdinaryStore> {
  const cluster = buildOrdinaryCluster({ nowMs, ...options });
  const range = { startMs: nowMs - hours * hourMs, endMs: nowMs + aheadMs, recentMs: 2 * hourMs + aheadMs };
  const prometheus = await startPrometheusWith(ordinarySeries(cluster, range));
  const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);
  return {
    cluster,
    prometheus,
    flags: [`--prometheus.url=${prometheus.url}`, `--priority-classes=${classes}`],
  };
}
