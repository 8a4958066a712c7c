/** Which revisions of a workload were rolled back. */

/** A ReplicaSet, or the image of a container. */
export interface Revision {
  readonly name: string;
  /** Revisions of one line replace each other: all ReplicaSets, or the images of one container. */
  readonly line: string;
  /** The hours in which it had pods, oldest first. The present counts as one more hour after the last. */
  readonly hours: readonly number[];
}

/** A release may be tried twice. One that returns more often is part of a schedule. */
const mostTries = 2;

const firstOf = ({ hours }: Revision): number => hours[0] ?? Infinity;
const lastOf = ({ hours }: Revision): number => hours.at(-1) ?? -Infinity;

/** Revisions that ended, and were followed only by ones that had run before them. That includes aborted canaries. */
export function findRolledBack(revisions: readonly Revision[]): Revision[] {
  return revisions.filter((revision) => {
    const { line, hours } = revision;
    const next = revisions.filter((one) => one.line === line && one.hours.includes(lastOf(revision) + 1));
    const tries = hours.filter((hour, i) => hours[i - 1] !== hour - 1).length;
    return tries <= mostTries && next.length > 0 && next.every((one) => firstOf(one) < firstOf(revision));
  });
}

/** The revisions that ran in an hour, but no longer run. Empty if one that still runs may have caused its peak. */
export function earlierRevisionsAt(revisions: readonly Revision[], hour: number, present: number): string[] {
  const running = revisions.filter(({ hours }) => hours.includes(hour));
  const unchanged = new Set(running.filter((one) => lastOf(one) === present).map(({ line }) => line));
  return running.filter(({ line }) => !unchanged.has(line)).map(({ name }) => name);
}

/** What the revisions of a workload mean for its peak. */
export interface RevisionNotes {
  /** Of the peak's hour. Empty if the peak is from the current revision, or that is unknown. */
  readonly peakRevisions: readonly string[];
  /** Their usage doesn't count. */
  readonly rolledBack: readonly string[];
}
