import { minorVersion, NEWEST_MINOR } from '../../base/kubelet/kubelet-version.ts';
import type { Node } from '../../rank/cluster/nodes/cluster.ts';
import { firstFew } from '../../rank/cluster/problems/problem.ts';
import type { Finding } from './findings.ts';

/** Names the kubelets whose rules evictrank doesn't know yet. */
export function findNewerKubelets(nodes: readonly Node[]): readonly Finding[] {
  const newer = nodes.filter(({ kubeletVersion }) => (minorVersion(kubeletVersion) ?? 0) > NEWEST_MINOR);
  if (newer.length === 0) return [];
  const versions = firstFew([...new Set(newer.flatMap(({ kubeletVersion }) => kubeletVersion ?? []))]);
  return [
    {
      severity: 'note',
      subject: 'kubelet',
      message: `${versions} on ${firstFew(newer.map(({ name }) => name))} is newer than the rules that evictrank knows. It uses those of Kubernetes 1.${NEWEST_MINOR}, so ranks may differ`,
      remedy: 'upgrade evictrank',
    },
  ];
}
