/** Returns the value of a key. Creates it if it is missing. */
export function valueAt<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  make: () => Value,
): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const made = make();
  map.set(key, made);
  return made;
}

export function groupBy<Item>(
  items: Iterable<Item>,
  keyOf: (item: Item) => string,
): ReadonlyMap<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

/** Groups the items that are linked, directly or through others. */
export function connectedGroups<Item>(
  items: readonly Item[],
  isLinked: (a: Item, b: Item) => boolean,
): Item[][] {
  let groups: Item[][] = [];
  for (const item of items) {
    const linked = groups.filter((group) => group.some((other) => isLinked(other, item)));
    groups = [...groups.filter((group) => !linked.includes(group)), [...linked.flat(), item]];
  }
  return groups;
}
