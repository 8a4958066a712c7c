import { expect, test } from 'vitest';
import { scoreLeaks, scoreRequests, weeksOf } from '../../../scripts/sizing/score.ts';
import { parseTrace } from '../../../scripts/sizing/trace.ts';

const row = (name: string, at: (hour: number) => number) =>
  [name, ...Array.from({ length: 240 }, (_, hour) => at(hour))].join(',');

test('scores a week of a trace by the days after it', () => {
  const later = (peak: number) => row(`to-${peak}`, (hour) => (hour === 168 ? peak : 1000));
  // A flat line at 1000 MiB requests 1120 MiB, and 1150 MiB by KRR's formula.
  const trace = parseTrace([row('name', (hour) => hour * 60), ...[1120, 1121, 1151].map(later)].join('\n'));
  expect(scoreRequests(trace)).toMatchObject({
    evictrank: { weeks: 3, exceeded: '66.7%', memory: '97.4%' },
    "KRR's formula": { exceeded: '33.3%', memory: '100.0%' },
  });
  expect(scoreLeaks(trace.flatMap(weeksOf))).toEqual({
    unchanged: '0.0%',
    'grows by 40%': '0.0%',
    doubles: '100.0%',
  });
});

test('reads the peak of each hour, and keeps gaps', () => {
  expect(parseTrace('name,0,30,60,120\r\na,2,1,,0\r\n')).toEqual([[2 * 2 ** 20, Number.NaN, 0]]);
});

test.each([
  ['', /line 1 must have/],
  ['name,0,5\na,1', /line 2 has 1 values, but the header has 2/],
  ['name,0,5\na,1,2Gi', /line 2: "2Gi" is not a number/],
])('refuses the trace %j', (text, message) => {
  expect(() => parseTrace(text)).toThrow(message);
});
