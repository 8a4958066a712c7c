/** The service and the commands run the same refresh. They differ only in the parts that they pass to it. */

import type { KubeletThresholdReader } from '../base/kubernetes/kubelet-thresholds.ts';
import type { PodSpecs } from '../base/kubernetes/pod-specs.ts';
import type { Sample } from '../base/prometheus/client.ts';
import type { Pod } from '../rank/cluster/pods/pod.ts';
import type { AuditedCollector } from '../rank/inputs/audit/evidence.ts';
import type { Question } from '../rank/inputs/queries/ask-in-parts.ts';
import type { LookedBack } from '../rank/ledger/looked-back.ts';
import type { SnapshotSettings } from '../rank/ranking/build-snapshot.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import type { SnapshotExtra } from './extras/snapshot-extra.ts';
import type { KnownPresent } from './known-present.ts';
import type { LedgerReader } from './ledger/reader.ts';
import type { LedgerRefresh } from './ledger/reading.ts';
import type { StageTimes } from './refresh-stages.ts';
import type { ScrapedCluster } from './scraped-cluster.ts';
import type { StoreQuestion } from './store-time.ts';

/** A command can look at the cluster before its week is read, for example to choose whose peaks it needs. */
interface ClusterWithoutWeek {
  readonly nodes: number;
  /** Ranks the pods by their current usage alone. */
  rank(): Promise<Snapshot>;
}

export interface RefreshParts extends StoreQuestion {
  /** If the kubelets were asked directly, their nodes and pods replace those from Prometheus. */
  readonly present?: KnownPresent | undefined;
  /** If a command has already collected and joined the series, this is the result, and they are not read again. */
  readonly scraped?: ScrapedCluster | undefined;
  /** Collects the series of all nodes. By default, each input is queried once. */
  readonly collect?: AuditedCollector;
  /** Reads the containers that tell the roles of an operator's pods apart. By default, the refresh waits for that query. */
  readonly askRoles?: (question: Question, pods: readonly Sample[]) => Promise<readonly Sample[]>;
  /** Growth and limits are read only for the nodes of these pods. By default, they are read for all nodes. */
  readonly isAbout?: ((pod: Pod) => boolean) | undefined;
  /** The ledger holds the hourly peaks of the week. A caller that needs neither peaks nor recommended requests omits it. */
  readonly ledger?:
    | Pick<LedgerReader, 'advance' | 'read' | 'podHistory' | 'hasCaughtUp' | 'nodeWeek'>
    | undefined;
  readonly lookedBack?: LookedBack;
  /** Fills the ledger in place of `ledger.advance`, for a command that first looks at the ranking without peaks. */
  readonly readWindow?: (refresh: LedgerRefresh, cluster: ClusterWithoutWeek) => Promise<void>;
  readonly priorityClasses: ReadonlyMap<string, number>;
  /** If the PriorityClasses of the cluster could not be read, this says why. */
  readonly priorityClassFailure?: string | undefined;
  /** These specs come from the Kubernetes API. Without them, as for a past time, only series are used. */
  readonly podSpecs?: PodSpecs | undefined;
  /** Reads eviction thresholds from the kubelets. By default, those in the settings are used. */
  readonly kubeletThresholds?: KubeletThresholdReader | undefined;
  /** A command runs these extras in addition to the basic ones. */
  readonly extras?: readonly SnapshotExtra[];
  readonly teamLabel?: string | undefined;
  readonly settings: SnapshotSettings;
  /** Records how long each step takes. */
  readonly stages?: StageTimes;
}
