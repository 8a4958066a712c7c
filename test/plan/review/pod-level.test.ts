import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { app, memory, mi, reviewOf } from './sample-review.ts';

const requests = (mebibytes: number) => ({ requests: { memory: `${mebibytes}Mi` } });
const both = (mebibytes: number) => ({ ...requests(mebibytes), limits: { memory: `${mebibytes}Mi` } });

// The peak is 100Mi, and the margin 15%.
test.each([
  ['is raised', 30, 1000, app(10), false, requests(115)],
  ['is lowered', 400, 1000, app(10), false, requests(115)],
  ['stays above the requests of the containers', 400, 1000, app(200), false, requests(200)],
  ['stays within its limit', 30, 105, app(10), false, requests(105)],
  ['raises its limit if allowed', 30, 105, app(10), true, both(115)],
  ['stays equal to its limit', 400, 400, app(10), true, both(115)],
  ['keeps a limit that a container needs', 400, 400, app(10, 300), true, undefined],
])('a pod-level request %s', (_what, request, limit, containers, changesLimits, resources) => {
  const workload = { kind: 'Deployment', name: 'api' };
  const pod = { name: 'api', workload, usageBytes: mi(90), requestBytes: mi(request) };
  const spec = { ...containers, resources: { requests: memory(request), limits: memory(limit) } };
  const patch = parse(reviewPatches(reviewOf(pod, spec, {}, changesLimits)));
  expect(patch?.spec.template.spec).toEqual(resources && { resources });
});
