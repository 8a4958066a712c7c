import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface MeasuredPod {
  readonly namespace: string;
  readonly pod: string;
  readonly usageBytes: number;
}

const stepSeconds = 1800;
const steps = 7 * 48;

/** Stores a week at the current usage for a Prometheus that has yet to start: the review lowers nothing on its first day. */
export function writeHistory(root: string, pods: readonly MeasuredPod[]): void {
  const firstSeconds = Math.floor(Date.now() / 1000) - steps * stepSeconds;
  const lines = pods.flatMap(({ namespace, pod, usageBytes }) => {
    const series = `pod_memory_working_set_bytes{namespace="${namespace}",pod="${pod}"}`;
    return Array.from(
      { length: steps },
      (_, i) => `${series} ${usageBytes} ${firstSeconds + i * stepSeconds}`,
    );
  });
  const file = join(root, 'history.txt');
  writeFileSync(file, `${lines.join('\n')}\n# EOF\n`);
  execFileSync('promtool', [
    'tsdb',
    'create-blocks-from',
    '--max-block-duration=200h',
    'openmetrics',
    file,
    join(root, 'prometheus'),
  ]);
}
