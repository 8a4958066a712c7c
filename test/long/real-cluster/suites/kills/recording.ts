/** A run of the suite `kills`, with everything that is needed to judge evictrank again without a cluster. */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Series } from '../../../../../src/base/prometheus/client.ts';
import type { KernelKill } from './kernel-log.ts';
import type { LimitKind, NodeKind } from './plan.ts';

export interface TrueKill extends Omit<KernelKill, 'containerId'> {
  readonly pod: string;
  readonly container: string;
  /** What the runtime reported. */
  readonly reason: string;
}

export interface Moment {
  readonly atMs: number;
  /** The content of the file for each of evictrank's flags, such as `pods`. */
  readonly objects: Readonly<Record<string, object>>;
}

/** A row of `evictions --kills`. */
export interface StatedKill {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly time: string | null;
  readonly cause: 'limit' | 'node' | 'unknown';
}

/** What evictrank says about a trial. */
export interface Answer {
  /** Pods with the kernel's rank 1 before the trial. */
  readonly first: readonly string[];
  readonly kills: readonly StatedKill[];
}

export interface RecordedTrial {
  /** Also the namespace of its pods. */
  readonly node: string;
  readonly kind: NodeKind | LimitKind | 'unplanned';
  /** Only if the node was filled. */
  readonly before?: Moment | undefined;
  /** Usually one. */
  readonly kills: readonly TrueKill[];
  readonly after: Moment;
  /** The plugin's answer during the run. */
  readonly live: Answer;
}

export interface KillRecording {
  readonly seed: number;
  readonly startMs: number;
  readonly endMs: number;
  /** Program → version. */
  readonly versions: Readonly<Record<string, string>>;
  readonly trials: readonly RecordedTrial[];
  readonly series: readonly Series[];
}

const file = fileURLToPath(new URL('recorded.json.gz', import.meta.url));

export function writeKillRecording(recording: KillRecording): void {
  writeFileSync(file, gzipSync(JSON.stringify(recording), { level: 9 }));
}

export function readKillRecording(): KillRecording {
  return JSON.parse(gunzipSync(readFileSync(file)).toString()) as KillRecording;
}
