import { setTimeout as delay } from 'node:timers/promises';
import { EvictrankError } from '../foundation/errors.ts';
import { apiOver, type Connection, KubernetesApiError } from './api.ts';
import { addPodSpec, listPodSpecs, livingPodsPath, type PodSpecList, type PodSpecs } from './pod-specs.ts';
import { watchEvents } from './watch.ts';

/** A refresh waits this long for the list, and then continues without specs. */
const longestWaitMs = 10_000;
/** Keeps a server that ends every watch at once from being flooded. */
const pauseMs = 1_000;

const stillReading: PodSpecs = {
  byUid: new Map(),
  failure: { message: 'the Kubernetes API has not finished answering', remedy: 'wait for the next refresh' },
};

/**
 * Lists the pods once, then follows their changes. A watch that fails is resumed by the next call. Until that works,
 * there are no specs, because old ones could hide a resize.
 */
export function createPodSpecWatch(connection: Connection): () => Promise<PodSpecs> {
  let listed: PodSpecList | undefined;
  /** Undefined while no watch runs. */
  let current: Promise<PodSpecs> | undefined;

  async function follow(onOpen: (specs: PodSpecs) => void): Promise<never> {
    listed ??= await listPodSpecs(apiOver(connection));
    const specs = listed;
    for (;;) {
      const { resourceVersion } = specs;
      const request = { path: livingPodsPath, resourceVersion, onOpen: () => onOpen(specs) };
      for await (const { type, object } of watchEvents(connection, request)) {
        if (type === 'ERROR') {
          listed = undefined;
          throw new KubernetesApiError('the watch of pods has expired', {
            remedy: 'wait for the next refresh',
          });
        }
        specs.byUid.delete(object.metadata.uid ?? '');
        if (type === 'ADDED' || type === 'MODIFIED') addPodSpec(specs, object);
        specs.resourceVersion = object.metadata.resourceVersion ?? specs.resourceVersion;
      }
      await delay(pauseMs, undefined, { ref: false });
    }
  }

  return () => {
    current ??= new Promise((resolve, reject) => {
      follow(resolve).catch((error: unknown) => {
        current = undefined;
        if (error instanceof EvictrankError) resolve({ byUid: new Map(), failure: error });
        else reject(error);
      });
    });
    return Promise.race([current, delay(longestWaitMs, stillReading, { ref: false })]);
  };
}
