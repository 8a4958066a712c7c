/**
 * Shortens long names in tables. A value mapping sees one name at a time, so it can't find what a column shares. It therefore
 * shortens only the shapes of names in which the differing part is known.
 */
// cspell:ignore vmss
import { MappingType, type ValueMapping } from '@grafana/grafana-foundation-sdk/dashboard';
import { random } from './pod-names.ts';

type Rule = readonly [pattern: string, text: string];

/** The first matching rule applies. */
function ifLongerThan(length: number, rules: readonly Rule[]): ValueMapping[] {
  return rules.map(([pattern, text], index) => ({
    type: MappingType.RegexToText,
    options: { pattern: `/^(?=.{${length + 1}})${pattern}$/`, result: { text, index } },
  }));
}

export const shortNodeNames: readonly ValueMapping[] = ifLongerThan(20, [
  // GKE and AKS end with a group of machines, and the machine in it.
  ['.*-([0-9a-f]{8}-\\w{4})', '…$1'],
  ['.*(\\d{4}-vmss\\w{6})', '…$1'],
  // EKS and data centers have a numbered host, often with a domain.
  ['([^.]{0,18}\\d)\\.[a-z].*', '$1…'],
  ['[^.]*?-([^.]{0,16}\\d)\\.[a-z].*', '…$1…'],
  [`[^.]*?-([^.]{0,16}\\d\\d|[^.]{0,12}-${random}{5})`, '…$1'],
]);

/** A pod loses the hash of its ReplicaSet first, and then the middle of its name. */
export function shortPodNames(length: number): readonly ValueMapping[] {
  const suffix = `-${random}{6,10}-(${random}{5})`;
  const start = Math.floor(length / 3);
  return ifLongerThan(length, [
    [`(.{1,${length - 6}})${suffix}`, '$1…$2'],
    [`(.{${start}}).*(.{${length - start - 8}})${suffix}`, '$1…$2…$3'],
    [`(.{${start}}).*(.{${length - start - 1}})`, '$1…$2'],
  ]);
}
