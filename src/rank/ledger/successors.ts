/** Which of today's containers does the work of one that is gone. No series says so, but a renamed container keeps its size. */

/** Requests or limits by container; undefined = it has none. */
export type ContainerSizes = ReadonlyMap<string, number | undefined>;

/** A container with less than this share of another one's size replaces it with a different program. */
const minShare = 0.25;

/** Several containers count as merged into one if that one has at least this share of their total size. */
const mergedShare = 0.75;

/**
 * Returns today's name of each renamed container, by its earlier name. The containers with the most similar sizes are paired
 * first, and an unknown size counts as equal. If no container of the earlier pod kept its name, at least one counts as renamed.
 * @param earlier all containers of an earlier pod.
 */
export function findSuccessors(earlier: ContainerSizes, today: ContainerSizes): Map<string, string> {
  const gone = [...earlier].filter(([name]) => !today.has(name));
  const added = [...today].filter(([name]) => !earlier.has(name));
  const pairs = gone
    .flatMap(([from, before]) =>
      added.map(([to, now]) => ({ from, to, before, now, share: before && now ? now / before : 1 })),
    )
    .sort((a, b) => Math.abs(Math.log(a.share)) - Math.abs(Math.log(b.share)));
  const successors = new Map<string, string>();
  const takenBytes = new Map<string, number>();
  for (const { from, to, before = 0, now = Infinity, share } of pairs) {
    const taken = takenBytes.get(to);
    const isNothingLeft = gone.length === earlier.size && successors.size === 0;
    const fits = taken === undefined ? share >= minShare : now >= (taken + before) * mergedShare;
    if (successors.has(from) || !(fits || isNothingLeft)) continue;
    successors.set(from, to);
    takenBytes.set(to, (taken ?? 0) + before);
  }
  return successors;
}
