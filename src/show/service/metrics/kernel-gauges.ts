import type { KernelPlace } from '../../../rank/ranking/kernel-order.ts';
import { gaugesOf } from './gauge.ts';

const place = gaugesOf<KernelPlace>('namespace', 'pod', 'node');

export const kernelGauges = {
  podKernelRank: place({
    name: 'evictrank_pod_kernel_rank',
    help: 'Rank in the OOM kill order of the node, 1 first. An estimate if containers have several processes. Only on nodes without a memory threshold.',
    samples: ({ rank }, add) => add(rank),
  }),
} as const;
