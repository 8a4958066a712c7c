import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { FileError } from '../../../src/base/foundation/file-limits.ts';
import { parseManifests } from '../../../src/base/kubernetes/manifests.ts';
import { admitWorkloads } from '../../../src/plan/placement/admission.ts';
import { wantedWorkloads } from '../../../src/plan/placement/wanted-workloads.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { workloads } from '../real-cluster/suites/scheduler/generated.ts';
import { nearly, nearlyText, runs } from './mutations.ts';

const snapshot = snapshotOf([nodeOf({ name: 'n1', pods: [podOf({ name: 'old', node: 'n1' })] })]);
const items = [
  ...['Deployment', 'DaemonSet', 'Rollout'].map((kind, i) => ({ ...workloads[i], kind })),
  { kind: 'PriorityClass', metadata: { name: 'gold' }, value: 5000 },
  { kind: 'LimitRange', spec: { limits: [{ type: 'Container', maxLimitRequestRatio: { cpu: '9' } }] } },
  { kind: 'ResourceQuota', spec: { hard: { pods: '9' }, scopes: ['NotTerminating'] } },
];

test.each([
  ['JSON', nearly({ kind: 'List', items }).map((changed) => JSON.stringify(changed))],
  ['YAML', nearlyText(items.map((item) => stringify(item)).join('---\n'))],
])(
  'almost valid manifests in %s are placed, or rejected with the name of the file',
  async (_format, texts) => {
    await assertProperty(
      fc.property(texts, (text) => {
        try {
          const { wanted } = wantedWorkloads(
            parseManifests('app.yaml', text, 'default'),
            snapshot,
            new Map(),
          );
          for (const { verdict, moved, replicas } of admitWorkloads(snapshot.nodes, wanted)) {
            expect(verdict === 'fails' || moved >= replicas).toBe(true);
          }
        } catch (error) {
          if (!(error instanceof FileError)) throw error;
          expect(error.message).toMatch(/^app\.yaml: /);
        }
      }),
      runs,
    );
  },
);
