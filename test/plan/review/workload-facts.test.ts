import { expect, test } from 'vitest';
import { joinWorkloadFacts } from '../../../src/rank/cluster/workloads/workload-facts.ts';
import { type ReviewInputId, reviewInputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import type { CollectedReview } from '../../../src/rank/inputs/refresh/collect.ts';
import { podOf } from '../../rank/ranking/sample-snapshot.ts';

const keys = {
  cluster: undefined,
  namespace: 'namespace',
  pod: 'pod',
  container: 'container',
  node: 'node',
  uid: 'uid',
};
const ofApp = { namespace: 'default', pod: 'api', uid: 'uid-api', container: 'app' };
const answered: Partial<Record<ReviewInputId, { labels: Record<string, string>; value: number }[]>> = {
  containers: [{ labels: ofApp, value: 1 }],
  requests: [{ labels: { ...ofApp, resource: 'memory' }, value: 1024 }],
  limits: [{ labels: { ...ofApp, resource: 'memory' }, value: 2048 }],
};

function collected(samples: typeof answered): CollectedReview {
  const rows = reviewInputIds.map((id) => {
    const own = samples[id] ?? [];
    const outcome = own.length > 0 ? 'ok' : 'empty';
    return [id, { outcome, samples: own, keys, error: undefined }];
  });
  return {
    rows: Object.fromEntries(rows) as CollectedReview['rows'],
  };
}

test('the containers of a pod are known if requests and limits are', () => {
  const facts = joinWorkloadFacts(collected(answered));
  expect(facts.specOf(podOf({ name: 'api' }))?.containers.map(({ name }) => name)).toEqual(['app']);
  expect(facts.specOf(podOf({ name: 'api', uid: 'another' }))).toBeUndefined();
});

test('limits that are not exported do not count as unset', () => {
  const facts = joinWorkloadFacts(collected({ ...answered, limits: [] }));
  expect(facts.specOf(podOf({ name: 'api' }))).toBeUndefined();
  expect(facts.unchecked).toMatchObject([
    { fact: 'review_details', metrics: ['kube_pod_container_resource_limits'] },
  ]);
});

test('if no container requests memory, none has a memory limit', () => {
  const requests = [{ labels: { ...ofApp, resource: 'cpu' }, value: 0.1 }];
  const facts = joinWorkloadFacts(collected({ ...answered, requests, limits: [] }));
  expect(facts.specOf(podOf({ name: 'api' }))?.containers.map(({ name }) => name)).toEqual(['app']);
  expect(facts.unchecked).toEqual([]);
});
