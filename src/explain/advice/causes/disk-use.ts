/** What fills the disk of a node. */
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import type { PodDiskUsage } from '../../../base/kubelet/disk-usage.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';

interface DiskParts {
  readonly imagesBytes: number;
  readonly logsBytes: number;
  readonly writableLayersBytes: number;
  readonly emptyDirsBytes: number;
  /** The rest of the node's filesystem: the system, and hostPath volumes, which the kubelet doesn't measure. */
  readonly outsidePodsBytes: number;
}

export interface DiskUse extends DiskParts {
  readonly sentence: string;
}

const partNames: readonly (readonly [keyof DiskParts, string])[] = [
  ['imagesBytes', 'images'],
  ['logsBytes', 'logs'],
  ['writableLayersBytes', 'writable layers'],
  ['emptyDirsBytes', 'emptyDirs'],
  ['outsidePodsBytes', 'outside pods'],
];

/** Undefined without the kubelet's stats summary. */
export function diskUseOf({ node, pods }: RankedNode): DiskUse | undefined {
  const { layout, nodefsUsedBytes, runtimeUsedBytes } = node.diskAndPids ?? {};
  if (layout === undefined || nodefsUsedBytes === undefined || runtimeUsedBytes === undefined)
    return undefined;
  const sumOf = (part: keyof PodDiskUsage['bytes']): number =>
    pods.reduce((sum, { pod }) => sum + (pod.diskAndPids?.disk?.bytes[part] ?? 0), 0);
  const logsBytes = sumOf('logs');
  const writableLayersBytes = sumOf('rootfs');
  const emptyDirsBytes = sumOf('localVolumes');
  // containerd reports the layers of images and containers as one sum.
  const imagesBytes = Math.max(0, runtimeUsedBytes - (layout === 'split' ? 0 : writableLayersBytes));
  const layersOnNodefs = {
    single: imagesBytes + writableLayersBytes,
    split: writableLayersBytes,
    dedicated: 0,
  }[layout];
  const outsidePodsBytes = Math.max(0, nodefsUsedBytes - layersOnNodefs - logsBytes - emptyDirsBytes);
  const parts = { imagesBytes, logsBytes, writableLayersBytes, emptyDirsBytes, outsidePodsBytes };
  const largestFirst = partNames
    .toSorted(([a], [b]) => parts[b] - parts[a])
    .map(([part, name]) => `${name} ${readableBytes(parts[part])}`);
  return {
    ...parts,
    sentence: `On ${layout === 'single' ? 'disk' : 'its two filesystems'}: ${largestFirst.join(', ')}.`,
  };
}
