import { afterAll, describe, expect, it } from 'vitest';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson, recordedText } from './recordings.ts';

const session = startSession({ nowMs: Date.parse('2026-12-25T21:54:17Z'), columns: 500 });
afterAll(session.end);

type Json = ReturnType<typeof recordedJson>;

function files(scenario: string, edit?: (objects: Json) => void) {
  const read = (kind: string) => recordedJson(`${scenario}/before/${kind}.json`);
  const objects = { pods: read('pods'), nodes: read('nodes'), summary: read('summary') };
  edit?.(objects);
  return Object.entries(objects).map(
    ([kind, content]) => `--${kind}=${session.file(`${kind}.json`, content)}`,
  );
}
const text = async (...args: string[]) => (await session.run(...args)).stdout.replaceAll(/\s+/g, ' ');
const json = async (...args: string[]) => JSON.parse(await text(...args, '-ojson'));
const order = (rows: Json[]) =>
  rows.toSorted((a, b) => a.kernelRank - b.kernelRank).map(({ pod }) => pod.split('-')[0]);

describe.each(['kernel-k3s', 'kernel-spike'])('before the kill in %s', (scenario) => {
  const log = recordedText(`${scenario}/kernel-oom.log`);
  const pods = recordedJson(`${scenario}/before/pods.json`).items.map(({ metadata }: Json) => metadata);
  const victim = pods.find(({ uid }: Json) => uid === /\/pod([\da-f-]{36})\//.exec(log)?.[1]);
  const name = `${victim.namespace}/${victim.name}`;

  it("ranks the kernel's victim first, ahead of the BestEffort pod", async () => {
    const { pods: rows } = await json('pods', ...files(scenario));
    expect(rows.find(({ kernelRank }: Json) => kernelRank === 1).pod).toBe(victim.name);
    expect(order(rows)).toEqual(['api', 'batch', 'tiny', 'spiker']);
    expect(order((await json('node', ...files(scenario))).nodes[0].pods)).toEqual(order(rows));
  });

  it('has the oom_score_adj of the log', async () => {
    const { containers } = (await json('pod', name, ...files(scenario))).explanation.resources;
    expect(containers[0].oomScoreAdj).toBe(Number(/oom_score_adj:(\d+)/.exec(log)?.[1]));
  });

  it('names the victim for the node, and for the pod that survived', async () => {
    const lead = scenario === 'kernel-k3s' ? 'The' : 'In a sudden spike, the';
    expect(await text('node', ...files(scenario))).toContain(
      `${lead} kernel kills ${name} first (an estimate`,
    );
    const tiny = pods.find((one: Json) => one.name.startsWith('tiny'));
    expect(await text('pod', `${tiny.namespace}/${tiny.name}`, '--verbose', ...files(scenario))).toContain(
      `number 3 of 4 in the kernel's order, and ${name} is first`,
    );
  });
});

it('scores each container, so that the large request of one does not hide another', async () => {
  const withSidecar = files('kernel-k3s', ({ pods, summary }) => {
    const { spec } = pods.items.find(({ metadata }: Json) => metadata.name.startsWith('spiker'));
    spec.containers.push({ name: 'proxy' });
    const stats = summary.pods.find(({ podRef }: Json) => podRef.name.startsWith('spiker'));
    stats.containers.push({ name: 'proxy', memory: { rssBytes: 200 * 2 ** 20 } });
  });
  expect(order((await json('pods', ...withSidecar)).pods)).toEqual(['spiker', 'api', 'batch', 'tiny']);
});

it('counts requests for less if the cgroup of all pods is smaller than the node', async () => {
  // api uses 250 MiB and requests 100 MiB. With half of the node reserved, its score rises by 50 MiB.
  const withTiny = (podsShare: number) =>
    files('kernel-k3s', ({ summary }) => {
      const tiny = summary.pods.find(({ podRef }: Json) => podRef.name.startsWith('tiny'));
      tiny.containers[0].memory.rssBytes = 175 * 2 ** 20;
      const { memory } = summary.node.systemContainers.find(({ name }: Json) => name === 'pods');
      memory.workingSetBytes *= podsShare;
      memory.availableBytes *= podsShare;
    });
  expect(order((await json('pods', ...withTiny(1))).pods)[0]).toBe('tiny');
  expect(order((await json('pods', ...withTiny(0.5))).pods)[0]).toBe('api');
});
