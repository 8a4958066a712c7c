/** Programs from Debian's packages, mounted from the host. Each keeps as many MiB as its workload is told to use. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { obtain } from '../../../../support/tool-cache.ts';
import { unpackPackages } from '../../parts/parts.ts';
import type { Program } from '../live/workloads.ts';

const apps = fileURLToPath(new URL('apps', import.meta.url));
const jdk = '/usr/lib/jvm/java-17-openjdk-amd64/bin';

/** Returns the folder with those that need not be installed. */
export async function obtainPrograms(): Promise<string> {
  if (![`${jdk}/javac`, '/usr/lib/postgresql', '/usr/bin/python3', '/usr/bin/curl'].every(existsSync))
    throw new Error(
      'Programs are missing. Run: apt-get install openjdk-17-jdk-headless postgresql python3 curl',
    );
  const folder = await obtain('redis-nginx', (into) =>
    unpackPackages(into, 'libjemalloc2', 'liblzf1', 'redis-tools', 'nginx'),
  );
  chmodSync(folder, 0o755);
  execFileSync(`${jdk}/javac`, ['-d', folder, `${apps}/Steady.java`]);
  return folder;
}

function program(...command: string[]): Program {
  const hostPaths = {
    '/usr': '/usr',
    '/bin': '/usr/bin',
    '/lib': '/usr/lib',
    '/lib64': '/usr/lib64',
    '/etc/passwd': '/etc/passwd',
    '/etc/java-17-openjdk': '/etc/java-17-openjdk',
    '/programs': process.env.PROGRAMS ?? '',
    '/apps': apps,
  };
  return { command, hostPaths };
}

export const redis = program('sh', '/apps/redis.sh');
export const nginx = program('sh', '/apps/nginx.sh');
export const spool = program('python3', '/apps/spool.py');

/** Its table is larger than its shared buffers. */
export function postgres(sharedMib: number): Program {
  return program('sh', '/apps/postgres.sh', `${sharedMib}MB`, `${Math.ceil(sharedMib / 12)}`);
}

/** Its usage never changes. */
export function jvm(heapMib: number): Program {
  const heap = [`-Xms${heapMib}m`, `-Xmx${heapMib}m`, '-XX:+AlwaysPreTouch', '-XX:+UseSerialGC'];
  return program(`${jdk}/java`, ...heap, '-XX:TieredStopAtLevel=1', '-cp', '/programs', 'Steady');
}
