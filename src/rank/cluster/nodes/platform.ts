/** Nodes that don't run a Linux kubelet, so that its memory signals don't apply. */
export const platforms = ['windows', 'virtual'] as const;
export type Platform = (typeof platforms)[number];

/** What a Node object or `kube_node_info` reports. */
export interface PlatformSigns {
  readonly name: string;
  readonly kubeletVersion?: string | undefined;
  readonly operatingSystem?: string | undefined;
  readonly osImage?: string | undefined;
  /** The node's label `type`. */
  readonly typeLabel?: string | undefined;
}

/** Undefined for a Linux kubelet, and if nothing indicates another platform. */
export function platformOf(signs: PlatformSigns): Platform | undefined {
  const { name, kubeletVersion = '', operatingSystem, osImage, typeLabel } = signs;
  // A machine may have such a name too, but its kubelet reports an OS image.
  const hasVirtualName = /^virtual-(kubelet|node)\b/.test(name) && !osImage;
  if (typeLabel === 'virtual-kubelet' || kubeletVersion.includes('-vk-') || hasVirtualName) return 'virtual';
  return /^windows/i.test(operatingSystem || osImage || '') ? 'windows' : undefined;
}

/** Distributions that replace the kubelet's default thresholds. */
export type Distribution = 'eks' | 'aks' | 'k3s';

/** RKE2 runs the agent of k3s, so both have the same default thresholds, and none for memory. */
export function k3sFlavorOf(kubeletVersion = ''): 'k3s' | 'RKE2' | undefined {
  if (kubeletVersion.includes('+k3s')) return 'k3s';
  return kubeletVersion.includes('+rke2') ? 'RKE2' : undefined;
}

/** Undefined if nothing indicates that the kubelet has other thresholds than its defaults. */
export function distributionOf(signs: PlatformSigns): Distribution | undefined {
  const { name, kubeletVersion = '', osImage = '' } = signs;
  // Bottlerocket runs the kubelet of EKS, but sets no `evictionHard` (`packages/kubernetes-1.31/kubelet-config`).
  if (platformOf(signs) !== undefined || /^bottlerocket/i.test(osImage)) return undefined;
  if (k3sFlavorOf(kubeletVersion) !== undefined) return 'k3s';
  if (kubeletVersion.includes('-eks-')) return 'eks';
  // AKS reports a plain version, but names its Linux nodes aks-POOL-ID.
  return /^aks-[a-z0-9]+-/.test(name) ? 'aks' : undefined;
}
