import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { podRequest } from '../../../src/base/kubelet/request.ts';
import { chooseWorkloads, type SortKey } from '../../../src/plan/review/choice.ts';
import { editedResourceOf } from '../../../src/plan/review/edited-resource.ts';
import { dangerOf, reviewCapacity, type WorkloadReview } from '../../../src/plan/review/review.ts';
import { workloadFindings } from '../../../src/plan/review/workload-findings.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { reviewMarkdown } from '../../../src/show/cli/review/text.ts';
import { findingList } from '../../../src/show/report/finding-list.ts';
import { reviewNotes } from '../../../src/show/report/head.ts';
import { reviewHtml } from '../../../src/show/report/html.tsx';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { columnsOf, foundIn } from '../../../src/show/report/text.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, reviewOf, settings } from './sample-review.ts';

const pod = { name: 'api', requestBytes: mi(400), usageBytes: mi(90) };

test('the table of workloads marks a distance that may be notably longer', () => {
  const pods = [
    podOf({ name: 'cache', requestBytes: 0, usageBytes: mi(1000), rssBytes: mi(100) }),
    podOf({ ...pod, rssBytes: pod.usageBytes }),
  ];
  const node = nodeOf({
    capacityBytes: mi(4096),
    allocatableBytes: mi(4096),
    workingSetBytes: mi(1096),
    pods,
  });
  const review = reviewCapacity(snapshotOf([node]), noFacts, settings);
  const column = columnsOf(review).find(({ title }) => title === 'Evicted after');
  expect(Object.fromEntries(review.workloads.map((one) => [one.workload.name, column?.text(one)]))).toEqual({
    cache: '3000Mi',
    api: '≥ 3100Mi',
  });
});

describe('patches', () => {
  test.each<[string, PodSpec, object]>([
    ['change only the request if the limit is above it', app(400, 800), { requests: { memory: '115Mi' } }],
    [
      'change an equal limit, too',
      app(400, 400),
      { requests: { memory: '115Mi' }, limits: { memory: '115Mi' } },
    ],
    [
      'raise a limit that would be below the request',
      app(50, 60),
      { requests: { memory: '115Mi' }, limits: { memory: '115Mi' } },
    ],
  ])('%s with --limits', (_what, spec, resources) => {
    const requestBytes = quantityToNumber(podRequest(spec, 'memory'));
    const [document] = parseAllDocuments(reviewPatches(reviewOf({ ...pod, requestBytes }, spec, {}, true)));
    expect(document?.toJS()).toEqual({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'api', namespace: 'default' },
      spec: { template: { spec: { containers: [{ name: 'app', resources }] } } },
    });
  });

  test('keep limits by default, and list the workloads that they limit', () => {
    const patchesOf = (request: number, limit: number): string =>
      reviewPatches(reviewOf({ ...pod, requestBytes: mi(request) }, app(request, limit)));
    const heldBack = /Held back by their limits \(--raise-limits raises them\): default\/Deployment\/api/;
    expect(patchesOf(400, 400)).toMatch(/--keep-limits frees 285 MiB\): default\/Deployment\/api/);
    expect(patchesOf(400, 400)).not.toContain('--raise-limits');
    expect(parseAllDocuments(patchesOf(400, 400))[0]?.toJS() ?? null).toBeNull();
    expect(patchesOf(50, 60)).toMatch(heldBack);
    expect(patchesOf(50, 60)).toContain('memory: 60Mi');
  });

  test('ask for no higher limit if a limit holds back a cut, even if the pod as a whole needs more', () => {
    const review = reviewOf(pod, app(400, 400));
    const workloads = review.workloads.map((one) => ({
      ...one,
      recommendation: { ...one.recommendation, requestBytes: mi(450) } as WorkloadReview['recommendation'],
    }));
    const patches = reviewPatches({ ...review, workloads });
    expect(patches).toContain('--keep-limits');
    expect(patches).not.toContain('--raise-limits');
  });

  test('lower no request on the first day', () => {
    const review = reviewOf(pod, app(400));
    const workloads = review.workloads.map((one) => ({
      ...one,
      hourly: one.hourly && { ...one.hourly, observedHours: 10 },
    }));
    expect(reviewPatches({ ...review, workloads })).toBe('# Nothing to change.\n');
  });

  test('are omitted if the containers do not add up to the request, as with pod-level resources', () => {
    const text = reviewPatches(reviewOf({ ...pod, requestBytes: mi(2048) }, app(512)));
    expect(text).toMatch(/# .*2048Mi → 115Mi per pod\n# .*pod-level resources: set it by hand/);
    expect(parseAllDocuments(text)[0]?.toJS() ?? null).toBeNull();
  });

  test('omit injected containers, and name where to set them', () => {
    const spec = { ...app(400), containers: [...app(400).containers, { name: 'istio-proxy' }] };
    const text = reviewPatches(reviewOf(pod, spec));
    expect(text).toMatch(/# {3}istio-proxy: .*sidecar\.istio\.io\/proxyMemory/);
    expect(parseAllDocuments(text)[0]?.toJS()).not.toHaveProperty('spec.template.spec.containers.1');
  });

  test.each([
    [110, undefined],
    [400, '115Mi'],
  ])('keep the share of an injected sidecar in a container that requests %iMi', (request, patched) => {
    const spec = { ...app(request), containers: [...app(request).containers, { name: 'istio-proxy' }] };
    const review = reviewOf({ ...pod, requestBytes: mi(request) }, spec);
    const workloads = review.workloads.map((one) => ({
      ...one,
      containers: one.containers.map((part) => ({
        ...part,
        recommendedRequestBytes: mi(part.name === 'app' ? 70 : 45),
      })),
    }));
    expect(/memory: (\w+)/.exec(reviewPatches({ ...review, workloads }))?.[1]).toBe(patched);
  });

  test('say so if nothing needs to change', () => {
    expect(reviewPatches(reviewOf({ ...pod, requestBytes: mi(115) }, app(115)))).toBe(
      '# Nothing to change.\n',
    );
  });

  test('have a total without the workloads that must be changed by hand', () => {
    const review = reviewOf(pod, app(400));
    const bare = reviewOf({ ...pod, requestBytes: mi(15), workload: { kind: 'Pod', name: 'api' } }, app(15));
    const text = reviewPatches({ ...review, workloads: [...review.workloads, ...bare.workloads] });
    expect(text.split('\n').slice(0, 2)).toEqual([
      '# 1 workload: together this frees 285 MiB of requests.',
      '# 1 workload without a patch: the change by hand adds 100 MiB of requests.',
    ]);
  });

  test('name the resource that users edit, and not the one that its operator generates', () => {
    const kind = 'StrimziPodSet';
    const text = reviewPatches(reviewOf({ ...pod, workload: { kind, name: 'api' } }, app(400)));
    expect(text.replaceAll(/\s*\n#\s*/g, ' ')).toContain('set this in its KafkaNodePool');
    expect(editedResourceOf({ kind, name: 'events-connect' })).toBe('KafkaConnect/events');
    expect(editedResourceOf({ kind, name: 'main-kafka' })).toBe('Kafka/main, or its KafkaNodePool');
  });

  test.each(['Rollout', 'EphemeralRunner'])('say that the kind %s is edited by hand', (kind) => {
    const text = reviewPatches(reviewOf({ ...pod, workload: { kind, name: 'api' } }, app(400)));
    expect(text.replaceAll(/\s*\n#\s*/g, ' ')).toContain(`edit the ${kind}`);
    expect(text).not.toContain("can't be changed");
  });

  test.each(['Job', 'Pod'])('only list the recommendation for a %s', (kind) => {
    const text = reviewPatches(reviewOf({ ...pod, workload: { kind, name: 'api' } }, app(400)));
    expect(text).toMatch(kind === 'Pod' ? 'it has no template' : "a Job can't be changed");
    expect(parseAllDocuments(text).every((document) => document.toJS() === null)).toBe(true);
  });
});

describe('malicious names', () => {
  const name = '<img src=x onerror=alert(1)>|`a`';
  const review = reviewOf({ ...pod, name }, app(400), {
    waitingPods: [{ cluster: undefined, namespace: 'a', name, requestBytes: mi(99_999) }],
  });

  test('stay text in the HTML report', () => {
    const html = reviewHtml(review, 0);
    expect(html).not.toContain('<img');
    expect(html).toContain('&lt;img src=x onerror=alert(1)');
  });

  test('add no cell and no tag to the Markdown report', () => {
    const markdown = reviewMarkdown(review, 0);
    expect(markdown).not.toMatch(/[^\\]<img/);
    expect(markdown).toContain('\\<img src=x onerror=alert(1)\\>\\|\\`a\\`');
  });
});

test('the HTML report loads nothing from the network and runs no script', () => {
  const html = reviewHtml(reviewOf(pod, app(400)), 0);
  expect(html).not.toMatch(/<script|https?:|url\(|@import|<link/i);
  expect(html).toContain("default-src 'none'");
});

describe('the choice of workloads', () => {
  const choice = { namespaces: [], kinds: [], findings: [], sort: 'danger', top: undefined } as const;
  const review = reviewOf(pod, app(400));

  test.each([
    ['keeps all without filters', {}, 1],
    ['keeps those of a namespace', { namespaces: ['default'] }, 1],
    ['drops those of other namespaces', { namespaces: ['shop'] }, 0],
    ['ignores the case of kinds, like kubectl', { kinds: ['deployment'] }, 1],
    ['keeps those with a finding', { findings: ['over_requested'] }, 1],
    ['drops those without it', { findings: ['no_request'] }, 0],
  ])('%s', (_what, wanted, count) => {
    expect(chooseWorkloads(review, { ...choice, ...wanted }).workloads).toHaveLength(count);
  });
});

describe('the order of workloads', () => {
  const request = { a: 300, b: 100, c: 200 } as const;
  const peak = { a: 100, b: 200, c: undefined } as const;
  const names = ['a', 'b', 'c'] as const;
  const snapshot = snapshotOf(
    [nodeOf({ pods: names.map((name) => podOf({ name, requestBytes: mi(request[name]) })) })],
    {
      peaks: Object.fromEntries(
        names.flatMap((name) => (peak[name] === undefined ? [] : [[name, mi(peak[name])]])),
      ),
    },
  );
  const review = reviewCapacity(snapshot, noFacts, settings);
  const order = (sort: SortKey) =>
    chooseWorkloads(review, { namespaces: [], kinds: [], findings: [], sort, top: undefined }).workloads.map(
      ({ workload }) => workload.name,
    );

  test.each<[SortKey, string[]]>([
    ['danger', ['b', 'a', 'c']],
    ['freed', ['a', 'b', 'c']],
    ['added', ['b', 'a', 'c']],
    ['name', ['a', 'b', 'c']],
  ])('by %s has the largest first and the unknown last', (sort, expected) => {
    expect(order(sort)).toEqual(expected);
  });
});

test('workloads in danger are sorted by how soon they are evicted, OOM-killed ones first, unknown last', () => {
  const [one] = reviewOf(pod, app(400)).workloads;
  const danger = (oomKills: number, atLeast?: number) =>
    dangerOf({
      ...(one as WorkloadReview),
      isInDanger: true,
      oomKills,
      evictedAfter: { atLeast, atMost: atLeast },
    });
  const expected = [danger(1, 0), danger(9, mi(5)), danger(1), danger(0, 0), danger(0, mi(5)), danger(0)];
  expect(expected.toSorted((a, b) => b - a)).toEqual(expected);
  expect(new Set(expected).size).toBe(expected.length);
});

test('findings about nodes and the cluster are left out if workloads are filtered', () => {
  const waitingPods = [{ cluster: undefined, namespace: 'a', name: 'huge', requestBytes: mi(99_999) }];
  const review = reviewOf(pod, app(400), { waitingPods });
  const choice = { namespaces: [], kinds: [], findings: [], sort: 'danger', top: 1 } as const;
  const subjects = (wanted: object) =>
    foundIn(chooseWorkloads(review, { ...choice, ...wanted })).map(([subject]) => subject);
  expect(subjects({})).toContain('cluster');
  for (const filter of [{ namespaces: ['x'] }, { kinds: ['Job'] }, { findings: ['one_spike'] }]) {
    expect(subjects(filter)).toEqual([]);
  }
});

test.each<[string, PodSpec, RegExp, boolean]>([
  [
    'both causes, if its peak is far from its limit',
    app(400, 512),
    /^killed once at its limit of 512 MiB or on a full node; /,
    true,
  ],
  [
    'the memory of its node, if it has no limit',
    app(400),
    /^killed once without a limit, because its node /,
    false,
  ],
  ['an unknown cause', { containers: [], initContainers: [] }, /^killed once; /, false],
])('an OOM kill is explained by %s', (_what, spec, numbers, raisesLimit) => {
  const [one] = reviewOf(pod, spec).workloads;
  const subject = {
    ...(one as WorkloadReview),
    oomKills: 1,
    killedAtLimitBytes: raisesLimit ? mi(512) : undefined,
    outlivedBy: 0,
    nodeSizes: [],
    defaultRequestsBytes: [],
    margin: 0,
  };
  const found = workloadFindings.oom_killed.find(subject);
  expect(found?.numbers).toMatch(numbers);
  expect(found?.remedy.includes('raise the limit')).toBe(raisesLimit);
});

test.each(Object.entries(workloadFindings))(
  '--finding accepts the id and the title of %s',
  (id, { title }) => {
    for (const name of [
      id,
      title,
      title.toUpperCase(),
      title.replaceAll('-', ' '),
      title.replaceAll(' ', '-'),
    ]) {
      expect(choiceOf({ finding: [name] }).findings).toEqual([id]);
    }
  },
);

test('a selection has its own sums, in addition to those of the cluster', () => {
  const review = reviewOf(pod, app(400));
  const head = (one: typeof review) => reviewNotes(one).join(' ');
  expect(head(review)).not.toContain('--top');
  expect(head(chooseWorkloads(review, choiceOf({ top: 0 })))).toContain(
    '--top leaves out 1 workload. Those shown free 0 B and add 0 B.',
  );
});

test('a report has the changes first, and then the most urgent findings', () => {
  const review = reviewOf(
    { ...pod, requestBytes: 0 },
    { containers: [{ name: 'app' }], initContainers: [] },
    {
      waitingPods: [{ cluster: undefined, namespace: 'a', name: 'huge', requestBytes: mi(99_999) }],
    },
  );
  expect(foundIn(review).map(([, { id }]) => id)).toEqual(['request_above_any_node', 'no_request']);
  expect(findingList(review).others).toMatchObject([
    { name: 'cluster', statements: [{ title: 'Request above any node' }] },
  ]);
  expect(findingList(review).first).toMatchObject([
    {
      name: 'default/Deployment/api',
      statements: [{ title: 'No request', text: expect.stringContaining('Request 115Mi') }],
    },
  ]);
});

test('without the facts of a review the sizing is the same', () => {
  const [known] = reviewOf(pod, app(400)).workloads;
  const [unknown] = reviewOf(pod, app(400), { specOf: () => undefined }).workloads;
  expect(unknown?.recommendation).toEqual(known?.recommendation);
  expect(unknown?.containers).toEqual([]);
});
