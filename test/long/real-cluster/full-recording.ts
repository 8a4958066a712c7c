/** The recording of the suite `memory`, with everything that is needed to judge evictrank again without a cluster. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Series } from '../../../src/base/prometheus/client.ts';
import type { NodeRecord } from './judge.ts';
import { prometheusUrl } from './observers.ts';

export interface FullRecording {
  readonly startMs: number;
  readonly endMs: number;
  /** Program → version. */
  readonly versions: Readonly<Record<string, string>>;
  readonly nodes: readonly NodeRecord[];
  /** Lists of the Kubernetes API at the end. */
  readonly after: Readonly<Record<'pods' | 'nodes' | 'events', object>>;
  readonly series: readonly Series[];
}

const folder = fileURLToPath(new URL('recorded/current', import.meta.url));
const file = `${folder}/recording.json.gz`;

export function writeFullRecording(recording: FullRecording): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, gzipSync(JSON.stringify(recording), { level: 9 }));
}

export function readFullRecording(): FullRecording {
  return JSON.parse(gunzipSync(readFileSync(file)).toString()) as FullRecording;
}

const metrics = [
  'kube_(pod|node|replicaset|deployment|statefulset|daemonset)_.*',
  '(container|pod|node)_memory_(working_set_bytes|rss|total_active_file_bytes)',
  'container_memory_(cache|mapped_file|total_inactive_file_bytes|max_usage_bytes|failcnt|events_max_total)',
  'container_(spec_memory_limit_bytes|oom_events_total)',
  'kubelet_(evictions|node_name|http_inflight_requests)',
  'machine_memory_bytes',
  'process_start_time_seconds',
  'up',
].join('|');

/** Labels that describe the machine that the test ran on. */
const leftOut = new Set(['system_uuid', 'machine_id', 'boot_id', 'kernel_version', 'os_image']);

/** The samples of the cluster's Prometheus, as they were scraped. */
export async function querySeries(startMs: number, endMs: number): Promise<readonly Series[]> {
  const response = await fetch(`${prometheusUrl}/api/v1/query`, {
    method: 'POST',
    body: new URLSearchParams({
      query: `{__name__=~"${metrics}"}[${endMs - startMs}ms]`,
      time: String(endMs / 1000),
    }),
  });
  const { data } = (await response.json()) as {
    data: { result: { metric: Record<string, string>; values: [number, string][] }[] };
  };
  return data.result.map(({ metric, values }) => ({
    labels: Object.fromEntries(Object.entries(metric).filter(([name]) => !leftOut.has(name))),
    timesMs: values.map(([seconds]) => Math.round(seconds * 1000)),
    values: values.map(([, value]) => Number(value)),
  }));
}
