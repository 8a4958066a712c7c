/** Reads the text of evictrank's `/metrics`, as a scrape does. */

/** The value of each series, by its id: the name with the labels in braces. */
export function samplesIn(text: string): ReadonlyMap<string, number> {
  const samples = new Map<string, number>();
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    const end = line.lastIndexOf(' ');
    samples.set(line.slice(0, end), Number(line.slice(end + 1)));
  }
  return samples;
}

/** Labels of the demo cluster contain no quotes. @param target the labels that a series gets unless it has them. */
export function labelsOf(id: string, target: Readonly<Record<string, string>>): Record<string, string> {
  const labels = [...id.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
  return { __name__: id.replace(/\{.*/, ''), ...target, ...Object.fromEntries(labels) };
}
