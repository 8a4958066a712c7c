/** The pods of the run with OOM kills. The guest has one emulated CPU, so at most four run at a time, and they start in turn. */
import { manifest } from '../../pods.ts';
import type { PodRow } from '../../scenarios.ts';

export interface Situation {
  /** Its name is that of the pod. `use` is what its main container holds between spikes. */
  readonly pod: PodRow;
  readonly shows: string;
  /** Of the main container, or of the pod. */
  readonly limitMib: number;
  readonly isPodLimit?: true;
  readonly processes?: number;
  /** All times are minutes of the run. */
  readonly from: number;
  readonly until?: number;
  /** At these times, each process asks for more than the limit. */
  readonly spikes?: readonly number[];
  /** It grows steadily, and reaches its limit at this time. */
  readonly leaksUntil?: number;
  /** At this time, it is resized to more than the node has left. */
  readonly resize?: number;
}

/** Leaves 90 seconds after the last kill, for the samples that show its cause. */
export const runMinutes = 13;
/** Less than the node's allocatable memory, so that the resize is deferred and not infeasible. */
export const resizedMib = 1800;

export const situations: readonly Situation[] = [
  // Growth is judged from an age of ten minutes.
  { pod: { name: 'leak', use: 20, request: 100 }, shows: 'A leak', limitMib: 200, from: 0, leaksUntil: 11.5 },
  {
    pod: { name: 'meshed', use: 30, request: 50, sidecar: { use: 40, request: 50 } },
    shows: 'A spike with a sidecar, and the same again',
    ...{ limitMib: 120, from: 0.5, until: 9, spikes: [2.5, 7] },
  },
  {
    pod: { name: 'workers', use: 10, request: 50 },
    shows: 'Several processes',
    ...{ limitMib: 120, processes: 3, from: 1, until: 5, spikes: [3.25] },
  },
  {
    pod: { name: 'cache', use: 2, request: 30, cache: { size: 52, volume: 'emptyDir' } },
    shows: 'Page cache that fills its limit',
    ...{ limitMib: 60, from: 1.5, until: 5.5 },
  },
  {
    pod: { name: 'pod-limit', use: 30, more: [{ use: 30, request: 20 }], request: 20 },
    shows: 'A pod-level limit',
    ...{ limitMib: 150, isPodLimit: true, from: 5.25, spikes: [7.75] },
  },
  {
    pod: { name: 'resized', use: 30, request: 100 },
    shows: 'A deferred resize',
    ...{ limitMib: 120, from: 5.75, resize: 6.5, spikes: [10.25] },
  },
  {
    pod: { name: 'shm', use: 10, request: 50, cache: { size: 70, volume: 'memory' } },
    shows: 'Shared memory',
    ...{ limitMib: 120, from: 9.25, spikes: [11] },
  },
];

interface Container {
  readonly args: readonly string[];
  readonly resources: object;
}

export function manifestOf(
  situation: Situation,
  node: { readonly name: string; readonly folder: string },
): object {
  const { pod, limitMib, isPodLimit, processes } = situation;
  const plain = manifest(pod, node.name, node);
  const [main, ...others] = (plain.spec as { containers: [Container, ...Container[]] }).containers;
  const limits = { memory: `${limitMib}Mi` };
  const limited = {
    ...main,
    ...(!isPodLimit && { resources: { ...main.resources, limits } }),
    ...(processes && { args: ['fork', `/memory/${pod.name}`, String(processes)] }),
  };
  return {
    ...plain,
    spec: { ...plain.spec, containers: [limited, ...others], ...(isPodLimit && { resources: { limits } }) },
  };
}
