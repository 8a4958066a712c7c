/** Some scrapes name a kubelet's node by the label kubernetes.io/hostname, which may lack the domain of the node's name. */
import { labelMatcher, oneOf, quoteRegex } from '../../../base/prometheus/promql.ts';

/** `ip-10-0-1-8.ec2.internal` → `ip-10-0-1-8`. A name that is an address stays whole. */
export function shortHostName(node: string): string {
  return /^[\d.]+$/.test(node) ? node : node.replace(/\..*/, '');
}

/** A matcher for the kubelets' series of these nodes. */
export function onKubelets(label: string, nodes: readonly string[]): string {
  return oneOf(label, [...new Set([...nodes, ...nodes.map(shortHostName)])]);
}

/** A matcher for the series whose `instance` is one of these names or addresses, with or without a port. IPv6 addresses have brackets there. */
export function atHosts(hosts: readonly string[]): string {
  return labelMatcher('instance', '=~', `\\[?(${hosts.map(quoteRegex).join('|')})\\]?(:[^:]+)?`);
}
