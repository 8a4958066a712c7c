import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { earliest } from '../../src/base/kubelet/place.ts';
import { readSnapshotFile } from '../../src/sources/snapshot-file/file.ts';
import { startSession } from '../show/cli/session.ts';
import { lastRelease, recorded } from './releases.ts';

const session = startSession();
afterAll(() => session.end());

function contentOf(file: string) {
  const bytes = readFileSync(file);
  return JSON.parse(String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes));
}
const withNulls = (value: unknown) => JSON.parse(JSON.stringify(value, (_key, one) => one ?? null));
/** A stored node or pod with the field names that it has in memory. */
const renamed = ({ pressure, ...rest }: Record<string, unknown>) => ({
  ...rest,
  ...(pressure !== undefined && { diskAndPids: pressure }),
});
const names = ['snapshot.json', 'snapshot.json.gz', 'snapshot-redacted.json', 'snapshot-peaks.json.gz'];

describe.each(['d30709b', '6876542', lastRelease])('a snapshot of %s', (commit) => {
  it.each(names)('%s keeps every measurement and rank', async (name) => {
    const file = `${recorded}/${commit}/${name}`;
    const { nodes, workloads, hasAutoMargin, priorities, ...rest } = contentOf(file).snapshot;
    const opened = withNulls(await readSnapshotFile(file));
    expect(opened).toMatchObject(hasAutoMargin ? { ...rest, requestMargin: 'auto' } : rest);
    // The priority 0 of this class was only assumed, so the nodes of its pods are ranked again.
    const isAssumed = ({ priorityClass }: { priorityClass?: string }): boolean =>
      priorityClass === 'acme-legacy-tier';
    const migrated = <T extends { priorityClass?: string }>(one: T) =>
      isAssumed(one) ? { ...one, priority: null } : one;
    expect(new Set(opened.priorities)).toEqual(new Set(priorities.map(migrated)));
    expect([opened.nodes.length, opened.workloads.length]).toEqual([nodes.length, workloads.length]);
    for (const [i, { recommendedRequestBytes, abstention, ...measured }] of workloads.entries()) {
      expect(opened.workloads[i]).toMatchObject(measured);
    }
    for (const [i, { node, pods, complete, thresholdBytes, requestsBytes }] of nodes.entries()) {
      const { podsWithLostSamples, ...facts } = node;
      expect(opened.nodes[i]).toMatchObject({
        node: renamed(facts),
        complete,
        thresholdBytes,
        requestsBytes,
      });
      expect(opened.nodes[i].pods).toHaveLength(pods.length);
      for (const [j, { pod, now, peak, timeOverRequestRatio }] of pods.entries()) {
        const history = rest.windowCoverageRatio === 1 ? { peak, timeOverRequestRatio } : {};
        if (!pods.some((one: { pod: object }) => isAssumed(one.pod))) {
          expect(opened.nodes[i].pods[j]).toMatchObject({ pod: renamed(pod), now, ...history });
          continue;
        }
        const found = opened.nodes[i].pods.find((one: { pod: { uid: string } }) => one.pod.uid === pod.uid);
        const measured = ({ rank, tied, decidedBy, ...amounts }: Record<string, unknown>) => amounts;
        expect(found).toMatchObject({ pod: renamed(migrated(pod)), now: measured(now) });
        if (rest.windowCoverageRatio === 1)
          expect(found).toMatchObject({ peak: measured(peak), timeOverRequestRatio });
        if (isAssumed(pod)) expect(found.now.rank).toBeNull();
        else expect(earliest(found.now.rank) ?? 0).toBeLessThanOrEqual(now.rank ?? 0);
      }
    }
  });

  it.each(['nodes', 'pods', 'review', 'simulate 2Gi', 'protect -n prod', 'pod prod/api-7d9f'])(
    'answers `%s` the same after it is written again',
    async (command) => {
      const [file, copy] = [`${recorded}/${commit}/snapshot-peaks.json.gz`, session.file('copy.json', '')];
      await session.run('snapshot', copy, '--snapshot', file);
      const answer = await session.run(...command.split(' '), '--snapshot', file, '-o', 'json');
      expect(answer.status).toBe(0);
      expect(await session.run(...command.split(' '), '--snapshot', copy, '-o', 'json')).toEqual({
        ...answer,
        stdout: answer.stdout.replaceAll(file, copy),
      });
    },
  );
});

describe.each([
  // These two have what the others lack: a real kubelet, and taints, affinity and storage limits.
  ['8a00240', ['snapshot-live.json.gz', 'snapshot-rules.json']],
  [lastRelease, names],
])('a snapshot of %s', (commit, all) => {
  it.each(all)('%s keeps every field, also when it is written again', async (name) => {
    const [file, copy] = [`${recorded}/${commit}/${name}`, session.file('whole.json', '')];
    const stored = contentOf(file).snapshot;
    // Nodes have other field names in memory. The copy shows that all were read.
    const { hasAutoMargin, nodes: _nodes, ...fields } = stored;
    expect(hasAutoMargin).toBe(true);
    expect(withNulls(await readSnapshotFile(file))).toMatchObject({ ...fields, requestMargin: 'auto' });
    expect(await session.run('snapshot', copy, '--snapshot', file)).toMatchObject({ status: 0 });
    expect(contentOf(copy).snapshot).toMatchObject({ ...stored, requestMargin: null });
  });
});

describe('format 1', () => {
  const file = `${recorded}/d30709b/snapshot.json`;

  it('counts distances to the nearer signal, and has no peak without history', async () => {
    const first = (await readSnapshotFile(file)).nodes[0]?.pods[0];
    expect(first?.distanceBytes).toBe(778 * 2 ** 20);
    expect([first?.peak.usageBytes, first?.pod.rssBytes, first?.observedHours]).toEqual(
      Array(3).fill(undefined),
    );
  });

  it('keeps the order of a node with missing pods, without distances', async () => {
    const content = contentOf(file);
    Object.assign(content.snapshot.nodes[0], { complete: false, requestsBytes: null });
    const [node] = (await readSnapshotFile(session.file('partial.json', content))).nodes;
    expect(node).toMatchObject({ complete: false, requestsBytes: undefined });
    expect(node?.pods[0]).toMatchObject({ now: { rank: 1 }, distanceBytes: undefined });
  });

  it('names a damaged field', async () => {
    const content = contentOf(file);
    content.snapshot.nodes[0].pods[1].pod.priority = 'high';
    const { status, stderr } = await session.run('nodes', '--snapshot', session.file('bad.json', content));
    expect(status).toBe(1);
    expect(stderr).toContain('bad.json: snapshot.nodes.0.pods.1.pod.priority: ');
  });
});
