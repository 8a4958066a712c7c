import { distanceText, missedBy } from '../../prediction.ts';
import { nodeMib, thresholdMib } from '../../scenarios.ts';
import type { MeasuredEviction } from './measure.ts';

/** The eviction as if the test had also used the memory by which the rest of the node grew. */
export function withGrowth(eviction: MeasuredEviction): MeasuredEviction {
  const { cacheMib, anonymousMib } = eviction.growth;
  return { ...eviction, actualMib: eviction.actualMib + Math.round(cacheMib) + Math.round(anonymousMib) };
}

export function proofText(evictions: readonly MeasuredEviction[], kubelet: string, kernel: string): string {
  const hits = evictions.filter(({ wasFirst }) => wasFirst).length;
  return `## cgroup v2

The suite \`cgroup-v2\` runs only if you name it, and needs the packages \`qemu-system-x86\`, \`kmod\` and \`e2fsprogs\`.
Its node is an emulated machine with one CPU, ${nodeMib} MiB and a threshold of ${thresholdMib} MiB.
On ${new Date().toISOString().slice(0, 10)}, kubelet ${kubelet} on Linux ${kernel} evicted ${evictions.length} pods.
The plugin had ranked ${hits} of them first. The suite does not test the order over Prometheus.

Amounts are in MiB. The actual distance is the memory that the test used up, less the amount by which the kubelet found the node below its threshold.
The kernel's \`memory.stat\` shows how active page cache and anonymous memory outside the pods changed since the prediction.
The last column is the error that these changes do not explain.

| Evicted | Predicted | Actual | Error | Active page cache | Anonymous memory | Unexplained |
| --- | --- | --- | --- | --- | --- | --- |
${evictions.map(row).join('\n')}`;
}

function row(eviction: MeasuredEviction): string {
  const { pod, distance, actualMib, growth } = eviction;
  const cells = [
    pod,
    distanceText(distance),
    actualMib,
    missedBy(actualMib, distance),
    Math.round(growth.cacheMib),
    Math.round(growth.anonymousMib),
    missedBy(withGrowth(eviction).actualMib, distance),
  ];
  return `| ${cells.join(' | ')} |`;
}
