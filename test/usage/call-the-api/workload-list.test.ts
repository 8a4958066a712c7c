import { describe, expect, test } from 'vitest';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';

const pods = [
  podOf({ name: 'a-1', workload: { kind: 'Deployment', name: 'a' } }),
  podOf({ name: 'a-2', workload: { kind: 'Deployment', name: 'a' } }),
  podOf({
    name: 'b-0',
    namespace: 'data',
    workload: { kind: 'StatefulSet', name: '=SUM(A1)' },
    requestBytes: 0,
  }),
];

describe('GET /api/v1/workloads', () => {
  test('lists each workload once, as JSON', async () => {
    const peakBytes = 9 * 2 ** 20;
    const changeBytes = 2 * 16 * 2 ** 20 - 400;
    const api = await startApi(
      snapshotOf([nodeOf({ pods, capacityBytes: undefined, allocatableBytes: undefined })], {
        peaks: { a: peakBytes },
      }),
    );
    expect((await api.get('/api/v1/workloads?namespace=default')).body).toEqual({
      nearestNamespace: null,
      plan: null,
      unusedExceptions: [],
      totals: {
        workloads: 1,
        pods: 2,
        requestedBytes: 400,
        dailyRequestedBytes: 400,
        unknownRequests: 0,
        freedBytes: 0,
        addedBytes: changeBytes,
      },
      workloads: [
        {
          namespace: 'default',
          workloadKind: 'Deployment',
          workload: 'a',
          replicas: 2,
          requestedBytes: 400,
          dailyRequestedBytes: 400,
          changeBytes,
          advisedRequestBytes: null,
          isNeverEvicted: false,
          ratio: 9437184 / 200,
          qosClass: 'Burstable',
          group: 'within_request',
          rank: 2,
          higherPodRatio: null,
          higherPodRequestBytes: null,
          limitToRaiseBytes: null,
          exception: null,
          excessTimeRatio: null,
          team: null,
          isPlanPending: true,
          killFixRequestBytes: null,
          alertCondition: null,
          status: null,
          statusNote: null,
          plannedRequestBytes: null,
          plannedChangeBytes: null,
          requestBytes: 200,
          peakBytes,
          recommendedRequestBytes: expect.any(Number),
          confidence: 'high',
          p99Bytes: peakBytes,
          p95Bytes: peakBytes,
          timeOverRequestRatio: 1,
          observedHours: 168,
          oomKills: null,
          noRecommendation: null,
          findings: [
            {
              id: 'under_requested',
              title: 'under-requested',
              numbers: expect.stringContaining('over its request of 200 B in 100% of the hours'),
              remedy: expect.stringMatching(/^request /),
            },
          ],
        },
      ],
      nodeFindings: [],
      evaluatedAt: '2023-11-14T22:13:20.000Z',
    });
  });

  test('lists the most dangerous first, and those that are never evicted last', async () => {
    const nodes = [
      nodeOf({
        capacityBytes: 3000,
        workingSetBytes: 2900,
        pods: [
          podOf({ name: 'a', namespace: 'kube-system', requestBytes: 0, priority: 2_000_001_000 }),
          podOf({ name: 'fine' }),
          podOf({ name: 'over' }),
          podOf({ name: 'without', requestBytes: 0 }),
        ],
      }),
    ];
    const api = await startApi(snapshotOf(nodes, { peaks: { a: 900, fine: 150, over: 900, without: 50 } }));
    const { workloads, nodeFindings } = (await api.get('/api/v1/workloads')).body as WorkloadList;
    expect(workloads.map(({ workload }) => workload)).toEqual(['without', 'over', 'fine', 'a']);
    expect(nodeFindings.map(({ node, title }) => `${node}: ${title}`)).toEqual([
      'n1: memory is used up, but new pods still fit',
    ]);
  });

  test('as CSV has a header, empty cells for unknown values, and no formulas', async () => {
    const api = await startApi(snapshotOf([nodeOf({ pods })]));
    const reply = await api.get('/api/v1/workloads?format=csv');
    expect(reply.type).toBe('text/csv');
    expect(reply.text.split('\n')).toEqual([
      'namespace,workloadKind,workload,replicas,requestBytes,peakBytes,recommendedRequestBytes,p99Bytes,p95Bytes,timeOverRequestRatio,observedHours,oomKills,noRecommendation,confidence,findings,limitToRaiseBytes,requestedBytes,changeBytes,exception,status,statusNote,plannedRequestBytes,plannedChangeBytes,excessTimeRatio,team,isPlanPending,killFixRequestBytes,alertCondition,hadOtherRequests,advisedRequestBytes,isNeverEvicted,higherPodRatio,higherPodRequestBytes,ratio,qosClass,group,rank,runDays,dailyRequestedBytes,earlierPeak,rankIsLowerBound,isEvictionOff,busierCluster,busierClusterNote,savingReason,savingBytes,sharedChangeBytes,earlierPeakBytes,unprovenRequestBytes,lastRun,sharedRequestBytes',
      "data,StatefulSet,'=SUM(A1),1,0,,,,,,0,,no memory usage is known,,no request,,0,,,,,,,,,true,,,,,false,,,,Burstable,exceeds_request,1,,0,,,,,,,,,,,,",
      'default,Deployment,a,2,200,,,,,,0,,no memory usage is known,,,,400,,,,,,,,,true,,,,,false,,,,Burstable,within_request,2,,400,,,,,,,,,,,,',
      '',
    ]);
  });

  test('as CSV has a cluster column if a cluster label is configured', async () => {
    const inCluster = pods.map((pod) => ({ ...pod, cluster: 'east' }));
    const snapshot = snapshotOf([nodeOf({ cluster: 'east', pods: inCluster })], {
      settings: { hasClusterLabel: true },
    });
    const api = await startApi(snapshot);
    expect((await api.get('/api/v1/workloads?format=csv')).text).toMatch(/^cluster,namespace,.*\neast,data,/);
    expect((await api.get('/api/v1/workloads?format=csv&cluster=west')).text.split('\n')).toHaveLength(2);
  });
});
