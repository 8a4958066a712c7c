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

  /** Returns the map of one namespace, so that the caller can add values. Creates the map if it is missing. */
  within(cluster: Part, namespace: Part): Map<string, Value> {
    const namespaces = this.#clusters.getOrInsertComputed(
      cluster ?? '',
      () => new Map<string, Map<string, Value>>(),
    );
    return namespaces.getOrInsertComputed(namespace ?? '', () => new Map<string, Value>());
  }
}
