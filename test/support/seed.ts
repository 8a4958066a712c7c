import { configureGlobal } from 'fast-check';

// Property tests get the same inputs in every run, except in a longer search. A failure prints its seed.
if (process.env.EVICTRANK_FUZZ_RUNS === undefined) configureGlobal({ seed: 1 });
