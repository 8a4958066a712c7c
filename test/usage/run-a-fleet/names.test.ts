import { expect, it } from 'vitest';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';
import { fileNameIn } from '../../../src/rank/cluster/names/names.ts';
import { searchMatcher } from '../../../src/rank/cluster/names/workload-name.ts';
import { killLeadOf } from '../../../src/show/answers/incidents/kill-lead.ts';

it.each([
  ['west/shop/api', ['west']],
  ['West/shop/deploy/api', ['west']],
  ['west/ap', ['west']],
  ['shop/api', ['west', 'east']],
  ['west', []],
])('a search for %s finds the workload in %j', (text, clusters) => {
  const workload = { kind: 'Deployment', name: 'api' };
  const isFound = (cluster: string) =>
    searchMatcher(text)({ cluster, namespace: 'shop', name: 'api', workload });
  expect(['west', 'east'].filter(isFound)).toEqual(clusters);
});

it("doesn't count the kills of another cluster", () => {
  const killIn = (cluster: string) =>
    ({ cluster, namespace: 'shop', name: 'api-1', container: 'app', cause: 'oom_killed' }) as PodEnd;
  const last = killIn('west');
  const lead = killLeadOf(last, { kills: [last, killIn('east'), killIn('east')], isComplete: true }, {});
  expect(lead.reason).toBe('container app, once.');
  expect(lead.cause).toContain('It was also killed in east.');
});

it.each([
  [undefined, 'review.html'],
  ['prod-eu', 'review-prod-eu.html'],
  ['arn:aws:eks/"$&', 'review-arn_aws_eks_.html'],
])('names the download of the cluster %s', (cluster, name) => {
  expect(fileNameIn('review.html', cluster)).toBe(name);
});
