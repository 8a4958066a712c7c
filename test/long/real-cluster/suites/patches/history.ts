/**
 * A week before the cluster started. The review lowers a request only if it saw the workload at work, and usage counts
 * only while its pod existed. So each pod gets a predecessor with the same spec and usage.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ObserverOptions,
  startPrometheus,
  startStateMetrics,
  stateMetricsUrl,
} from '../../observers.ts';
import { until } from '../../processes.ts';

export interface MeasuredPod {
  readonly namespace: string;
  readonly pod: string;
  readonly usageBytes: number;
}

/** Prometheus looks back five minutes for a sample. */
const stepSeconds = 240;
const weekSeconds = 7 * 24 * 3600;
/** The predecessors are stale by the time their pods are created. */
const gapSeconds = 900;

/** Starts kube-state-metrics, and a Prometheus that already has the week. */
export async function startMonitoringWithHistory(
  root: string,
  options: ObserverOptions,
  pods: readonly MeasuredPod[],
): Promise<void> {
  startStateMetrics(root, options.kubeconfig);
  const state = await until('the pods and their owners in kube-state-metrics', 120, async () => {
    const text = await (await fetch(`${stateMetricsUrl}/metrics`)).text();
    assert.ok(text.includes('kube_replicaset_owner{') && pods.every(({ pod }) => text.includes(pod)));
    return text.split('\n');
  });
  const startSeconds = Math.floor(Date.now() / 1000) - gapSeconds - weekSeconds;
  storeWeek(root, startSeconds, [
    ...state.filter((line) => line.startsWith('kube_replicaset_owner{')),
    ...pods.flatMap((pod) => predecessorOf(pod, state, startSeconds)),
  ]);
  await startPrometheus(root, options);
}

/** Its lines in a scrape. Only the pod of a StatefulSet has the same name. */
function predecessorOf(
  { namespace, pod, usageBytes }: MeasuredPod,
  state: readonly string[],
  createdSeconds: number,
): string[] {
  const labels = `namespace="${namespace}",pod="${pod}"`;
  const isKept = (line: string): boolean => !line.endsWith(' 0') || line.includes('_restarts_total{');
  return [
    `pod_memory_working_set_bytes{${labels}} ${usageBytes}`,
    ...state.filter((line) => line.includes(labels) && isKept(line)),
  ].map((line) =>
    line
      .replace(pod, pod.replace(/-\w{5}$/, '-bbbbb'))
      .replace(/uid="\w{8}/, 'uid="00000000')
      .replace(/^(\w+_(?:created|started|time)\{.*\}) \S+$/, `$1 ${createdSeconds}`),
  );
}

function storeWeek(root: string, startSeconds: number, scrape: readonly string[]): void {
  const times = Array.from({ length: weekSeconds / stepSeconds }, (_, i) => startSeconds + i * stepSeconds);
  const lines = times.flatMap((seconds) => scrape.map((line) => `${line} ${seconds}`));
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
