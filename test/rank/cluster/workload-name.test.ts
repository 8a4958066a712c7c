import { expect, test } from 'vitest';
import {
  ofNamedWorkload,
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

const run = (kind: string, name: string) => ({ namespace: 'shop', workload: { kind, name } });

test.each([
  ['api', 'Job/api-x7k2p', true],
  ['shop/api', 'Workflow/api-1798520400', true],
  ['job/api', 'Job/api-29000000', true],
  ['cj/api', 'Job/api-29000000', true],
  ['shop/ScaledJob/api', 'Job/api-x7k2p', true],
  ['shop/api:8gi', 'Pod/api-u7ykw0ai', true],
  ['shop/api:exec', 'Job/api-x7k2p', false],
  ['deploy/api', 'Job/api-x7k2p', false],
  ['cj/api', 'Workflow/api-x7k2p', false],
  ['other/api', 'Job/api-x7k2p', false],
  ['api', 'Job/api-migrate', false],
  ['api', 'Deployment/api-https', false],
])('"%s" names the run %s: %s', (text, path, isNamed) => {
  const [kind = '', name = ''] = path.split('/');
  expect(workloadMatcher(text)(run(kind, name))).toBe(isNamed);
});

test('a name means runs only if no workload has it', () => {
  const [service, job] = [run('Deployment', 'api'), run('Job', 'api-x7k2p')];
  expect(ofNamedWorkload([service, job], 'api')).toEqual([service]);
  expect(ofNamedWorkload([job], 'api')).toEqual([job]);
});
