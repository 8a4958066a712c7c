import { expect, it } from 'vitest';
import { renameInQuery } from '../../../src/base/prometheus/renamed-values.ts';

/** Shows each renamed expression in angle brackets. */
function marked(query: string): string {
  return renameInQuery(query, { label: 'cluster', renames: new Map([['old', 'new']]) })
    .replaceAll('label_replace(label_replace(', '<')
    .replaceAll(',"name_replica","-$1","cluster","(.*)"),"cluster","new","cluster","old")', '>');
}

it.each([
  'max by (cluster, pod) (<a>) > 1.5e3 * <b{c="d"} offset 5m>',
  '<a> and on (cluster) group_left () <b> unless ignoring (c) <order_total> or vector(1)',
  '<max_over_time(a{b="}[(\\""}[1h] offset 1h30m)> == bool 1',
  '<quantile_over_time(0.9, a[1h:5m])> - time()',
  'max_over_time((group by (a) (<timestamp(b)>) * time())[7d:4m] offset 1h)',
  'label_replace(group without (a) (<{__name__="b.c"}>), "d", "e(f)", "", "")',
])('renames the series before they are summed or joined: %s', (want) => {
  expect(marked(want.replaceAll(/<(?=\S)|(?<=\S)>/g, ''))).toBe(want);
});

it.each([
  ['cluster="new"', 'cluster=~"new|old"'],
  ['cluster =~ "n.*"', 'cluster=~"n.*|old"'],
  ['cluster!="new"', 'cluster!~"new|old"'],
  ['cluster="other"', 'cluster="other"'],
  ['cluster=~"(?P<a>x"', 'cluster=~"(?P<a>x"'],
  ['my_cluster="new",note="cluster=\\"new\\""', 'my_cluster="new",note="cluster=\\"new\\""'],
])('reads %s as %s', (given, want) => {
  expect(marked(`a{${given}}`)).toBe(`<a{${want}}>`);
});

it('keeps names as text', () => {
  expect(renameInQuery('a', { label: 'c', renames: new Map([['x.y"', '$1']]) })).toContain(
    '"c","$$1","c","x\\\\.y\\"")',
  );
});
