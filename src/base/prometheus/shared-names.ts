import type { Labels, SharedNames } from './client.ts';

/** Replaces values with their known copies, in place, and adds the others. */
export function shareNames(labels: Labels, names: SharedNames): void {
  for (const label in labels) {
    const name = labels[label] as string;
    const known = names.get(name);
    if (known === undefined) names.set(name, name);
    else (labels as Record<string, string>)[label] = known;
  }
}
