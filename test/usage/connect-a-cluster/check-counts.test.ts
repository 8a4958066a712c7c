import { afterAll, expect, test } from 'vitest';
import type { CheckReport, InputReport } from '../../../src/show/check/report.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { startSession } from '../../show/cli/session.ts';
import { vector } from '../../support/wire-cluster.ts';

const session = startSession();
afterAll(session.end);

const pod = { namespace: 'shop', pod: 'api', uid: 'u', node: 'n1', phase: 'Running' };
const stored = /kube_pod_info|kube_pod_status_phase|pod_memory_working_set|kube_node_(info|status_[ca][al])/;

/** Checks one pod on one node. Queries that match `failing` are rejected, and those that match `answered` have a series. */
async function check(format: string, { failing = /^$/, answered = stored }): Promise<string> {
  const { url } = await startWireServer((response, { form }) => {
    const query = form.get('query') ?? '';
    if (failing.test(query)) sendJson(response, { status: 'error', errorType: 'bad_data', error: 'no' }, 400);
    else {
      const hasSeries = answered.test(query) && !/exported_| unless /.test(query) && !form.has('step');
      sendJson(response, vector(hasSeries ? [{ metric: pod, value: [0, '1'] }] : []));
    }
  });
  return (await session.run('check', `--prometheus.url=${url}`, '-o', format)).stdout;
}

async function report(faults: Parameters<typeof check>[1]): Promise<CheckReport> {
  return JSON.parse(await check('json', faults));
}

function input({ inputs }: CheckReport, wanted: string): InputReport | undefined {
  return inputs.find(({ id }) => id === wanted);
}

test('check has no count for a failed input in any format, and 0 for an empty one', async () => {
  const faults = { failing: /kube_node_status_capacity/ };
  const found = await report(faults);
  expect(found).toMatchObject({ runningPods: 1, nodes: 1 });
  expect(input(found, 'node_capacity')).toMatchObject({
    series: null,
    coverage: { covered: null, total: 1 },
  });
  expect(input(found, 'node_working_set')).toMatchObject({ series: 0, coverage: { covered: 0, total: 1 } });
  expect(await check('csv', faults)).toContain('\nnode_capacity,failed,,,nodes,,1,');
  expect(await check('table', faults)).toMatch(/^node_capacity +- +\? +\? +failed$/m);
});

test('check does not report the nodes that have pods as all nodes', async () => {
  const found = await report({ failing: /kube_node_(info|status)/ });
  expect(found).toMatchObject({ runningPods: 1, nodes: null });
  expect(input(found, 'node_working_set')?.coverage).toBeNull();
});

test('check has no count of pods if their series are missing', async () => {
  const found = await report({ answered: /pod_memory_working_set/ });
  expect(found).toMatchObject({ runningPods: null, nodes: null });
  expect(input(found, 'pod_usage')?.sources?.[0]).toMatchObject({ series: 1, coveredPods: null });
});

test('check counts the series of a substitute that the input did not need', async () => {
  const found = await report({ answered: /^count\(kube_pod_created|kube_pod_start_time/ });
  expect(input(found, 'pod_created')).toMatchObject({ sources: [{ series: 0 }, { series: 1 }] });
});
