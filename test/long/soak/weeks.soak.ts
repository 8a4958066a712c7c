import { testWeeks } from '../weeks/run.ts';
import { chosenSeeds } from './seeds.ts';

const seeds = chosenSeeds('1-100');

testWeeks(seeds, { mustExercise: seeds.length >= 20 });
