import { afterAll, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({ nowMs: 0 });
afterAll(() => session.end());

const manifest = session.file(
  'deploy.yaml',
  `apiVersion: v1
kind: ConfigMap
metadata: { name: settings }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: greedy }
spec:
  replicas: 2
  template:
    spec:
      containers:
        - name: app
          resources: { requests: { memory: 64Mi }, limits: { memory: 8Gi } }
`,
);
const admitFile = (file: string, ...flags: string[]) =>
  session.run(
    'admit',
    '-f',
    file,
    '--pods=docs/example/pods.json',
    '--nodes=docs/example/nodes.json',
    '--summary=docs/example/node-7.json',
    ...flags,
  );
const admit = (...flags: string[]) => admitFile(manifest, ...flags);

test('fails if a manifest causes evictions, and lists them', async () => {
  const { status, stdout } = await admit();
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /^default\/Deployment\/greedy: 2 pods would start on 1 node, and \d+ pods? would be evicted/,
  );
  expect(stdout).toContain('Each new pod is assumed to use 8Gi, its limit.');
});

test('writes a comment for a pull request', async () => {
  const { stdout } = await admit('--output=markdown');
  expect(stdout).toContain('| NODE | NEW PODS | FIRST RANK | HEADROOM | EVICTED (PRIORITY) |');
});

test.each([
  [
    'has a line with the wrong indentation',
    'kind: Pod\nspec:\n  containers:\n bad\n    - name: app',
    /: line 3, /,
  ],
  ['ends within a list', 'a: [', /: line 1, /],
  ['has an error in its second document', 'kind: Pod\n---\na: 1\nb: c: d', /: line 4, /],
  ['refers to a missing anchor', 'a: *missing', /line 1, column 4: an alias/],
])('names the file and the syntax error if the manifest %s', async (_what, text, place) => {
  const { status, stdout, stderr } = await admitFile(session.file('invalid.yaml', text));
  expect([status, stdout]).toEqual([1, '']);
  expect(stderr).toMatch(/invalid\.yaml: is not valid YAML: .+\n$/);
  expect(stderr).toMatch(place);
});

/** A manifest with one container. */
const object = (kind: string, resources: object, replicas: unknown = 1) => {
  const template = { spec: { containers: [{ name: 'app', resources }] } };
  const spec = kind === 'CronJob' ? { jobTemplate: { spec: { template } } } : { replicas, template };
  return { kind, metadata: { name: 'new' }, spec };
};
const gi = 2 ** 30;
const small = { requests: { memory: '1Mi' } };

test.each([{}, { requests: { memroy: '64Mi' } }, { limits: { cpu: 1 } }, { requests: { memory: 0 } }])(
  'fails if the memory usage is unknown: %j',
  async (resources) => {
    const file = session.file('unknown.json', object('Deployment', resources));
    const { status, stdout } = await admitFile(file);
    expect(status).toBe(1);
    expect(stdout).toBe(
      'default/Deployment/new: not checked. Its memory usage is unknown, because no memory request or limit is set.\n',
    );
    const [answer] = JSON.parse((await admitFile(file, '--output=json')).stdout);
    expect(answer).toMatchObject({ usageBytes: null, evicted: null, hosts: [] });
  },
);

const large = { limits: { memory: '8Gi' } };
test.each([
  ['a sidecar', { initContainers: [{ name: 'cache', restartPolicy: 'Always', resources: large }] }],
  ['the pod', { resources: large }],
])('expects pods to use the memory limit of %s', async (_what, more) => {
  const containers = [{ name: 'app', resources: { limits: { memory: '1Gi' } } }];
  const file = session.file('limits.json', {
    kind: 'Pod',
    metadata: { name: 'new' },
    spec: { containers, ...more },
  });
  const [answer] = JSON.parse((await admitFile(file, '--output=json')).stdout);
  expect(answer).toMatchObject({
    usageSource: 'its limit',
    usageBytes: 'resources' in more ? 8 * gi : 9 * gi,
  });
});

test('knows priority classes that no pod uses yet', async () => {
  const spec = { priorityClassName: 'pay', containers: [{ name: 'app', resources: small }] };
  const file = session.file('class.json', { kind: 'Pod', metadata: { name: 'new' }, spec });
  expect((await admitFile(file)).stderr).toContain('the value of PriorityClass pay is unknown');
  expect((await admitFile(file, '--priority-classes=pay=7')).stderr).not.toContain('pay');
});

test('checks CronJobs and objects in lists, and names the kinds that it does not check', async () => {
  const items = ['CronJob', 'DaemonSet', 'Rollout', 'CloneSet'].map((kind) => object(kind, small));
  const settings = { kind: 'ConfigMap', metadata: { name: 'settings' } };
  const { stdout } = await admitFile(
    session.file('list.json', { kind: 'List', items: [...items, settings] }),
  );
  expect(stdout).toMatch(/^default\/CronJob\/new: 1 pod would start/);
  expect(stdout.match(/.*: not checked.*/g)).toEqual(['CloneSet new: not checked (unsupported kind).']);
});

test('checks a Job with a generated name', async () => {
  const job = { ...object('Job', small), metadata: { generateName: 'new-' } };
  const { stdout } = await admitFile(session.file('job.json', job));
  expect(stdout).toMatch(/^default\/Job\/unnamed: 1 pod would start/);
});

test('rejects an invalid object of a kind that it checks', async () => {
  const { status, stderr } = await admitFile(session.file('text.json', object('Deployment', small, '3')));
  expect(stderr).toContain('Deployment.spec.replicas: ');
  expect(status).toBe(1);
});
