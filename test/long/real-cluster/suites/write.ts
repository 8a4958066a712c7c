/** Installs a local chart, lets `review --write` edit it, upgrades the release, and reviews again. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { mebibyte } from '../../../../src/base/foundation/byte-units.ts';
import { shellWord } from '../../../../src/explain/commands/spelling.ts';
import { obtainProgram } from '../../../support/test-programs.ts';
import { createNamespace, startControlPlane } from '../control-plane.ts';
import { type ClusterNode, nodeAddress, startNode } from '../node.ts';
import { prometheusUrl } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { controllerManifest, manifest } from '../pods.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { PodRow } from '../scenarios.ts';
import type { Suite } from '../suite.ts';
import { startMonitoringWithHistory } from './patches/history.ts';

/** One needs more, one needs less, and one has no request. */
const rows: readonly PodRow[] = [
  { name: 'web', controller: 'Deployment', request: 30, use: 90 },
  { name: 'worker', controller: 'Deployment', request: 300, use: 40 },
  { name: 'mailer', controller: 'Deployment', use: 60 },
];

const program = fileURLToPath(new URL('../../../../dist/main.js', import.meta.url));
const evictrank = `${shellWord(process.execPath)} ${shellWord(program)}`;
const source = `--prometheus.url=${prometheusUrl} --review.margin=50% -n shop`;
const release = `--review.release='{name: shop, namespace: shop, chart: ./chart}'`;

export const suite: Suite = {
  async prepare(report) {
    return { HELM_FOLDER: dirname(await obtainProgram('helm', report)) };
  },
  async run({ root, image }) {
    const api = await startControlPlane(root);
    const address = nodeAddress('n1', 0);
    const setup = {
      name: 'n1',
      pods: rows,
      mib: 2000,
      kubelet: {},
      kubeletFlags: ['--housekeeping-interval=5s'],
    };
    const [node] = await Promise.all([
      startNode(setup, address, { root, image, api }),
      createNamespace('shop', api),
    ]);
    const folder = join(root, 'repository');
    const kubeconfig = join(root, 'kubeconfig');
    const env = {
      PATH: `${process.env.HELM_FOLDER}:${process.env.PATH}`,
      HOME: root,
      KUBECONFIG: kubeconfig,
    };
    const shell = async (script: string): Promise<string> =>
      (await promisify(execFile)('sh', ['-ec', script], { cwd: folder, env })).stdout;
    const install = 'helm upgrade --install shop chart -n shop --wait --timeout 240s';
    writeChart(join(folder, 'chart'), node);
    await shell(`git init -q; git add .; ${install}`);
    const pods = await until('the usage of all pods', 240, async () => {
      const all = JSON.parse(await shell(`${evictrank} node n1 -o json`)).nodes[0].pods;
      for (const { name, use } of rows)
        assert.ok(
          all.find(({ pod }: { pod: string }) => pod.startsWith(name))?.usageBytes >= use * mebibyte,
          name,
        );
      return all;
    });
    await startMonitoringWithHistory(root, { kubeconfig, nodes: [address] }, pods);
    const statuses = async (flags: string): Promise<string[]> =>
      JSON.parse(
        await shell(`${evictrank} review --write chart ${release} ${flags} ${source} -o json`),
      ).workloads.map(({ status }: { status: string }) => status);
    const allProven = rows.map(() => 'proven');
    await until('a review of all workloads', 90, async () => {
      assert.deepEqual(
        await statuses('--dry-run'),
        allProven,
        await shell(`${evictrank} review --patch ${source}`),
      );
      return true;
    });
    assert.deepEqual(await statuses(''), allProven);
    process.stdout.write(await shell('git diff'));
    assert.equal(await shell('git diff --name-only'), 'chart/values.yaml\n');
    await shell(`git add .; ${install}`);
    await until('a review of the new pods', 180, async () => {
      const { workloads } = JSON.parse(await shell(`${evictrank} review ${source} -o json`));
      assert.equal(workloads.length, rows.length);
      for (const { workload, replicas, requestBytes, peakBytes } of workloads)
        assert.ok(replicas === 1 && requestBytes > peakBytes && requestBytes < 2 * peakBytes, workload);
      return true;
    });
    assert.deepEqual(await statuses(''), []);
    assert.equal(await shell('git diff'), '');
    writeProofSection(
      'write',
      `## Edits of a chart

\`npm run test:cluster -- write\` installs a local chart on one node of Kubernetes ${installedVersions().Kubernetes}. Of its ${rows.length} Deployments, one requests too little,
one too much and one nothing. \`review --write\` proves an edit of \`values.yaml\` for each. After \`helm upgrade\`, every request covers its peak, and
a second review has nothing to change. The week of history is generated from the pods' specs and measured usage.`,
    );
  },
};

function writeChart(folder: string, node: ClusterNode): void {
  mkdirSync(join(folder, 'templates'), { recursive: true });
  writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  const values = rows.map(
    ({ name, request }) =>
      `${name}:\n  resources: ${request ? `{requests: {memory: ${request}Mi}, limits: {memory: 512Mi}}` : '{}'}\n`,
  );
  writeFileSync(join(folder, 'values.yaml'), values.join(''));
  for (const row of rows) {
    const text = JSON.stringify(
      controllerManifest(row, manifest(row, 'shop', node)),
      (key, value) => (key === 'resources' ? 'RESOURCES' : value),
      1,
    );
    const template = text.replace('"RESOURCES"', `{{ toJson .Values.${row.name}.resources }}`);
    writeFileSync(join(folder, 'templates', `${row.name}.yaml`), template);
  }
}
