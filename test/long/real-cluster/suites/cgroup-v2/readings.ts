import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** What the guest's kernel reports, independently of the kubelet. */
export interface Reading {
  /** Memory of the process with which the test fills the node. */
  readonly daemonMib: number;
  /** Active page cache outside the pods and that process. */
  readonly cacheMib: number;
  /** Anonymous memory outside the pods and that process: mostly the kubelet, containerd and its shims. */
  readonly anonymousMib: number;
  /** Pages that the kernel has examined to reclaim memory. */
  readonly scannedPages: number;
}

/** The last complete line that init.sh has written. */
export function lastReading(folder: string): Reading {
  const line = readFileSync(join(folder, 'readings.log'), 'utf8').split('\n').at(-2) ?? '';
  const value = (group: string, field: string): number => {
    const key = `${join(group, 'memory.stat')}:${field}=`;
    const word = line.split(' ').find((one) => one.startsWith(key));
    if (word === undefined) throw new Error(`The guest's reading lacks ${key}`);
    return Number(word.slice(key.length));
  };
  const mib = (group: string, field: string): number => value(group, field) / 2 ** 20;
  const outside = (field: string): number => mib('.', field) - mib('kubepods', field) - mib('daemon', field);
  return {
    daemonMib: mib('daemon', 'anon'),
    cacheMib: outside('active_file'),
    anonymousMib: outside('anon'),
    scannedPages: value('.', 'pgscan'),
  };
}
