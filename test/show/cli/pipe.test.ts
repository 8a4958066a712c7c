import { afterAll, expect, test } from 'vitest';
import { commands } from '../../../src/show/cli/program.ts';
import { lastRelease, recorded } from '../../released/releases.ts';
import { pipeAndTerminal } from './pipe.ts';

const { expectSameWords, expectMoreRows, end } = pipeAndTerminal(Date.parse('2027-01-05T00:00:00Z'));
afterAll(end);

const stored = `${recorded}/${lastRelease}`;
const snapshot = `--snapshot=${stored}/snapshot-peaks.json.gz`;
const lines = [
  ...[
    ...['', '--verbose', 'nodes --verbose', 'nodes -o wide', 'nodes --no-headers'],
    ...['pods -n shop', 'pods --sort-by=ratio', 'pods -o wide', 'pods --no-headers', 'pods --signal=disk'],
    ...['ip-10-0-1-61', 'node ip-10-0-2-101 --verbose', 'node'],
    ...['why shop/checkout', 'deploy/checkout', 'pod prod/api-7d9f', 'pod prod/api-7d9f --verbose'],
    ...['review', 'review --verbose', 'review -o wide', 'simulate 2Gi', 'protect -n prod'],
    ...['lose-node ip-10-0-1-8', `admit -f ${recorded}/inputs/deployment.json`],
  ].map((line) => `${line} ${snapshot}`.trim()),
  `evictions --pods=${stored}/pods-evicted.json`,
  `evictions --kills --pods=${stored}/pods-killed.json`,
  `thresholds ${recorded}/inputs/kubelet.yaml`,
  'alerts',
  'options',
  'completion bash',
];

test.each(lines)('a pipe gets the words that a terminal gets: %s', (line) =>
  expectSameWords(...line.split(' ')),
);

test.each(['pods', 'nodes'])('a pipe gets the rows of %s that a terminal leaves out', (command) =>
  expectMoreRows(command, snapshot),
);

test('a pipe gets the words that a terminal gets for a message', () =>
  expectSameWords(
    'message',
    'The node was low on resource: memory. Threshold quantity: 100Mi, available: 84Mi.',
  ));

test('every command that prints an answer is compared', () => {
  const compared = ['message', ...lines.map((line) => line.split(' ')[0])];
  // The first two need a Prometheus, so pipe.slow.test.ts has them. The other two print no answer.
  const others = Object.keys(commands).filter((name) => !compared.includes(name));
  expect(others).toEqual(['backtest', 'check', 'snapshot', 'serve']);
});
