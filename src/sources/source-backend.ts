import type { KubectlProxy } from '../base/kubernetes/kubectl.ts';
import type { Backend } from '../rank/inputs/queries/ask-in-parts.ts';
import type { ClusterAccess } from './pipeline.ts';

/** A command's open connection to a Prometheus. */
export interface SourceBackend extends Backend {
  /** Only for a Service of the running cluster. */
  readonly clusterAccess?: ClusterAccess;
  /** The kubectl through which that Service is reached. */
  readonly proxy?: KubectlProxy;
  /** Returns the kind of the store, in words. */
  readonly backendName?: () => Promise<string>;
  /** Shows how much of the history has been read. */
  readonly onProgress?: (done: number, total: number) => void;
}
