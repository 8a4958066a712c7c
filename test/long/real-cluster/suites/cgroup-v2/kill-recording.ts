/** A run with OOM kills on cgroup v2, with everything that is needed to judge evictrank again without a guest. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Series } from '../../../../../src/base/prometheus/client.ts';

/** From the guest's kernel log. */
export interface LoggedKill {
  readonly pod: string;
  readonly container: string;
  readonly timeMs: number;
  readonly cause: 'limit' | 'node';
}

export interface GuestRecording {
  /** The time of minute 0. */
  readonly startMs: number;
  readonly endMs: number;
  /** Program → version. */
  readonly versions: Readonly<Record<string, string>>;
  readonly kills: readonly LoggedKill[];
  readonly series: readonly Series[];
}

const file = fileURLToPath(new URL('recorded.json.gz', import.meta.url));

export function writeGuestRecording(recording: GuestRecording): void {
  writeFileSync(file, gzipSync(JSON.stringify(recording), { level: 9 }));
}

/** Undefined before the first run. */
export function readGuestRecording(): GuestRecording | undefined {
  return existsSync(file) ? JSON.parse(gunzipSync(readFileSync(file)).toString()) : undefined;
}

export interface KernelReport extends Pick<LoggedKill, 'cause'> {
  readonly podUid: string;
  readonly containerId: string;
}

/** One for each run of a container that was killed. Its processes may each invoke the OOM killer (`dump_oom_summary` in mm/oom_kill.c). */
export function reportsIn(kernelLog: string): readonly KernelReport[] {
  const summaries = kernelLog.matchAll(/oom-kill:(.*),task_memcg=[^,]*\/pod([\da-f-]{36})\/(\w+),/g);
  const reports = [...summaries].map(([, head = '', podUid = '', containerId = '']): KernelReport => {
    return { podUid, containerId, cause: /oom_memcg=[^,]*\/pod[\da-f-]{36}/.test(head) ? 'limit' : 'node' };
  });
  return [...new Map(reports.map((one) => [one.containerId, one])).values()];
}
