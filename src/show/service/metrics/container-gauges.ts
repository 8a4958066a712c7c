import { heldOf, type NearMemoryLimit } from '../../../rank/cluster/pods/memory-limits.ts';
import { gaugesOf, shortened } from './gauge.ts';

const container = gaugesOf<NearMemoryLimit>('namespace', 'pod', 'node', 'container');

export const containerGauges = {
  containerLimitDistance: container({
    name: 'evictrank_container_limit_distance_bytes',
    help: 'Memory limit minus anonymous and known shared memory. Only for containers above 90% of their limit, or growing into it.',
    samples: (near, add) => add(Math.max(0, near.limitBytes - heldOf(near))),
  }),
  containerLimitRatio: container({
    name: 'evictrank_container_limit_usage_ratio',
    help: 'Anonymous and known shared memory divided by the memory limit. Only for containers above 90% of their limit, or growing into it.',
    samples: (near, add) => add(shortened(heldOf(near) / near.limitBytes)),
  }),
  containerLimitTimeLeft: container({
    name: 'evictrank_container_limit_time_left_seconds',
    help: 'Time until the container is OOM-killed at the current rate, at the earliest. Only if it grows into its limit.',
    samples: ({ secondsLeft }, add) => add(secondsLeft),
  }),
} as const;
