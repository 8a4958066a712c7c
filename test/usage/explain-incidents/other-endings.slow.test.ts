import { afterAll, beforeAll, expect, it } from 'vitest';
import { recordedText } from '../../real-kubelets/kubernetes-1.34/recordings.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs });

/** A sample every minute, from and until so many minutes ago. */
function series(name: string, labels: Record<string, string>, [from, until]: [number, number], value = 1) {
  const timesMs = Array.from({ length: from - until + 1 }, (_, i) => nowMs - (from - i) * 60_000);
  return { labels: { __name__: name, ...labels }, timesMs, values: timesMs.map(() => value) };
}

function recorded(file: string, targetLabels = {}) {
  return [...recordedText(`disk/after/${file}`).matchAll(/^(\w+)\{(.*)\} (\S+)/gm)].map(
    ([, name = '', text = '', value]) => {
      const labels = Object.fromEntries(
        [...text.matchAll(/(\w+)="([^"]+)"/g)].map((match) => match.slice(1)),
      );
      return series(name, { ...labels, ...targetLabels }, [2, 0], Number(value));
    },
  );
}

const idOf = (pod: string) => ({ namespace: 'disk', pod, uid: pod });
const deleted = (pod: string, node = 'n4') => [
  series('kube_pod_info', { ...idOf(pod), node }, [40, 20]),
  series('kube_pod_status_phase', { ...idOf(pod), phase: 'Running' }, [40, 20]),
];

/** Evicted three hours ago, back on the same node, and drained 20 minutes ago. */
function evictedThenDrained(pod: string, hasUid: boolean) {
  const life = (uid: string, minutes: [number, number]) => {
    const id = { namespace: 'disk', pod, ...(hasUid && { uid }) };
    return { id, minutes, createdSeconds: nowMs / 1000 - minutes[0] * 60 };
  };
  const [first, second] = [life('first', [200, 178]), life('second', [170, 20])];
  const owner = { node: 'cordoned', created_by_kind: 'StatefulSet', created_by_name: pod };
  return [
    ...[first, second].flatMap(({ id, minutes, createdSeconds }) => [
      series('kube_pod_info', { ...id, ...owner }, minutes),
      series('kube_pod_created', id, minutes, createdSeconds),
    ]),
    series('kube_pod_status_reason', { ...first.id, reason: 'Evicted' }, [180, 178]),
    series('kube_pod_status_phase', { ...second.id, phase: 'Running' }, second.minutes),
  ];
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    ...recorded('ksm.txt'),
    ...recorded('cadvisor.txt', { node: 'n4' }),
    ...['preempted', 'drained', 'stopped', 'replaced'].flatMap((pod) => deleted(pod)),
    ...deleted('moved', 'cordoned'),
    ...evictedThenDrained('mq-0', true),
    ...evictedThenDrained('no-uid-0', false),
    series('kube_node_spec_unschedulable', { node: 'cordoned' }, [21, 0]),
    series('kube_pod_status_reason', { ...idOf('preempted'), reason: 'PreemptionByScheduler' }, [20, 20]),
    series('kube_pod_status_reason', { ...idOf('stopped'), reason: 'TerminationByKubelet' }, [20, 20]),
    series(
      'kube_pod_status_disruption_reason',
      { ...idOf('drained'), reason: 'EvictionByEvictionAPI' },
      [20, 20],
    ),
  ]).then(remembering);
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

it.each([
  ['evictions', 'oom', 'OOM-KILLED: disk/oom, container main'],
  ['evictions', 'drained', 'disk/drained was drained from n4.'],
  ['evictions', 'moved', 'disk/moved was probably drained from cordoned.'],
  ['evictions', 'stopped', 'The reason is unknown'],
  ['evictions', 'replaced', 'no eviction of disk/replaced found'],
  ['pod', 'preempted', 'disk/preempted was preempted on n4.'],
  ['pod', 'mq-0', 'disk/mq-0 was probably drained from cordoned.'],
  ['pod', 'no-uid-0', 'disk/no-uid-0 was probably drained from cordoned.'],
  ['pod', 'oom', 'Container main was OOM-killed'],
  ['pod', 'innocent', 'evicted from n4.'],
])('%s explains the pod "%s" from Prometheus', async (command, pod, expected) => {
  const { stdout, stderr } = await session.run(
    command,
    `disk/${pod}`,
    `--prometheus.url=${prometheus.url}`,
    '--window.duration=1h',
  );
  expect(stdout + stderr).toContain(expected);
});

it('still lists the eviction of a pod whose successor was drained', async () => {
  const { stdout } = await session.run('evictions', '-n', 'disk', `--prometheus.url=${prometheus.url}`);
  expect(stdout).toMatch(/disk\/mq-0 /);
  expect(stdout).toMatch(/disk\/no-uid-0 /);
});
