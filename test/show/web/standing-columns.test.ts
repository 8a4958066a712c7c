import { Fragment, h } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { expect, it } from 'vitest';
import { exactRank, rankFields } from '../../../src/base/kubelet/place.ts';
import { standingColumns } from '../../../src/show/web/pages/standing-columns.tsx';

it.each([
  ['partly ranked', null, exactRank(7)],
  ['not ranked', null, undefined],
  ['within request', 'within_request', exactRank(7)],
] as const)("a workload's group is shown as %s", (wantText, group, rank) => {
  const column = standingColumns.find(({ label }) => label === 'Group now');
  const cell = column?.cell?.({ replicas: 2, qosClass: 'Burstable', group, ...rankFields(rank) });
  expect(renderToString(h(Fragment, null, cell))).toContain(`>${wantText}<`);
});
