/** The report, the patch and the pull request show what speaks against a cut. Amounts are in MiB, and times in days before now. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { filesIn, repositoryWith } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { ago, nowMs, release, releases, sized, storeOf } from './month.ts';
import { manifestOf } from './unused-memory.ts';

const migrationMs = Math.floor(ago(15) / dayMs) * dayMs + 12 * hourMs;
const migrated = (timeMs: number) => mi(Math.abs(timeMs - migrationMs) < 2 * hourMs ? 3900 : 1300);
const contacts = 'customer-relations/contacts-synchronization-and-export-worker';

const owner = { kind: 'Cluster', name: 'tickets-pg' };
const database: PodSpec = {
  ...release('desk/tickets-pg', 0, { from: 4 }),
  name: 'tickets-pg-1',
  owner,
  workload: owner,
  containers: [{ name: 'postgres', ...sized(6144), cpuRequest: 1, cpuLimit: 1, usage: mi(900) }],
};

/** Whether a node with a volume of Longhorn can be removed is unknown. */
function* withLonghorn(all: Iterable<WrittenSeries>): Generator<WrittenSeries> {
  for (const one of all) {
    yield one;
    const { __name__: name, namespace, pod, store } = one.labels;
    if (name !== 'kube_pod_info' || pod !== database.name) continue;
    const claim = { namespace, persistentvolumeclaim: 'data' };
    for (const labels of [
      { __name__: 'kube_pod_spec_volumes_persistentvolumeclaims_info', ...claim, pod, volume: 'data' },
      { __name__: 'kube_persistentvolumeclaim_info', ...claim, volumename: 'pvc-1' },
      { __name__: 'kube_persistentvolume_info', persistentvolume: 'pvc-1', csi_driver: 'driver.longhorn.io' },
    ])
      yield { ...one, labels: { ...labels, store } as WrittenSeries['labels'] };
  }
}

function* allSeries() {
  yield* storeOf({
    labels: { store: 'month' },
    pods: [
      release(contacts, migrated),
      ...releases('maps/tiles', sized(9216, 12_288), [40, 7300], [17, 2100]),
      ...releases('billing/jvm', sized(4096), [40, 900]),
    ],
  });
  const nodes = ['n1', 'n2', 'n4', 'n5'];
  const pods = [...nodes.map((node) => release('hr/payroll', 1700, { node })), database];
  yield* withLonghorn(storeOf({ labels: { store: 'short' }, pods, nodes, nodeGi: 16, from: 10 }));
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await remembering(await startPrometheusWith(allSeries(), { blockDays: 80 }));
});
afterAll(() => prometheus?.stop());

const [migrationDay, heavyDays] = [formatDate(migrationMs), `${formatDate(ago(40))}/${formatDate(ago(16))}`];
const reason = 'schema <b>migration</b> | *once*';
const exceptions = [
  `--review.exception={workload: ${contacts}, skip: [${migrationDay}], reason: "${reason}"}`,
  `--review.exception={workload: maps/tiles, skip: [${heavyDays}], reason: lighter release}`,
];

async function review(store: 'month' | 'short', ...flags: string[]) {
  const session = startSession({ nowMs, environment: { PATH: process.env.PATH ?? '' } });
  onTestFinished(session.end);
  const source = [`--prometheus.url=${prometheus.url}`, `--prometheus.selector=store="${store}"`];
  const result = await session.run('review', ...flags, ...source, ...(store === 'month' ? exceptions : []));
  expect(result.status, result.stderr).toBe(0);
  return result;
}

const manifests = {
  'contacts.yaml': manifestOf(contacts),
  'tiles.yaml': manifestOf('maps/tiles', sized(9216, 12_288)),
  'jvm.yaml': manifestOf('billing/jvm', sized(4096)),
  'payroll.yaml': manifestOf('hr/payroll'),
  'database.yaml': `apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: tickets-pg, namespace: desk }
spec:
  resources: { requests: { memory: 6144Mi }, limits: { memory: 6144Mi } }
`,
};

const views = {
  'pull request': () => ['--write', repositoryWith(manifests)],
  'Markdown report': () => ['--output=markdown'],
  'HTML report': () => ['--output=html'],
  'patch file': () => ['--patch'],
};
const viewNames = Object.keys(views) as (keyof typeof views)[];

test.each(viewNames)('the %s names each skipped peak with its days and its reason', async (view) => {
  const { stdout } = await review('month', ...views[view]());
  const text = stdout.replaceAll('\\', '').replaceAll('&lt;', '<');
  expect(text).toContain(`It used 3900Mi on the skipped days, ${migrationDay}: ${reason}.`);
  expect(text).toContain(`It used 7300Mi on the skipped days, ${heavyDays}: lighter release.`);
  expect(text).not.toMatch(/never used more|monthly peak/);
  expect(stdout).not.toMatch(/^(?!# ).*(?<!\\)<b>/m);
});

test.each(viewNames)('with ten days, the %s says once that a monthly peak may be missing', async (view) => {
  const { stdout } = await review('short', ...views[view]());
  expect(stdout.match(/a monthly peak may be missing/g)).toHaveLength(1);
});

test.each(['pull request', 'Markdown report'] as const)(
  'the %s draws the days of a cut against both requests',
  async (view) => {
    const { stdout: month } = await review('month', ...views[view]());
    expect(month).toMatch(/contacts-sync.*\| `▃{20}x▃{15}\u00a0▇→▃` \|/);
    expect(month).toContain('x skipped');
    const { stdout: short } = await review('short', ...views[view]());
    expect(short).toMatch(/payroll.*\| `·{25}▃{11}\u00a0▇→▄` \|/);
    expect(short).toContain('· no data');
  },
);

test('the HTML report draws the days of each cut, and tells skipped days from unread ones', async () => {
  const { stdout: month } = await review('month', '--output=html');
  expect(month).toContain('aria-label="Daily peaks: up to 1300Mi. Gray bars are skipped."');
  expect(month.match(/aria-label="Daily peaks/g)).toHaveLength(3);
  const { stdout: short } = await review('short', '--output=html');
  expect(short).toContain('Daily peaks: up to 1700Mi. The pale area is 25 days without data.');
});

test('the pull request opens with what it changes, and says that a request no longer equals its limit', async () => {
  const { stdout } = await review('month', '--keep-limits', ...views['pull request']());
  expect(stdout.split('\n')[2]).toBe(
    'This pull request lowers the memory request of 3 workloads and changes no limit. In 1 workload, the request no longer equals the limit, which stays.',
  );
  expect(stdout).toMatch(/^\| billing\/Deployment\/jvm \| 4096Mi → \d+Mi, below its limit \| 900Mi \|/m);
  expect(stdout).not.toContain('--write');
});

test('--write names the amounts and the file of a Guaranteed database, and the flag then edits them', async () => {
  const root = repositoryWith(manifests);
  const { stdout, stderr } = await review('short', '--write', root);
  const step =
    /desk\/Cluster\/tickets-pg: .* With (--limits), .* request of postgres from 6144Mi to (\d+Mi) in database\.yaml\./;
  expect(stderr).toMatch(step);
  expect(filesIn(root)['database.yaml']).toBe(manifests['database.yaml']);
  const [, flag = '', amount = ''] = step.exec(stdout) ?? [];
  await review('short', '--write', root, flag);
  expect(filesIn(root)['database.yaml']).toBe(manifests['database.yaml'].replaceAll('6144Mi', amount));
});

test.each(['table', 'markdown', 'html'])(
  'lower requests have no price in %s if no node is known to be removable',
  async (format) => {
    const { stdout } = await review('short', '--price-per-gib=6USD', `--output=${format}`);
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(/Whether nodes can be removed from \S+ is unknown/);
    expect(text).toMatch(/That frees [\d.]+ ?GiB?\./);
    expect(text).not.toMatch(/frees [\d.]+ ?GiB?( in \d+ pods)? \([^)]*USD/);
    expect(text).toContain('the bill changes only if one is removed');
  },
);
