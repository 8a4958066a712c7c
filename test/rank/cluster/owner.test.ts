import { afterAll, expect, test } from 'vitest';
import { readLiveCluster } from '../../../src/base/kubernetes/live-cluster.ts';
import { objectWorkloadLookup } from '../../../src/rank/cluster/workloads/owner.ts';
import { startApi } from '../../base/kubernetes/kubernetes-api.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { nodeList, statsSummary, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const ownedBy = (kind: string, name: string) => [{ kind, name, controller: true }];
const name = 'report-29000000';
const pods = ['scheduled', 'manual'].map((namespace) => ({
  kind: 'Pod',
  metadata: { namespace, name: `${name}-x`, ownerReferences: ownedBy('Job', name) },
  spec: { nodeName: 'node-1', containers: [{ name: 'app' }] },
}));
const jobs = [
  { kind: 'Job', metadata: { namespace: 'scheduled', name, ownerReferences: ownedBy('CronJob', 'report') } },
  { kind: 'Job', metadata: { namespace: 'manual', name } },
];
const summary = statsSummary(
  pods.map(({ metadata }) => ({ ...metadata, containers: [], stats: using(2 ** 28) })),
  { memory: { workingSetBytes: 2 ** 30, availableBytes: 2 ** 30 } },
);

test('protect finds a CronJob in a file of pods and Jobs, but not a Job that only has such a name', async () => {
  const { stdout } = await session.run(
    ...['protect', '--workload', 'CronJob/report', '-o', 'json'],
    ...['--pods', session.file('pods.json', { kind: 'List', items: [...pods, ...jobs] })],
    ...['--summary', session.file('summary.json', summary)],
  );
  expect(JSON.parse(stdout)).toMatchObject({ pods: 1, evicted: [{ namespace: 'scheduled' }] });
});

test.each([
  ['allowed', { items: jobs }, { kind: 'CronJob', name: 'report' }],
  ['forbidden', undefined, { kind: 'Job', name }],
])('finds the workloads of a running cluster if listing Jobs is %s', async (_what, jobList, workload) => {
  const documents: Record<string, object | undefined> = {
    pods: { items: pods },
    jobs: jobList,
    nodes: nodeList(2 ** 31),
    priorityclasses: { items: [] },
    summary,
  };
  const { api } = await startApi((response, { path = '' }) => {
    const document = documents[/(\w+)\?/.exec(path)?.[1] ?? ''];
    if (document === undefined) response.writeHead(403).end();
    else sendJson(response, document);
  });
  const live = await readLiveCluster(api);
  expect(live.unusable.map(({ file }) => file)).toEqual(jobList ? [] : ['/apis/batch/v1/jobs']);
  expect(live.pods.map(objectWorkloadLookup(live.jobs))).toEqual([workload, { kind: 'Job', name }]);
});
