import { truncateSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { clusterFiles, type ListedPod, podList, statsSummary } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const pod: ListedPod = {
  namespace: 'a',
  name: 'x',
  priority: 0,
  containers: [{ name: 'c', resources: { requests: { memory: '100Mi' } } }],
  stats: { memory: { workingSetBytes: 5 } },
};
const pods = podList([pod]);
const summary = statsSummary([pod]);

/** Runs `node` on these files and returns its output. */
async function rank(files: { pods?: unknown; summary?: unknown; nodes?: unknown }, ...more: string[]) {
  const nodes = files.nodes === undefined ? [] : ['--nodes', session.file('nodes.json', files.nodes)];
  return session.run(
    'node',
    '--pods',
    session.file('pods.json', files.pods ?? pods),
    '--summary',
    session.file('summary.json', files.summary ?? summary),
    ...nodes,
    ...more,
  );
}

describe('an invalid file ends the command with one line that names it', () => {
  test.each<[string, Parameters<typeof rank>[0], RegExp]>([
    ['is not JSON', { pods: 'NAME READY\nx 1/1' }, /pods\.json: is not JSON/],
    ['is empty', { pods: '' }, /pods\.json: is empty/],
    ['is cut off', { pods: JSON.stringify(pods).slice(0, 80) }, /pods\.json: is not JSON/],
    ['has another kind', { pods: { kind: 'NodeList', items: [] } }, /pods\.json: is a NodeList/],
    [
      'lists objects of another kind',
      {
        pods: {
          kind: 'List',
          items: ['a', 'b'].map((name) => ({ kind: 'Service', metadata: { name, namespace: 'default' } })),
        },
      },
      /pods\.json: /,
    ],
    ['is a Kubernetes error', { pods: { kind: 'Status', message: 'Forbidden' } }, /pods\.json.*Forbidden/],
    [
      'is a list where stats are expected',
      { summary: pods },
      /summary\.json: is a List, not a stats summary/,
    ],
    [
      'has an invalid quantity',
      {
        pods: podList([
          pod,
          { ...pod, containers: [{ name: 'c', resources: { requests: { memory: '12 apples' } } }] },
        ]),
      },
      /pods\.json: items\[1\]\.spec\.containers\[0\]\.resources\.requests\.memory: "12 apples"/,
    ],
    ['is something else', { summary: { hello: 1 } }, /summary\.json: is not a stats summary/],
  ])('%s', async (_name, files, message) => {
    const { status, stdout, stderr } = await rank(files);
    expect(
      stderr
        .trim()
        .split('\n')
        .filter((line) => message.test(line)),
    ).toHaveLength(1);
    expect(stdout).toBe('');
    expect(status).toBe(1);
  });

  test('is too large', async () => {
    const path = session.file('huge.json', '');
    truncateSync(path, 4097 * 2 ** 20);
    const { status, stderr } = await session.run('node', '--pods', path, '--summary', path);
    expect(stderr).toMatch(/huge\.json: is larger than the limit of 4Gi/);
    expect(status).toBe(1);
  });

  test('is missing', async () => {
    const { status, stderr } = await session.run(
      'node',
      '--pods',
      '/nowhere.json',
      '--summary',
      '/nowhere.json',
    );
    expect(stderr).toContain('/nowhere.json: cannot be read (no such file)');
    expect(status).toBe(1);
  });
});

test('a pod without stats is evicted first, as in the kubelet, and reported', async () => {
  const silent: ListedPod = { ...pod, name: 'silent', stats: undefined };
  const listed = [pod, silent];
  const { stderr, stdout } = await rank(
    { pods: podList(listed), summary: statsSummary(listed) },
    '--output',
    'json',
  );
  const [node] = (JSON.parse(stdout) as { nodes: { pods: { pod: string; group: string }[] }[] }).nodes;
  expect(node?.pods.map((row) => [row.pod, row.group])).toEqual([
    ['silent', 'no_stats'],
    ['x', 'within_request'],
  ]);
  expect(stderr).toMatch(/1 pod.*silent/);
});

describe('usage errors end with exit code 2 and name the remedy', () => {
  test.each<[string[], RegExp]>([
    [['nods', '--snapshot=x'], /unknown command nods; did you mean: evictrank nodes$/m],
    [['reveiw', '--write', '.'], /did you mean: evictrank review$/m],
    [['help', 'nods'], /did you mean: evictrank nodes$/m],
    [['completion'], /bash\|zsh\|fish\|kubectl/],
    [['prod/api', '--frobnicate=secret'], /unexpected after a name: --frobnicate \(/],
    [['review', '--prometheus.service=none'], /needs the history in a Prometheus: use .* --prometheus\.url/],
    [['review', '--prometheus.service=a/b:80/../..', '--kubeconfig=x'], /must be auto, none or /],
    [
      ['review', '--prometheus.service=auto', '--snapshot=x'],
      /--snapshot and --prometheus.service are different/,
    ],
    [
      ['review', '--prometheus.service=a/b', '--prometheus.url=x', '--kubeconfig=x'],
      /url and --prometheus.service are different/,
    ],
    [['node', '--context', 'x', '--pods', 'y'], /--pods and --context are different sources/],
    [['node', '--pods', 'x'], /--summary with the memory usage is missing/],
    [['nodes', '-l', 'a=b', '--snapshot', 'x'], /--selector works only with the running cluster/],
    [['node', '--snapshot', 'x', '--pods', 'y'], /--pods and --snapshot are different sources/],
    [['node', '--output', 'xml', '--snapshot', 'x'], /xml/],
    [['node', '--signal', 'luck', '--snapshot', 'x'], /luck/],
    [
      ['node', '--signal', 'disk', '--basis', 'peak', '--prometheus.url', 'http://127.0.0.1:1'],
      /only memory has peaks.* nodefs\.available/,
    ],
    [['simulate', '--pod', 'nonsense', '--snapshot', 'x'], /nonsense/],
    [
      ['simulate', '--extra-node-usage', '5Gb', '--snapshot', 'x'],
      /--extra-node-usage: "5Gb" is not a quantity\. Did you mean 5Gi\?/,
    ],
  ])('%j', async (args, message) => {
    const { status, stdout, stderr } = await session.run(...args);
    expect(stderr).toMatch(message);
    expect(stdout).toBe('');
    expect(status).toBe(2);
  });

  test('an unknown node is answered with the closest name', async () => {
    const { status, stderr } = await rank({}, '--output=table', 'nod-1');
    expect(stderr).toBe('evictrank: node nod-1 not found (did you mean node-1?)\n');
    expect(status).toBe(1);
  });
});

describe('output', () => {
  test.each(['node', 'protect', 'simulate'])('of the help of %s fits into 60 columns', async (command) => {
    const narrow = startSession({ columns: 60 });
    const { stdout } = await narrow.run(command, '--help');
    narrow.end();
    const lines = stdout.split('\n').filter((line) => line.length > 60);
    // Commands to copy, and paths, stay whole.
    expect(lines.filter((line) => !/\$ |^ +\S+$/.test(line))).toEqual([]);
  });

  test('has colors only on a terminal, and not with NO_COLOR', async () => {
    const files = clusterFiles(session, [pod]);
    const escapeCode = '\u001B[';
    const colored = startSession({ isTerminal: true, environment: { TERM: 'xterm' } });
    const plain = startSession({ isTerminal: true, environment: { NO_COLOR: '1' } });
    expect((await colored.run('node', ...files)).stdout).toContain(escapeCode);
    expect((await plain.run('node', ...files)).stdout).not.toContain(escapeCode);
    expect((await session.run('node', ...files)).stdout).not.toContain(escapeCode);
    colored.end();
    plain.end();
  });

  test('omits columns of a table that is too wide, and truncates no name', async () => {
    const name = 'a-deployment-with-a-long-name-7d9f8b6c5d-x0zzz';
    const narrow = startSession({ columns: 80 });
    const { stdout } = await narrow.run('node', ...clusterFiles(narrow, [{ ...pod, name }]));
    narrow.end();
    const [, titles = '', , row = ''] = stdout.split('\n');
    expect(titles.trim().split(/ {2,}/)).toEqual(['#', 'POD', 'OVER', 'EVICTED AFTER']);
    expect(row).toContain(`a/${name} `);
    expect(row.length).toBeLessThanOrEqual(80);
  });

  test('as csv has one row per pod and a header', async () => {
    const { stdout } = await rank({}, '--output', 'csv');
    const [header, row, ...rest] = stdout.trim().split('\n');
    expect(header).toContain('rank');
    expect(row).toContain('within_request');
    expect(rest).toEqual([]);
  });

  test('never lets a name control the terminal', async () => {
    const listed = [{ ...pod, name: 'evil\u001B[2Jname' }];
    const { stdout } = await rank({ pods: podList(listed), summary: statsSummary(listed) });
    expect(stdout).not.toContain('\u001B');
  });
});

test('a snapshot ranks like the files it was created from', async () => {
  const files = clusterFiles(session, [pod]);
  const direct = await session.run('node', ...files, '--output', 'json');
  for (const name of ['cluster.json', 'cluster.json.gz']) {
    const path = session.file(name, '');
    expect((await session.run('snapshot', path, ...files)).status).toBe(0);
    const again = await session.run('node', '--snapshot', path, '--output', 'json');
    expect(JSON.parse(again.stdout)).toEqual(JSON.parse(direct.stdout));
  }
});

test.each(['not json', '{}', '{"format":"evictrank-snapshot","version":999}'])(
  'an invalid snapshot is rejected in one line: %s',
  async (content) => {
    const { status, stderr } = await session.run('node', '--snapshot', session.file('bad.json', content));
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect(stderr).toContain('bad.json');
    expect(status).toBe(1);
  },
);
