/** Runs the commands on four days of made-up workloads, as in a terminal. */
// cspell:ignore bcdf bcdfghjklmnpqrstvwxz
import { afterAll, beforeAll } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

const nowMs = fixedMoment();
export const ago = (hours: number): number => nowMs - hours * hourMs;

export interface Story {
  readonly name: string;
  readonly kind?: 'Deployment' | 'StatefulSet' | 'CronJob';
  readonly pods: readonly (Pick<PodSpec, 'containers'> & Partial<PodSpec> & { readonly release?: number })[];
}

function podsOf({ name, kind = 'Deployment', pods }: Story): PodSpec[] {
  return pods.map(({ release = 0, ...pod }, index) => {
    const owner = {
      Deployment: { kind: 'ReplicaSet', name: `${name}-6f7c${release}` },
      StatefulSet: { kind, name },
      CronJob: { kind: 'Job', name: `${name}-${29_400_000 + index}` },
    }[kind];
    const suffix = kind === 'StatefulSet' ? '0' : `bcdf${'bcdfghjklmnpqrstvwxz'[index]}`;
    const identity = { namespace: 'apps', name: `${owner.name}-${suffix}`, incarnation: String(index) };
    return { ...pod, ...identity, node: `node-${name}`, owner, workload: { kind, name } };
  });
}

/** Each workload has a node of 48 GiB. The returned function gives a command's output in one line. */
export function screensOf(stories: readonly Story[]): (...args: string[]) => Promise<string> {
  const nodes = stories.map(({ name }) => ({ name: `node-${name}`, capacityBytes: gi(48) }));
  const cluster = clusterOf({ nowMs, nodes, pods: stories.flatMap(podsOf) });
  const session = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
  let prometheus: TestPrometheus;
  beforeAll(async () => {
    const series = [
      ...seriesOf(cluster, { startMs: ago(98), endMs: nowMs, usageStepMs: 4 * minuteMs }),
    ].filter(({ labels }) => !/^container_memory_(?!working_set|rss)/.test(labels.__name__ ?? ''));
    prometheus = await remembering(await startPrometheusWith(series));
  });
  afterAll(() => {
    session.end();
    return prometheus.stop();
  });
  return async (...args) => {
    const { stdout } = await session.run(
      ...args,
      '--window.duration=4d',
      `--prometheus.url=${prometheus.url}`,
    );
    return stdout.replace(/\s+/g, ' ').trim();
  };
}
