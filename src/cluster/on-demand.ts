/** Tells autoscaling from upgrades and replaced nodes. No default metric shows an autoscaler, so only the lives of nodes can. */
import type { HourRange } from '../inputs/queries/hours.ts';

export interface Lifetime {
  readonly firstHour: number;
  readonly lastHour: number;
}

/** An upgrade replaces most nodes within this many hours before and after a surge node joins. */
const upgradeHours = 6;
/** Nodes that all came and went within this many hours were one event, such as an upgrade in place. */
const eventHours = 3;

/** @param lives of one pool. @param known the hours in which its cluster had nodes. */
export function comeAndGo(lives: readonly Lifetime[], known: HourRange): boolean {
  // The last hour may be too young to have a sample of each node.
  const passing = lives.filter(
    ({ firstHour, lastHour }) => firstHour > known.first && lastHour < known.last - 1,
  );
  if (passing.length < 2) return false;
  const hours = Array.from({ length: known.last - known.first + 1 }, (_, i) => {
    const hour = known.first + i;
    const present = lives.filter(({ firstHour, lastHour }) => firstHour <= hour && hour <= lastHour);
    return {
      mostNodes: present.length,
      leastNodes: present.filter(({ firstHour, lastHour }) => firstHour < hour && hour < lastHour).length,
      isUpgrade: isUpgradeAt(hour, lives, known),
    };
  });
  const added = passing.filter(({ firstHour, lastHour }) => {
    const [from, until] = [firstHour - known.first, lastHour - known.first];
    if (hours[from]?.isUpgrade) return false;
    if (until - from < 2) return true;
    // A node that replaces another, as on spot machines, doesn't make the pool larger than before and after.
    const largest = Math.max(...hours.slice(from, until).map(({ leastNodes }) => leastNodes));
    const wasSmaller = ({ mostNodes }: (typeof hours)[number]): boolean => mostNodes < largest;
    const top = hours.findIndex(({ leastNodes }, i) => i >= from && leastNodes === largest);
    return hours.slice(from - 1, top).some(wasSmaller) && hours.slice(top, until + 2).some(wasSmaller);
  });
  const firstAdded = added.reduce((hour, { firstHour }) => Math.min(hour, firstHour), Infinity);
  return added.length >= 2 && added.some(({ lastHour }) => lastHour - firstAdded >= eventHours);
}

/** Whether most of the settled nodes left around an hour, and as many nodes remained. */
function isUpgradeAt(hour: number, lives: readonly Lifetime[], { first, last }: HourRange): boolean {
  const [from, until] = [Math.max(first, hour - upgradeHours), Math.min(last - 1, hour + upgradeHours)];
  const settled = lives.filter(
    ({ firstHour, lastHour }) => firstHour <= Math.max(first, from - upgradeHours) && lastHour >= from,
  );
  const replaced = settled.filter(({ lastHour }) => lastHour < until);
  const remaining = lives.filter(({ firstHour, lastHour }) => firstHour <= until && lastHour >= until);
  return 2 * replaced.length > settled.length && remaining.length >= settled.length;
}
