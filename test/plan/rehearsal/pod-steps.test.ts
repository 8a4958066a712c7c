/** The commands on a pod's screen must not undo the rehearsal. */
import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { podActions, whyNoRequest } from '../../../src/explain/advice/planner/actions.ts';
import { limitActions } from '../../../src/explain/advice/planner/limit-actions.ts';
import type { FoundPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { app } from '../review/sample-review.ts';
import { sample } from './sample-pools.ts';

const api = { name: 'api', request: 7 };
const db = { name: 'db', kind: 'StatefulSet', request: 1, peak: 4 };
const bystander = { name: 'cache', request: 0.5, peak: 1.2 };
const tight = [{ pods: [api, db, bystander] }, { pods: [api] }];

function dbIn({ nodes: [node] }: Snapshot) {
  return { node, ranked: node?.pods.find(({ pod }) => pod.workload.name === 'db') } as FoundPod;
}

function stepsIn(snapshot: Snapshot) {
  const question = [dbIn(snapshot), snapshot, app(1024)] as const;
  return { actions: podActions(...question), why: whyNoRequest(...question) };
}

test('a raise without room gets the reason instead of a command, until a node is added', () => {
  expect(stepsIn(sample(tight).snapshot)).toEqual({
    actions: [],
    why: 'It needs 4096Mi, but pool main may have no room for its pods: add a node.',
  });
  expect(stepsIn(sample([...tight, { pods: [] }]).snapshot)).toMatchObject({
    actions: [{ kind: 'set_memory' }],
    why: undefined,
  });
});

test('a higher limit needs room too, because its command also raises the request', () => {
  const commandsIn = (snapshot: Snapshot) => {
    const killed = { oomKills: 3, limitBytes: gi(2), recommendedRequestBytes: gi(4) };
    const workloads = snapshot.workloads.map((workload) => ({ ...workload, ...killed }));
    return limitActions(dbIn(snapshot), { ...snapshot, workloads }, { spec: app(1024, 2048) });
  };
  expect(commandsIn(sample(tight).snapshot)).toEqual([]);
  expect(commandsIn(sample([...tight, { pods: [] }]).snapshot)).toMatchObject([
    { command: expect.stringContaining('--raise-limits') },
  ]);
});

test('the command says if lower requests must make room first', () => {
  const idle = { ...api, peak: 2 };
  const { snapshot } = sample([{ pods: [idle, db, bystander] }, { pods: [idle] }]);
  expect(stepsIn(snapshot).actions[0]?.effect).toContain('Roll out the lower requests of shop/api first');
});

test('without a plan, a larger node elsewhere is no room', () => {
  const { snapshot } = sample([
    { pods: [db, bystander], size: 3.9 },
    { pods: [api], label: 'large' },
  ]);
  expect(stepsIn({ ...snapshot, plan: undefined })).toEqual({
    actions: [],
    why: expect.stringContaining('Use a larger node'),
  });
});

test('without a plan, a DaemonSet needs room on each of its nodes', () => {
  const daemon = { ...db, kind: 'DaemonSet' };
  const actionsNextTo = (request: number) => {
    const { snapshot } = sample([{ pods: [daemon, bystander] }, { pods: [daemon, { ...api, request }] }]);
    return stepsIn({ ...snapshot, plan: undefined }).actions;
  };
  expect(actionsNextTo(7)).toEqual([]);
  expect(actionsNextTo(2)).not.toEqual([]);
});

test('a raise stays held back if the room on its node is unknown', () => {
  const { snapshot } = sample(tight);
  const nodes = snapshot.nodes.map((node) => ({ ...node, requestsBytes: undefined }));
  expect(stepsIn({ ...snapshot, nodes })).toEqual({
    actions: [],
    why: expect.stringContaining('add a node'),
  });
});
