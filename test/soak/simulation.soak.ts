import { testSeeds } from '../simulation/run.ts';

/** EVICTRANK_SEEDS chooses others, such as `17` or `3,301-900`. */
const seeds = (process.env.EVICTRANK_SEEDS ?? '1-300').split(',').flatMap((part) => {
  const [first = 0, last = first] = part.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
});

testSeeds([...new Set(seeds)], { mustExercise: seeds.length >= 20 });
