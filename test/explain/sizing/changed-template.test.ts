import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import type { WorkloadTemplate } from '../../../src/base/kubernetes/workload-templates.ts';
import { hasOtherAmounts } from '../../../src/explain/sizing/changed-template.ts';

test.each([
  { name: 'a limit that was rounded up', limitBytes: 1_181_116_007, areLimitsKnown: true, want: false },
  { name: 'a limit that was not rounded', limitBytes: 1_181_116_006.4, areLimitsKnown: true, want: false },
  { name: 'a lower limit', limitBytes: gi(1), areLimitsKnown: true, want: true },
  { name: 'no limit', limitBytes: undefined, areLimitsKnown: true, want: true },
  { name: 'an unknown limit', limitBytes: undefined, areLimitsKnown: false, want: false },
])(
  'a template with 1.1Gi differs from a last run with $name: $want',
  ({ limitBytes, areLimitsKnown, want }) => {
    const limits = { memory: parseQuantity('1.1Gi') };
    const resources: WorkloadTemplate['resources'] = new Map([['app', { requests: {}, limits }]]);
    const containers = [{ name: 'app', kind: 'container' as const, requestBytes: 1_181_116_007, limitBytes }];
    const last = {
      cluster: undefined,
      namespace: 'jobs',
      creator: { kind: 'CronJob', name: 'etl' },
      containers,
    };
    expect(hasOtherAmounts({ resources } as WorkloadTemplate, last, areLimitsKnown)).toBe(want);
  },
);
