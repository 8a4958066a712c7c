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
