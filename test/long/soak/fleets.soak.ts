import { testFleetSeeds } from '../simulation/fleet-run.ts';
import { chosenSeeds } from './seeds.ts';

testFleetSeeds(chosenSeeds('1-100'));
