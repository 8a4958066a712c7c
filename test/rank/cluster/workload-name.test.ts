import { expect, test } from 'vitest';
import {
  podOrWorkloadMatcher,
  searchMatcher,
  workloadMatcher,
} from '../../../src/rank/cluster/names/workload-name.ts';

const pod = (kind: string, namespace = 'shop') => ({
  namespace,
  name: 'api-1',
  workload: { kind, name: 'api' },
});

test.each([
  ['Deployment', 'deploy Deployment deployments deployment.apps deployments.v1.apps shop/deploy'],
  ['StatefulSet', 'sts statefulset.apps'],
  ['DaemonSet', 'ds daemonsets'],
  ['CronJob', 'cj cronjob.batch'],
  ['Kafka', 'kafka kafkas.example.com shop/Kafka'],
])('a %s is named as in kubectl', (kind, spellings) => {
  for (const spelling of spellings.split(' ')) {
    for (const matcher of [workloadMatcher, podOrWorkloadMatcher, searchMatcher]) {
      expect([pod(kind), pod('Job')].map(matcher(`${spelling}/api`)), spelling).toEqual([true, false]);
    }
  }
});

test.each(['deploy/ap', 'deploy/', 'other/api', 'other/deploy/api', 'shop/deploy/api/x', ''])(
  '"%s" is another workload',
  (text) => {
    expect(workloadMatcher(text)(pod('Deployment'))).toBe(false);
  },
);

test('a namespace can have the name of a kind', () => {
  expect(workloadMatcher('jobs/api')(pod('Deployment', 'jobs'))).toBe(true);
  expect(podOrWorkloadMatcher('jobs/api-1')(pod('Deployment', 'jobs'))).toBe(true);
});
