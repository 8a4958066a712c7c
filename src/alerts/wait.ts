/** How long the alerts about a node near an eviction wait. It is part of their expressions, because `for` can't be cut short. */

export const waitMinutes = 15;
export const keepFiringMinutes = 5;

/** Headroom must have fallen in two such spans in a row, which a single step doesn't cause. */
export const fallMinutes = 5;

/** Ends the line of an expression that waits. A `for` that users set replaces that line. */
const waitComment = '# the default wait';

/** Whether the headroom falls so fast that it is gone before the wait is over. `waited` has the same rule in PromQL. */
export function outrunsWait(headroomBefore: (minutes: number) => number | undefined): boolean {
  const [now, before, first] = [0, fallMinutes, 2 * fallMinutes].map(headroomBefore);
  if (now === undefined || before === undefined || first === undefined) return false;
  // Below the threshold, there is nothing left to outrun.
  return now >= 0 && now < (waitMinutes / fallMinutes) * Math.min(before - now, first - before);
}

interface Waiting {
  readonly alert: string;
  /** The labels that `near` and `headroom` have in common. */
  readonly key: string;
  /** Metric that is 1 while the node is near an eviction. */
  readonly near: string;
  /** Metric of what is left until the threshold. */
  readonly headroom: string;
}

/** A line to add to an expression. It keeps what has been near for long enough, can't wait, or fires already. */
export function waited({ alert, key, near, headroom }: Waiting): string {
  const least = (vector: string): string => `min by (${key}) (${vector})`;
  const now = least(headroom);
  const [before, first] = [1, 2].map((spans) => least(`${headroom} offset ${spans * fallMinutes}m`));
  const spans = waitMinutes / fallMinutes;
  const lasted = `${least(`min_over_time(${near}[${waitMinutes}m])`)} == 1 and ${least(`${near} offset ${waitMinutes}m`)} == 1`;
  const outruns = `${now} < ${spans} * (${before} - ${now}) and ${now} < ${spans} * (${first} - ${before})`;
  const fires = `${least(near)} and on (cluster, node) ALERTS{alertname="${alert}",alertstate="firing"}`;
  return `\nand on (${key}) (${lasted} or ${outruns} or ${fires}) ${waitComment}`;
}

export function withoutDefaultWait(expr: string): string {
  return expr.replace(new RegExp(`\\n.* ${waitComment}`), '');
}
