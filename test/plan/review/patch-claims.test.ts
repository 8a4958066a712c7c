import { expect, test } from 'vitest';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, memory, mi, reviewOf, settings } from './sample-review.ts';

/** api uses 1000Mi and requests 200Mi. batch has no history. */
function patchesOf(kind: string, spec: PodSpec | undefined, { peaksMi = {}, freeMi = 1000 } = {}): string {
  const pods = [
    podOf({ name: 'api', workload: { kind, name: 'api' }, usageBytes: mi(1000), requestBytes: mi(200) }),
    podOf({ name: 'batch', usageBytes: mi(1000), requestBytes: mi(900) }),
  ];
  const sizes = { capacityBytes: mi(4096), allocatableBytes: mi(4000), workingSetBytes: mi(4096 - freeMi) };
  // The second node is room for a pod that no longer fits on the first.
  const snapshot = snapshotOf([nodeOf({ ...sizes, pods }), nodeOf({ ...sizes, name: 'n2' })], {
    peaks: { api: mi(1000) },
  });
  const hours = Object.entries<number>(peaksMi).map(
    ([name, peak]) => [name, Array(168).fill(mi(peak))] as const,
  );
  const facts = {
    ...noFacts,
    unchecked: [],
    specOf: () => spec,
    historyOf: () => ({ facts: {}, containerHours: () => new Map(hours) }),
  };
  return reviewPatches(reviewCapacity(snapshot, facts, settings));
}

function meshed(appMi: number, proxyMi: number): PodSpec {
  const spec = app(appMi);
  return { ...spec, containers: [...spec.containers, { name: 'istio-proxy', requests: memory(proxyMi) }] };
}

test('says why it is worth a restart, and names no victims', () => {
  expect(patchesOf('Deployment', app(200)).match(/^#.*/gm)).toEqual([
    '# Raises default/Deployment/api from 200Mi to 1150Mi. It peaked at 1000Mi in 7 days of data. The pool has room for its pod.',
    '# Merge this into its manifest, or use it as a patch for kustomize.',
  ]);
});

test('names the downtime of a StatefulSet with one pod', () => {
  expect(patchesOf('StatefulSet', app(200))).toContain('its only pod is down');
});

test.each([
  ['a Job', 'Job', app(200)],
  ['a bare pod', 'Pod', app(200)],
  ['unknown containers', 'Deployment', undefined],
])('claims no effect for %s, which no patch changes', (_what, kind, spec) => {
  const text = patchesOf(kind, spec);
  expect(text).not.toMatch(/Raises|Merge/);
  expect(text).toContain('# 1 workload without a patch: the change by hand adds');
});

test('claims no effect for the injected containers of a patched workload', () => {
  const text = patchesOf('Deployment', meshed(100, 100), { peaksMi: { app: 200, 'istio-proxy': 800 } });
  expect(text).toContain('from 200Mi to 330Mi');
  expect(text.split('\n').slice(0, 2)).toEqual([
    '# 1 workload: together this adds 130 MiB of requests.',
    '# 1 workload with injected containers: the change by hand adds 820 MiB of requests.',
  ]);
});

test.each([10, 1000])(
  'lowers no request if only a change by hand would make up for it, with %iMi free',
  (freeMi) => {
    const text = patchesOf('Deployment', meshed(190, 10), {
      peaksMi: { app: 10, 'istio-proxy': 990 },
      freeMi,
    });
    expect(text).toContain('istio-proxy: 1139Mi, to be set in Istio');
    expect(text).not.toContain('memory:');
  },
);

test('does not claim to lower the limit of a Job', () => {
  const pod = {
    name: 'api',
    workload: { kind: 'Job', name: 'api' },
    requestBytes: mi(400),
    usageBytes: mi(90),
  };
  expect(reviewPatches(reviewOf(pod, app(400, 400), {}, true))).not.toContain('this lowers the limits');
});
