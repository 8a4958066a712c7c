import { afterAll, describe, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson, unpack } from './recordings.ts';

const session = startSession({
  nowMs: Date.parse('2026-12-25T01:10:00Z'),
  columns: 500,
  environment: { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` },
});
afterAll(session.end);

const itemsOf = (scenario: string, kind: string): ReturnType<typeof recordedJson>[] =>
  recordedJson(`${scenario}/after/${kind}.json`).items;
const json = async (...args: string[]) => JSON.parse((await session.run(...args, '-ojson')).stdout);
const filesWith = (pods: object[], events: object[] = []) => [
  `--pods=${session.file('pods.json', { items: pods })}`,
  `--events=${session.file('events.json', { items: events })}`,
];
function filesOf(scenario: string) {
  const directory = unpack(`${scenario}/after`);
  return ['pods', 'events', 'summary'].map((kind) => `--${kind}=${directory}/${kind}.json`);
}

describe('from files', () => {
  it.each(['sidecars', 'pod-level', 'resize', 'disk', 'not-running', 'controllers', 'rollout', 'cgroup-v2'])(
    'lists each eviction of %s once',
    async (scenario) => {
      const events = itemsOf(scenario, 'events').filter(({ reason }) => reason === 'Evicted');
      const { namespace } = events[0].involvedObject;
      const listed = async (files: string[]) =>
        (await json('evictions', '-n', namespace, ...files)).evictions
          .map(({ pod }: { pod: string }) => pod)
          .sort();
      const names = (some: typeof events) => some.map(({ involvedObject }) => involvedObject.name).sort();
      expect(await listed(filesOf(scenario))).toEqual(names(events));

      const pods = itemsOf(scenario, 'pods');
      const kept = events.filter(({ involvedObject }) =>
        pods.some(({ metadata }) => metadata.uid === involvedObject.uid),
      );
      expect(await listed(filesWith(pods))).toEqual(names(kept));
    },
  );

  it.each([
    ['sidecars', 'podlevel-over', /was evicted from .*The pod was over its request/],
    ['sidecars', 'side-over', /The pod was over its request/],
    ['sidecars', 'side-within', /requested 300Mi.*may have been within/],
    ['not-running', 'crashing', /probably had no stats/],
    ['not-running', 'no-image', /probably had no stats/],
    ['not-running', 'idle-low', /does not show why/],
    ['disk', 'victim', /^disk\/victim was preempted on n4\..*room for disk\/preemptor/],
    ['disk', 'oom', /Container main was OOM-killed/],
  ])('pod explains %s: %s', async (scenario, pod, expected) => {
    const text = (await session.run('pod', pod, ...filesOf(scenario))).stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(expected);
    expect(text).not.toMatch(/priority decided|probably over/);
  });

  it('nodes counts evicted pods that ended as Succeeded', async () => {
    expect((await session.run('nodes', ...filesOf('sidecars'))).stdout).toContain('evicted 7 pods');
  });

  it('finds the workload of a deleted pod', async () => {
    const [{ metadata }] = itemsOf('controllers', 'events');
    expect(await json('evictions', `${metadata.namespace}/sts`, ...filesOf('controllers'))).toMatchObject({
      pod: 'sts-0',
      evidence: 'event',
      before: '2026-12-25T00:55:27.000Z',
    });
  });

  it('says what is missing', async () => {
    const { stderr } = await session.run('evictions', '--since=21m', ...filesOf('disk').slice(0, 1));
    expect(stderr).toMatch(/2 more pods ended before.*add --events/s);
  });

  const disrupted = (reason: string, message: string) => ({
    conditions: [{ type: 'DisruptionTarget', status: 'True', reason, message }],
  });
  it.each([
    [
      'shutdown',
      disrupted('TerminationByKubelet', 'Pod was terminated in response to imminent node shutdown.'),
    ],
    ['preempted', { reason: 'Preempting', ...disrupted('TerminationByKubelet', '') }],
    ['drained', disrupted('EvictionByEvictionAPI', 'Eviction API: evicting')],
    [
      'rejected',
      { reason: 'Evicted', message: 'Pod was rejected: The node had condition: [DiskPressure]. ' },
    ],
    ['rejected', { reason: 'OutOfmemory' }],
    ['oom_killed', { containerStatuses: [{ name: 'main', state: { terminated: { reason: 'OOMKilled' } } }] }],
  ])('reports the cause %s, and no eviction', async (cause, status) => {
    const files = filesWith([
      { metadata: { name: 'p' }, spec: { nodeName: 'n' }, status: { phase: 'Failed', ...status } },
    ]);
    expect(await json('evictions', ...files)).toMatchObject({ evictions: [] });
    expect(await json('evictions', 'default/p', ...files)).toMatchObject({ cause });
  });

  it('infers a drain only while the node is cordoned', async () => {
    const event = (kind: string, reason: string, minute: number, message = '') => ({
      involvedObject: { kind, name: kind.toLowerCase() },
      source: { component: 'kubelet', host: 'node' },
      lastTimestamp: `2026-12-25T01:0${minute}:00Z`,
      reason,
      message,
    });
    const events = [
      event('Node', 'NodeNotSchedulable', 1),
      event('Pod', 'Killing', 5, 'Stopping container main'),
    ];
    const ask = (all: object[]) => session.run('evictions', 'default/pod', ...filesWith([], all));
    expect((await ask(events)).stdout).toContain('was probably drained from node');
    expect((await ask([...events, event('Node', 'NodeSchedulable', 2)])).stderr).toContain('no eviction of');
  });
});

describe('on a running cluster', () => {
  /** The scenario `disk`, with its pods owned by a Job. */
  async function cluster(denied = /^$/) {
    const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) => {
      const { pathname, searchParams } = new URL(path, 'http://api');
      const kind = pathname.split('/').at(-1) ?? '';
      if (denied.test(pathname)) return sendJson(response, {}, 403);
      if (kind === 'version') return sendJson(response, {});
      if (['jobs', 'priorityclasses', 'services'].includes(kind)) return sendJson(response, { items: [] });
      if (pathname.includes('/proxy/')) return sendJson(response, recordedJson(`disk/after/${kind}.json`));
      const fields = [...new URLSearchParams(searchParams.get('fieldSelector')?.replaceAll(',', '&'))];
      const items = itemsOf('disk', kind).filter((item) =>
        fields.every(([field, value]) => field.split('.').reduce((part, key) => part[key], item) === value),
      );
      for (const { metadata } of items)
        metadata.ownerReferences = [{ kind: 'Job', name: 'job', controller: true }];
      return sendJson(response, { items });
    });
    return `--kubeconfig=${kubeconfig}`;
  }

  it('lists evictions with permissions in one namespace', async () => {
    const { stdout, stderr } = await session.run('evictions', '-n', 'disk', await cluster(/v1\/\w+$/));
    expect(stdout).toMatch(/00:48:13 +disk\/sizelimit +n4 +own storage limit +status/);
    expect(stderr).toMatch(/^.*expire after an hour.*\n(?: .*\n)?.*1 OOM kill, of disk\/job.*\n$/);
  });

  it('explains a deleted pod from its events', async () => {
    expect(await json('pod', 'disk/victim', await cluster())).toMatchObject({ cause: 'preempted' });
  });

  it('reports missing permissions for jobs and events, and continues', async () => {
    const flag = await cluster(/jobs|events/);
    const { evictions, caveats } = await json('evictions', flag);
    expect(evictions).toHaveLength(4);
    expect(caveats[0]).toContain('evictions of deleted pods are missing');
    expect((await session.run('pods', flag)).stderr).toContain('Jobs instead of CronJobs');
    const { stdout, status } = await session.run('check', flag);
    expect(stdout).toMatch(/list jobs +\? +failed\n.*list events +\? +failed/);
    expect(status).toBe(0);
  });
});
