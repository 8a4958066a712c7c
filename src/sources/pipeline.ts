import type { Config } from '../config/options.ts';
import type { Rota } from '../foundation/rota.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { type KubernetesApi, serviceAccountApi } from '../kubernetes/api.ts';
import { withDirectKubelets } from '../kubernetes/direct-kubelets.ts';
import {
  createKubeletThresholdReader,
  type KubeletThresholdReader,
  type KubeletThresholds,
} from '../kubernetes/kubelet-thresholds.ts';
import { type ClassValues, createPriorityClassReader } from '../kubernetes/priority-classes.ts';
import type { PrometheusClient } from '../prometheus/client.ts';
import { forHistory } from '../prometheus/history-client.ts';
import { snapshotSettings } from '../ranking/build-snapshot.ts';
import { createPodsWindow } from '../window/hourly-window.ts';
import { noWindowKeeper, type PeakWindowKeeper } from '../window/peak-window.ts';
import type { RefreshParts } from './refresh.ts';
import { createSizingKeeper } from './sizing-keeper.ts';

/** Turns the settings into the parts of a refresh, for the service and the command line alike. */
export interface Pipeline {
  /** The parts of the next refresh. Asks Kubernetes for what Prometheus doesn't store, if the settings allow it. */
  nextParts(): Promise<RefreshParts>;
  /** The parts for a few pods at another time. Reuses what Kubernetes last answered. */
  pastParts(client: PrometheusClient): RefreshParts;
}

/** A command's connection to the cluster. It replaces the service account. */
export interface ClusterAccess {
  readonly api: KubernetesApi;
  readonly thresholds: KubeletThresholdReader;
  readonly classesOfPods: () => Promise<ClassValues>;
}

export interface PipelineParts {
  /** Where peaks are kept; undefined = neither peaks nor recommended requests are needed. */
  readonly window?: PeakWindowKeeper | undefined;
  readonly access?: ClusterAccess | undefined;
  readonly rota?: Rota;
}

export function createPipeline(
  config: Config,
  backend: Backend,
  { window, access, rota }: PipelineParts = {},
): Pipeline {
  const { windowMs } = config;
  const { scope } = backend;
  const settings = snapshotSettings(config);
  const history =
    window === undefined
      ? { window: noWindowKeeper }
      : { window, sizing: createSizingKeeper({ client: forHistory(backend.client), scope, windowMs }, rota) };
  // Commands use the service account too: `helm test` ranks pods with the settings of the service.
  const api = serviceAccountApi(process.env);
  const readPriorityClasses = createPriorityClassReader(
    access?.api ?? (config.kubernetesPriorityClasses ? api : undefined),
    config.priorityClasses,
    access?.classesOfPods,
  );
  const reader =
    access?.thresholds ??
    (config.kubernetesKubeletThresholds
      ? createKubeletThresholdReader(config.kubernetesDirectKubelets ? withDirectKubelets(api) : api)
      : undefined);

  let lastClasses: Pick<RefreshParts, 'priorityClasses' | 'priorityClassFailure'> = {
    priorityClasses: config.priorityClasses,
  };
  let lastThresholds: KubeletThresholds | undefined;
  const kubeletThresholds: RefreshParts['kubeletThresholds'] = reader && {
    async read(nodes, nowMs) {
      lastThresholds = await reader.read(nodes, nowMs);
      return lastThresholds;
    },
  };
  return {
    async nextParts() {
      const { values, failure } = await readPriorityClasses();
      lastClasses = { priorityClasses: values, priorityClassFailure: failure };
      return { ...backend, settings, ...history, ...lastClasses, kubeletThresholds };
    },
    pastParts(client) {
      const known = lastThresholds;
      return {
        client,
        scope,
        settings,
        ...lastClasses,
        kubeletThresholds: known && { read: () => Promise.resolve(known) },
        window: createPodsWindow({ client, scope, windowMs }),
      };
    },
  };
}
