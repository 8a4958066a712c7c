import { valueAt } from '../../../base/foundation/maps.ts';

/** Undefined counts as '', as in `joinKey`. */
type Part = string | undefined;

/** Values by the name of an object. For a lookup per pod, this is several times faster than building a key. */
export class NameMap<Value> {
  readonly #clusters = new Map<string, Map<string, Map<string, Value>>>();

  get(cluster: Part, namespace: Part, name: Part): Value | undefined {
    return this.#clusters
      .get(cluster ?? '')
      ?.get(namespace ?? '')
      ?.get(name ?? '');
  }

  /** The values in a namespace by name, to add to. */
  within(cluster: Part, namespace: Part): Map<string, Value> {
    const groups = valueAt(this.#clusters, cluster ?? '', () => new Map<string, Map<string, Value>>());
    return valueAt(groups, namespace ?? '', () => new Map<string, Value>());
  }
}
