import { testFollowedWeeks } from '../weeks/followed.ts';
import { chosenSeeds } from './seeds.ts';

testFollowedWeeks(chosenSeeds('1-100'));
