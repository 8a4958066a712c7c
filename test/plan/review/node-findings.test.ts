import { describe, expect, it } from 'vitest';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { findAll, memoryOfNode, nodeFindings } from '../../../src/plan/review/findings.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { clusterWith } from '../../explain/dangers/sample-clusters.ts';
import { settings } from './sample-review.ts';

const ofSystem = 'find what uses memory outside pods';
const ofPods = 'raise requests that are exceeded';

describe.each([1, 5])('with %i equally full nodes, the review and the dangers name one cause', (length) => {
  it.each([
    ['within their requests', 900, 'outside_pods', /used, 3(\.0)? GiB outside pods$/, ofSystem],
    ['just over their requests', 1050, 'outside_pods', /used, 2\.8 GiB outside pods$/, ofSystem],
    ['far over their requests', 3600, 'pod', /is used$/, ofPods],
  ])('for pods %s', (_, memory, type, numbers, step) => {
    const pods = (i: number) => [{ name: `p${i}`, memory, request: 1000 }];
    const snapshot = clusterWith(
      ...Array.from({ length }, (_node, i) => ({ name: `n${i}`, system: 3950 - memory, pods: pods(i) })),
    );
    const { nodes, cluster } = reviewCapacity(snapshot, noFacts, settings);
    const remedy = expect.stringContaining(step);
    expect(findDangers(snapshot)[0]?.cause.type).toBe(type);
    expect(nodes[0]?.findings).toMatchObject([{ numbers: expect.stringMatching(numbers), remedy }]);
    expect(cluster.findings.at(-1)).toMatchObject({ remedy });
  });
});

it('finds a full node whose pods have unknown usage, without blaming the system', () => {
  const { nodes } = clusterWith({ name: 'n', system: 3800, pods: [{ name: 'p' }] });
  const findings = nodes.flatMap((node) =>
    findAll(nodeFindings, { ...memoryOfNode(node), podsBytes: undefined, outsideBytes: undefined }),
  );
  expect(findings).toMatchObject([{ remedy: expect.stringContaining(ofPods) }]);
});
