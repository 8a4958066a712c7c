import { afterAll, expect, test } from 'vitest';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { planRequest } from '../../../src/explain/advice/planner/pod-request.ts';
import { planInSteps } from '../../../src/explain/advice/planner/protection.ts';
import { findCounterfactuals } from '../../../src/explain/advice/remedies/counterfactuals.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

test.each([false, true])(
  'pod and protect raise a request unless its peak is impossible: %s',
  (isImpossible) => {
    const pods = [
      podOf({ name: 'api', requestBytes: mi(100), usageBytes: mi(500) }),
      podOf({ name: 'other', requestBytes: mi(2500), usageBytes: mi(2600) }),
    ];
    const size = { capacityBytes: mi(4200), allocatableBytes: mi(4000), workingSetBytes: mi(3200) };
    const sound = snapshotOf([nodeOf({ ...size, pods })], { peaks: { api: mi(500), other: mi(2600) } });
    const workloads = sound.workloads.map((one) => ({ ...one, isPeakAboveLimit: isImpossible }));
    const snapshot = { ...sound, workloads };
    const [node] = snapshot.nodes;
    const ranked = node?.pods[0];
    if (node === undefined || ranked === undefined) throw new Error('no pod');

    const protection = finishAtOnce(planInSteps(snapshot, ({ name }) => name === 'api'));
    expect({
      pod: planRequest({ ranked, node }, snapshot),
      changes: findCounterfactuals(ranked, node, snapshot).map(({ change }) => change.requestBytes),
      protect: protection.changes.map(({ newRequestBytes }) => newRequestBytes),
      isExplained: protection.notes.some((note) => note.startsWith('No request for api: its peak is above')),
    }).toMatchObject(
      isImpossible
        ? { pod: { obstacle: 'peak' }, changes: [], protect: [], isExplained: true }
        : { pod: { requestBytes: mi(575) }, changes: [mi(575)], protect: [mi(575)], isExplained: false },
    );
  },
);

const onlySmall = { matchExpressions: [{ key: 'pool', operator: 'In', values: ['small'] }] };
const affinity = {
  nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [onlySmall] } },
};
const taints = [{ key: 'dedicated', effect: 'NoSchedule' }];

test.each([
  ['no rules', {}, [], true],
  ['a node selector', { nodeSelector: { pool: 'small' } }, [], false],
  ['a node affinity', { affinity }, [], false],
  ['a taint on the large node', {}, taints, false],
  ['a toleration of that taint', { tolerations: [{ key: 'dedicated', operator: 'Exists' }] }, taints, true],
])(
  'protect advises a request that only a large node fits, given %s',
  async (_what, rules, own, isAdvised) => {
    const used = { api: 1700, other: 200 };
    const pods = Object.keys(used).map((name) => ({
      kind: 'Pod',
      metadata: { name, namespace: name, uid: name },
      spec: {
        ...rules,
        nodeName: 'small',
        containers: [{ name: 'app', resources: { requests: { memory: '100Mi' } } }],
      },
      status: { phase: 'Running' },
    }));
    const nodes = Object.entries({ small: 2000, large: 8000 }).map(([name, size]) => ({
      kind: 'Node',
      metadata: { name, labels: { pool: name } },
      spec: { taints: name === 'large' ? own : [] },
      status: { capacity: { memory: `${size + 200}Mi` }, allocatable: { memory: `${size}Mi` } },
    }));
    const summary = {
      node: { nodeName: 'small', memory: { workingSetBytes: mi(1950), availableBytes: mi(250) } },
      pods: Object.entries(used).map(([name, size]) => ({
        podRef: { name, namespace: name, uid: name },
        memory: { workingSetBytes: mi(size), rssBytes: mi(size) },
      })),
    };
    const files = Object.entries({
      pods: { kind: 'List', items: pods },
      nodes: { kind: 'List', items: nodes },
      summary,
    }).flatMap(([name, content]) => [`--${name}`, session.file(`${name}.json`, JSON.stringify(content))]);
    const { stdout, stderr } = await session.run(
      'protect',
      '-n',
      'api',
      '--loss=200Mi',
      '-o',
      'json',
      ...files,
    );
    expect(stdout, stderr).not.toBe('');
    const { changes, notes } = JSON.parse(stdout);
    expect(changes).toMatchObject(isAdvised ? [{ newRequestBytes: mi(2112) }] : []);
    expect(notes.join().includes('does not fit on the nodes')).toBe(!isAdvised);
  },
);
