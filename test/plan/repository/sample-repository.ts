import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { StatedRelease } from '../../../src/base/config/release-settings.ts';
import { editRepository } from '../../../src/plan/repository/edit.ts';
import { Programs } from '../../../src/plan/repository/files/programs.ts';
import { openWorkingTree } from '../../../src/plan/repository/files/working-tree.ts';
import type { RunningWorkload } from '../../../src/plan/repository/finding/workload.ts';
import { listDownloadedCharts } from '../../../src/plan/repository/rendering/charts.ts';
import { saveEdits } from '../../../src/plan/repository/save.ts';
import { missingProgram, obtainProgram } from '../../support/test-programs.ts';

export const missing = missingProgram('helm') || missingProgram('kustomize');

export async function environmentWithPrograms() {
  const folders = [await obtainProgram('helm'), await obtainProgram('kustomize')].map(dirname);
  return { PATH: [...folders, process.env.PATH].join(delimiter) };
}

export function folderWith(files: Record<string, string>) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'evictrank-test-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

export function repositoryWith(files: Record<string, string>) {
  const root = folderWith(files);
  execFileSync('git', ['init', '-q', '--template=', root], { env: { PATH: process.env.PATH } });
  return root;
}

export function filesIn(root: string) {
  const names = readdirSync(root, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => !name.startsWith('.git/') && statSync(join(root, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(root, name), 'utf8')]));
}

type Amounts = readonly [
  request?: number | undefined,
  newRequest?: number | undefined,
  limit?: number | undefined,
  newLimit?: number,
];

/** `running('shop/api', { app: [256, 600] })`, in MiB. */
export function running(id: string, containers: Record<string, Amounts>): RunningWorkload {
  const [namespace = '', name = ''] = id.split('/');
  const bytes = (mib: number | undefined) => mib && mib * 2 ** 20;
  const all = Object.entries(containers).map(
    ([container, amounts]) => [container, amounts.map(bytes)] as const,
  );
  return {
    workload: { cluster: undefined, namespace, kind: 'Deployment', name },
    containers: all.map(([one, amounts]) => ({
      name: one,
      requestBytes: amounts[0],
      limitBytes: amounts[2],
    })),
    defaultRequestsBytes: [],
    changes: all.flatMap(([container, [request, newRequest, limit, newLimit]]) => [
      ...(newLimit ? [{ container, field: 'limits' as const, fromBytes: limit, toBytes: newLimit }] : []),
      ...(newRequest
        ? [{ container, field: 'requests' as const, fromBytes: request, toBytes: newRequest }]
        : []),
    ]),
  };
}

export interface Given {
  /** A folder of downloaded charts. */
  charts?: string | undefined;
  releases?: readonly StatedRelease[] | undefined;
}

export async function edit(
  path: string,
  workloads: readonly RunningWorkload[],
  { charts, releases = [] }: Given = {},
) {
  const programs = new Programs(await environmentWithPrograms());
  const tools = {
    programs,
    releases,
    environments: [],
    charts: charts === undefined ? [] : listDownloadedCharts(charts),
  };
  return { ...(await editRepository(await openWorkingTree(path, programs), workloads, tools)), programs };
}

/** Returns the status of each workload, with its reason and the lines that it points to. */
export async function write(path: string, workloads: readonly RunningWorkload[], given?: Given) {
  const { tree, outcomes } = await edit(path, workloads, given);
  await saveEdits(tree);
  return outcomes.map(({ status, reason, pointers }) =>
    [
      reason === undefined ? status : `${status}: ${reason}`,
      ...pointers.map(({ file, line }) => `${file}:${line}`),
    ].join(' @ '),
  );
}

/** Each container is given by the text after `resources:`, or by an empty one. */
export function deployment(name: string, containers: Record<string, string>) {
  const entries = Object.entries(containers).map(
    ([container, resources]) =>
      `      - name: ${container}\n        image: app:1\n${resources && `        resources: ${resources}\n`}`,
  );
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
  template:
    spec:
      containers:
${entries.join('')}`;
}

export const request = (amount: string) => `{requests: {memory: ${amount}}}`;
