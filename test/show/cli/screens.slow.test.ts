import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { subjectName } from '../../../src/explain/dangers/wording.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { commands } from '../../../src/show/cli/program.ts';
import { bar, sparkline } from '../../../src/show/cli/terminal/charts.ts';
import { layoutOf } from '../../../src/show/cli/terminal/terminal.ts';
import { overviewText } from '../../../src/show/cli/views/dangers.ts';
import { serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { arbitraryCluster, calmNodes, clusterWith } from '../../explain/dangers/sample-clusters.ts';
import { type Session, type SessionResult, startSession } from './session.ts';

const terminalWith = (environment: Record<string, string>): Session =>
  startSession({ isTerminal: true, columns: 100, environment });
const plain = terminalWith({ NO_COLOR: '1' });
const colored = terminalWith({ TERM: 'xterm' });
const ascii = terminalWith({ NO_COLOR: '1', LANG: 'C' });
const pipe = startSession();
afterAll(() => {
  for (const one of [plain, colored, ascii, pipe]) one.end();
});

async function run(session: Session, snapshot: Snapshot, ...words: string[]): Promise<SessionResult> {
  const flag = `--snapshot=${session.file('snapshot.json', serializeSnapshot(snapshot, 'test'))}`;
  const result = await session.run(...words, flag);
  // Printed commands repeat the file, whose folder has a random name.
  return { ...result, stdout: result.stdout.replaceAll(` ${flag}`, '') };
}

const screen = async (snapshot: Snapshot, ...words: string[]): Promise<string> =>
  (await run(plain, snapshot, ...words)).stdout;

const web = { kind: 'Deployment', name: 'web' };
const replicas = [1, 2, 3].map((i) => ({ name: `web-${i}`, workload: web, memory: 50 + i }));
const troubled = clusterWith(
  { name: 'full', system: 3600, pods: [{ name: 'small', memory: 200, request: 0 }, ...replicas] },
  {
    name: 'disk',
    disk: 50,
    pods: [
      ...Array.from({ length: 12 }, (_, i) => ({ name: `logs-${i}`, disk: 2 + i })),
      { name: 'spool', disk: 3000, priority: 1000, workload: { kind: 'Pod', name: 'spool' } },
    ],
  },
  {
    name: 'roomy',
    pods: [
      { name: 'leak', limitLeft: 100, secondsLeft: 3000 },
      { name: 'eager', memory: 300 },
    ],
  },
  ...calmNodes,
);

describe('evictrank', () => {
  test('leads to no review if Prometheus is turned off', () => {
    const snapshot = { ...clusterWith(...calmNodes), ownFlags: ['--prometheus.service=none'] };
    const layout = layoutOf({ isOutputTerminal: true, environment: { NO_COLOR: '1' }, columns: 100 });
    const text = overviewText(snapshot, () => [], layout);
    expect(text).toContain('evictrank pods');
    expect(text).not.toContain('evictrank review');
  });

  test('leads to the requests in a healthy cluster', async () => {
    expect(await screen(clusterWith(...calmNodes))).toMatchInlineSnapshot(`
      "Nothing is in danger now. Not measured: inodes.
      No ranked pod uses more than it requests.

      Ratio, group and rank: kubectl evictrank pods
      "
    `);
  });

  test('does not call a cluster fine if a node is not ready', async () => {
    const text = await screen(
      clusterWith(...calmNodes, { name: 'gone', notReady: 'Unknown', pods: [{ name: 'a' }] }),
    );
    expect(text).toMatch(/^2 nodes are fine\..* Not ready: gone \(Ready=Unknown\)\./s);
  });

  test('lists the dangers with their causes', async () => {
    expect(await screen(troubled)).toMatchInlineSnapshot(`
      "3 dangers. 2 of 5 nodes are evicting pods.

      now         full          out of memory
                  System services use 3.5Gi (typical: 200Mi). Next to go: default/small.
      now         disk          disk full
                  default/spool holds 2.9Gi. Next to go: default/logs-11 and 12 more.
      in ~50 min  default/leak  100Mi left until an OOM kill
                  Container app uses 900Mi of its 1Gi limit, and grows by 120Mi an hour.

      To see what to do, add a name: kubectl evictrank full
      Ratio, group and rank: kubectl evictrank pods
      "
    `);
  });

  test('has the table of nodes for nodes', async () => {
    expect((await run(plain, troubled, 'nodes')).stdout).toMatch(
      /^NODE +STATE +HEADROOM .*\nfull +evicting now/,
    );
  });
});

describe('one voice', () => {
  const withoutHint = (text: string): string => text.replace(/\nAdd --verbose .*\n$/, '');

  test.each([[[]], [['nodes']], [['full']], [['disk']], [['calm-x']], [['leak']], [['eager']], [['web']]])(
    '--verbose only appends to %j',
    async (words) => {
      const [short, long] = [
        withoutHint(await screen(troubled, ...words)),
        await screen(troubled, ...words, '--verbose'),
      ];
      // The whole order replaces its first pods.
      const lead = short.replace(/^ ?# +EVICTION ORDER.*/ms, '');
      expect(long.slice(0, lead.length)).toBe(lead);
      if (lead !== short) expect(long).not.toContain('EVICTION ORDER');
      expect(long.length).toBeGreaterThan(short.length);
    },
  );

  test.each(['full', 'disk', 'calm-x', 'leak', 'eager'])(
    'a pipe starts with the verdict on %s and its amounts',
    async (name) => {
      const wordsOf = (text: string): string[] => text.split('\n\n', 2).join(' ').split(/\s+/);
      expect(wordsOf((await run(pipe, troubled, name)).stdout)).toEqual(
        wordsOf(await screen(troubled, name)),
      );
    },
  );

  test('--verbose has each pod of a node once', async () => {
    expect(
      (await run(pipe, troubled, 'full', '--verbose')).stdout.match(/^ *1 +default\/small/gm),
    ).toHaveLength(1);
  });

  test('a narrow terminal hides causes, not dangers', async () => {
    const nodes = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
      name,
      system: 3890,
      pods: [{ name: `a-pod-with-a-long-name-on-${name}` }],
    }));
    const narrow = startSession({ isTerminal: true, columns: 45, environment: { NO_COLOR: '1' } });
    const { stdout } = await run(narrow, clusterWith(...nodes, ...calmNodes));
    narrow.end();
    expect(stdout.match(/^now +\w /gm)).toHaveLength(5);
    expect(stdout.trimEnd().split('\n').length).toBeLessThanOrEqual(20);
  });
});

test('a name with two swapped digits is corrected to that node', async () => {
  const snapshot = clusterWith(
    ...['ip-10-0-1-106', 'ip-10-0-1-61'].map((name) => ({ name, pods: [{ name: `on-${name}` }] })),
  );
  for (const words of [['ip-10-0-1-16'], ['node', 'ip-10-0-1-16']])
    expect((await run(pipe, snapshot, ...words)).stderr).toContain('did you mean ip-10-0-1-61?');
});

test('a table has plain words and Gi', async () => {
  const snapshot = clusterWith(...calmNodes);
  expect(await screen(snapshot, 'nodes')).toMatch(/^calm-x +fine +3\.5Gi +default\/idle-x +memory$/m);
});

describe('evictrank NAME', () => {
  test('leads with the cause on a node, and folds replicas', async () => {
    expect(await screen(troubled, 'full')).toMatchInlineSnapshot(`
      "EVICTING NOW: full is out of memory.
      cause    System services use 3.5Gi (typical: 200Mi).
      next     default/small
      do       kubectl debug node/full -it --image=busybox -- top -m
               Lists the node's processes by memory: restart the service that has grown.

      memory   ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒███  ▒ system 3.5Gi  █ pods 356Mi  of 3.9Gi

      #  EVICTION ORDER  QOS        GROUP           PRIORITY   USES  REQUESTS  EVICTED AFTER
      1  default/small   Burstable  over request           0  200Mi   nothing            now
      2  default/web ×3  Burstable  within request         0   53Mi     100Mi  another 144Mi

      Add --verbose for every pod and 1 more step.
      "
    `);
    expect(await screen(troubled, 'node', 'full')).toBe(await screen(troubled, 'full'));
    expect(await screen(troubled, 'why', 'full')).toBe(await screen(troubled, 'full'));
  });

  test('keeps the pod that fills a disk in a long order, and its deletion behind --verbose', async () => {
    const text = await screen(troubled, 'disk');
    expect(text).toMatch(/^13 +default\/spool .*\nand 6 more pods/m);
    expect(text).not.toContain('kubectl delete');
    expect(await screen(troubled, 'disk', '--verbose')).toMatch(
      /kubectl exec [\s\S]*kubectl uncordon disk\n.*cannot be undone:\n +kubectl delete pod -n default spool/,
    );
  });

  test.each([
    ['idle-x', 'SAFE: its node has 3.5Gi of memory left.'],
    ['default/eager', 'SAFE FOR NOW: its node has 3.2Gi of memory left, but this pod is first in line.'],
    ['small', 'EVICTED NEXT: its node is out of memory.'],
    ['web', 'AT RISK: its node is out of memory.'],
    ['deploy/web', 'AT RISK: its node is out of memory.'],
    ['web-1', 'AT RISK: its node is out of memory.'],
    ['spool', 'EVICTED NEXT: its node has a full disk.'],
    ['leak', 'OOM KILL IN ~50 MIN: it is growing into its memory limit.'],
  ])('has the verdict on %s in the first line', async (name, verdict) => {
    expect((await screen(troubled, name)).split('\n')[0]).toBe(verdict);
  });

  test('lets a command win over a name, and a name over a similar command', async () => {
    const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'pods' }, { name: 'server' }] });
    expect(await screen(snapshot, 'pods')).toMatch(/^WORKLOAD /);
    expect(await screen(snapshot, 'server')).toMatch(/^SAFE.*\npod +default\/server on n1\n/);
  });

  test.each([
    ['twin', 'several things are named twin: node/twin and default/Deployment/twin'],
    ['calm-z', 'no node, pod or running workload is named calm-z (did you mean calm-x?)'],
    ['clam-y', '(did you mean calm-y?)'],
    ['default', '(did you mean -n default?)'],
  ])('exits with 2 for %s', async (name, message) => {
    const snapshot = clusterWith({ name: 'twin', pods: [{ name: 'twin' }] }, ...calmNodes);
    expect(await run(pipe, snapshot, name)).toEqual({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });
});

test('every screen of a generated cluster is short, and has the dangers in their order', async () => {
  for (const snapshot of await fc.sample(arbitraryCluster, { seed: 7, numRuns: 15 })) {
    const overview = await screen(snapshot);
    const listed = findDangers(snapshot).filter(({ when }) => when !== 'steady');
    const shown = [...overview.matchAll(/^(?:now|in ~\d+ min|tight) +(\S+)/gm)].map(([, subject]) => subject);
    const hidden = Number(/^(\d+) more: /m.exec(overview)?.[1] ?? 0);
    expect(shown).toEqual(listed.slice(0, listed.length - hidden).map(subjectName));
    expect(overview.trimEnd().split('\n').length, overview).toBeLessThanOrEqual(18);
    const names = ['node-0', snapshot.nodes[0]?.pods[0]?.pod.name ?? ''];
    for (const text of [overview, ...(await Promise.all(names.map((name) => screen(snapshot, name))))]) {
      const lines = text.trimEnd().split('\n');
      expect(lines.length, text).toBeLessThanOrEqual(28);
      expect(lines.filter((line) => line.length > 100 && !line.includes('kubectl'))).toEqual([]);
      expect(text).not.toMatch(/undefined|NaN|iB\b/);
    }
  }
});

test.each([[[]], [['full']], [['eager']]])(
  '%j says the same with color, without it, and in ASCII',
  async (words) => {
    const text = await screen(troubled, ...words);
    const { stdout: painted } = await run(colored, troubled, ...words);
    expect(painted).not.toBe(text);
    expect(painted.replaceAll(/\p{Cc}\[\d+m/gu, '')).toBe(text);
    const { stdout: simple } = await run(ascii, troubled, ...words);
    expect(simple).toMatch(/^[ -~\n]+$/);
    expect(simple.match(/[a-w]+/g)).toEqual(text.match(/[a-w]+/g));
  },
);

test('--help lists every command under a question', async () => {
  const { stdout } = await pipe.run('--help');
  const listed = stdout.slice(stdout.indexOf('Dashboards, ratio alerts')).match(/(?<=^ {2})[a-z-]+/gm);
  expect(new Set(listed)).toEqual(
    new Set([...Object.keys(commands).filter((name) => name !== 'why'), 'help']),
  );
});

test('a bar shows a small part, and a line shows a gap', () => {
  expect(
    bar(
      [
        [500, '#'],
        [1, '+'],
      ],
      1000,
    ),
  ).toBe(`${'#'.repeat(14)}+${'·'.repeat(13)}`);
  expect(sparkline([0, 3, Number.NaN, 6])).toBe('▁▄·▇');
});

test.each([
  ['capacity', 'review'],
  ['workloads', 'review'],
  ['ratio', 'pods --sort-by ratio'],
])('the word %s suggests the command that shows it', async (word, command) => {
  expect((await run(plain, troubled, word)).stderr).toContain(`did you mean: evictrank ${command}\n`);
});

test('pods shows the ratio of now without a history, and says so', async () => {
  const snapshot = clusterWith({ name: 'n1', pods: [{ name: 'api', memory: 150, request: 100 }] });
  const { stdout, stderr } = await run(plain, { ...snapshot, windowCoverageRatio: 0 }, 'pods');
  expect(stdout).toMatch(/^WORKLOAD +USED\/REQUEST +QOS +GROUP NOW +RANK\n\S+api ×1 +150% +\S+ +over +1\n/);
  expect(stderr).toContain('the ratio is that of current usage');
});
