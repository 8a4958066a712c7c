/** The kernel's own reports of OOM kills (`dump_header` in Linux's mm/oom_kill.c). */
import { constants, openSync, readSync } from 'node:fs';

export interface KernelKill {
  readonly timeMs: number;
  readonly containerId: string;
  /** `limit` if the cgroup that was full is that of a pod or container. */
  readonly cause: 'limit' | 'node';
  /** The limit of that cgroup, which is the total in the kernel's score. */
  readonly totalMib: number;
  readonly scoreAdjustment: number;
  /** Difference between the two highest scores. Undefined if the kernel listed fewer than two processes. */
  readonly leadMib?: number | undefined;
}

/** Returns a function that reads the kills inside a cgroup since its last call. */
export function followKills(cgroup: string): () => readonly KernelKill[] {
  const log = openSync('/dev/kmsg', constants.O_RDONLY | constants.O_NONBLOCK);
  let report: string[] = [];
  const read = (): readonly KernelKill[] => {
    const kills: KernelKill[] = [];
    for (const message of newMessages(log)) {
      if (message.includes('invoked oom-killer')) report = [];
      report.push(message);
      if (!message.includes('Killed process')) continue;
      const text = report.join('\n');
      if (text.includes(`task_memcg=${cgroup}/`)) kills.push(killIn(text));
      report = [];
    }
    return kills;
  };
  for (const _earlier of newMessages(log));
  return read;
}

function* newMessages(log: number): Generator<string> {
  const buffer = Buffer.alloc(8192);
  for (;;) {
    try {
      const record = buffer.toString('utf8', 0, readSync(log, buffer));
      yield record.slice(record.indexOf(';') + 1).trimEnd();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return;
      throw error;
    }
  }
}

function killIn(report: string): KernelKill {
  const field = (pattern: RegExp): string => {
    const value = pattern.exec(report)?.[1];
    if (value === undefined) throw new Error(`The kernel's report lacks ${pattern}:\n${report}`);
    return value;
  };
  const totalMib = Number(field(/^memory: usage \d+kB, limit (\d+)kB/m)) / 1024;
  // The columns are uid, tgid, total_vm, rss, others in newer kernels, pgtables_bytes, swapents, oom_score_adj and name.
  const [highest = 0, next] = [
    ...report.matchAll(/^\[ *\d+\](?: +\d+){3} +(\d+).* (\d+) +\d+ +(-?\d+) \S+$/gm),
  ]
    .map(([, pages, tableBytes, adjustment]) => {
      // The kernel divides the total in pages as an integer.
      const bonusPages = Number(adjustment) * Math.floor((totalMib * 256) / 1000);
      return (Number(pages) + Number(tableBytes) / 4096 + bonusPages) / 256;
    })
    .sort((one, other) => other - one);
  return {
    timeMs: Date.now(),
    containerId: field(/task_memcg=[^,]*\/([^/,]+),/),
    cause: /\/pod[\da-f-]{36}/.test(field(/oom_memcg=([^,]+)/)) ? 'limit' : 'node',
    totalMib,
    scoreAdjustment: Number(field(/oom_score_adj:(-?\d+)/)),
    leadMib: next === undefined ? undefined : Math.round((highest - next) * 10) / 10,
  };
}
