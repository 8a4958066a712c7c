/** An import of one file by another, both as paths from the top of the repository. */
export type Edge = readonly [from: string, to: string];

/** The shortest circle through each node that is on one, each circle once. */
function circlesIn(edges: readonly Edge[]): string[][] {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of edges) targets.set(from, (targets.get(from) ?? new Set<string>()).add(to));
  const circles = new Map<string, string[]>();
  for (const start of targets.keys()) {
    const ways = new Map([[start, [start]]]);
    for (const [last, way] of ways) {
      if (targets.get(last)?.has(start)) {
        circles.set(way.toSorted().join(), [...way, start]);
        break;
      }
      for (const next of targets.get(last) ?? []) if (!ways.has(next)) ways.set(next, [...way, next]);
    }
  }
  return [...circles.values()];
}

export function fileCircles(edges: readonly Edge[]): string[] {
  return circlesIn(edges).map((circle) => circle.join(' → '));
}

/**
 * An import between two folders, seen from the folder that holds both. A subfolder counts with all that is in it, and the
 * folder's own files count as one more part.
 */
function betweenFolders([from, to]: Edge): Edge | undefined {
  const [a = [], b = []] = [from, to].map((file) => file.split('/').slice(0, -1));
  if (a.join() === b.join()) return undefined;
  let shared = 0;
  while (a[shared] === b[shared]) shared++;
  return [a.slice(0, shared + 1).join('/'), b.slice(0, shared + 1).join('/')];
}

/** Each step of a circle is shown with one import that causes it. */
export function folderCircles(edges: readonly Edge[]): string[] {
  const steps = edges.flatMap((edge) => {
    const folders = betweenFolders(edge);
    return folders === undefined ? [] : [{ edge, folders }];
  });
  const causeOf = (from: string | undefined, to: string): string | undefined =>
    steps.find(({ folders }) => folders[0] === from && folders[1] === to)?.edge.join(' → ');
  return circlesIn(steps.map(({ folders }) => folders)).map((circle) =>
    circle
      .slice(1)
      .map((to, index) => causeOf(circle[index], to))
      .join(', but '),
  );
}
