import { testSeeds } from '../simulation/run.ts';
import { chosenSeeds } from './seeds.ts';

const seeds = chosenSeeds('1-300');

testSeeds(seeds, { mustExercise: seeds.length >= 20 });
