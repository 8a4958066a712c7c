import type { KubernetesApi } from './api.ts';
import { readFromApi } from './live-cluster.ts';
import { kinds } from './objects.ts';

/** By class name. */
export type ClassValues = ReadonlyMap<string, number>;

/**
 * Reads the PriorityClasses of the cluster. Keeps the last values after a failure.
 * @param api undefined = use only configured values.
 * @param configured values from the settings, for example of other clusters.
 * @param whenDenied another source of values.
 */
export function createPriorityClassReader(
  api: KubernetesApi | undefined,
  configured: ClassValues,
  whenDenied?: () => Promise<ClassValues>,
) {
  let values = configured;
  return async () => {
    if (api === undefined) return { values, failure: undefined };
    const read = await readFromApi(api, { priorityClasses: [kinds.priorityClasses.path] });
    const [failure] = read.unusable;
    if (failure?.isDenied && whenDenied) values = new Map([...values, ...(await whenDenied())]);
    if (failure !== undefined)
      return { values, failure: `the PriorityClasses can't be read: ${failure.message}` };
    values = new Map([
      ...configured,
      ...read.priorityClasses.map(({ name, value }) => [name, value] as const),
    ]);
    return { values, failure: undefined };
  };
}

/** The API server copies the value of a class to its pods. A class that was recreated may have several, and is left out. */
export async function readClassesOfPods(api: KubernetesApi): Promise<ClassValues> {
  const { pods } = await readFromApi(api, { pods: [kinds.pods.path] });
  const values = new Map<string, number>();
  for (const [name, members] of Map.groupBy(pods, ({ priorityClass = '' }) => priorityClass)) {
    const [value, ...others] = new Set(members.map(({ priority }) => priority));
    if (name !== '' && value !== undefined && others.length === 0) values.set(name, value);
  }
  return values;
}
