/** Some scrapes name a kubelet's node by the label kubernetes.io/hostname, which may lack the domain of the node's name. */
import { oneOf } from '../../../base/prometheus/promql.ts';

/** `ip-10-0-1-8.ec2.internal` → `ip-10-0-1-8`. A name that is an address stays whole. */
export function shortHostName(node: string): string {
  return /^[\d.]+$/.test(node) ? node : node.replace(/\..*/, '');
}

/** A matcher for the kubelets' series of these nodes. */
export function onKubelets(label: string, nodes: readonly string[]): string {
  return oneOf(label, [...new Set([...nodes, ...nodes.map(shortHostName)])]);
}
