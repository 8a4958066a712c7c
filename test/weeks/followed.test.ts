import { testFollowedWeeks } from './followed.ts';

testFollowedWeeks([1]);
