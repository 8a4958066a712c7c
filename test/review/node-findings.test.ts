import { expect, it } from 'vitest';
import { findAll, nodeFindings } from '../../src/review/findings.ts';

const gibibyte = 2 ** 30;
const fullNode = {
  capacityBytes: 16 * gibibyte,
  allocatableBytes: 15 * gibibyte,
  requestsBytes: 6 * gibibyte,
  workingSetBytes: 15.5 * gibibyte,
};

it.each([
  ['pods within their requests', 5, /used, 10\.5 GiB outside pods$/, 'find what uses memory outside pods'],
  ['pods just over their requests', 7, /used, 8\.5 GiB outside pods$/, 'find what uses memory outside pods'],
  ['pods far over their requests', 14, /is used$/, 'raise requests that are exceeded'],
  ['pods of unknown usage', undefined, /is used$/, 'raise requests that are exceeded'],
])('names the larger cause of a full node with %s', (_, podsGibibytes, numbers, remedy) => {
  const podsBytes = podsGibibytes && podsGibibytes * gibibyte;
  expect(findAll(nodeFindings, { ...fullNode, podsBytes })).toMatchObject([
    { numbers: expect.stringMatching(numbers), remedy: expect.stringContaining(remedy) },
  ]);
});
