import { expect, it } from 'vitest';
import { periodText } from '../../../src/base/foundation/words.ts';
import { withoutSeries } from '../../../src/rank/inputs/facts/catalogue.ts';
import { type EvictionList, evictionList, evictionListOf } from '../../../src/show/answers/incidents/past.ts';
import { written } from '../../../src/show/answers/schema.ts';
import { evictionListFormats } from '../../../src/show/cli/views/eviction-list.ts';

it('dates a period across midnight by its start', () => {
  expect(periodText({ after: '2026-12-19T23:56:00Z', before: '2026-12-20T00:00:00Z' })).toBe(
    '2026-12-19 23:56–00:00',
  );
});

it('lists unattributed evictions and gaps for any namespace', () => {
  const counted = {
    cluster: undefined,
    node: 'n1',
    signal: 'nodefs.available',
    count: 2,
    afterMs: undefined,
    beforeMs: 0,
  };
  const list = written<EvictionList>(
    evictionListOf(
      { evictions: [], unattributed: [counted], unchecked: withoutSeries('evictions', ['kube_pod_created']) },
      { namespace: 'shop' },
    ),
  );
  expect(evictionList.parse(list).caveats).toEqual([
    'Prometheus has no series of kube_pod_created. Some evictions can be missed. To fix this, keep kube_pod_created.',
  ]);
  const { markdown, csv } = evictionListFormats(list) as Record<'markdown' | 'csv', () => string>;
  expect(markdown()).toMatch(/^Unattributed: kubelets counted 2 evictions.*by 1970-01-01 00:00/s);
  expect(csv()).toContain(',n1,nodefs.available,,,unattributed,2');
});
