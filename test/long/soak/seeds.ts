/** EVICTRANK_SEEDS chooses others than the usual ones, such as `17` or `3,301-900`. */
export function chosenSeeds(usual: string): number[] {
  const seeds = (process.env.EVICTRANK_SEEDS ?? usual).split(',').flatMap((part) => {
    const [first = 0, last = first] = part.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
  return [...new Set(seeds)];
}
