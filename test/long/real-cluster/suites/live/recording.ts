/** The folder of a run. It has all that the judge needs, so no cluster is needed to judge again. */
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { start } from '../../processes.ts';
import type { CreatedPod, Truth } from './truth.ts';

/** An alert as the receiver got it from Alertmanager. */
export interface Notification {
  readonly atMs: number;
  readonly status: 'firing' | 'resolved';
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface Recording {
  readonly truth: Truth;
  readonly notifications: readonly Notification[];
}

/** Has `dist` and `alerts`. */
export const checkout = fileURLToPath(new URL('../../../../..', import.meta.url));

export const seriesIn = (folder: string): string => join(folder, 'prometheus');

/** Copies the program and the rules, so that a build during the run changes nothing. Returns the folder. */
export function startRecording(seed: string, root: string): string {
  const folder = join(checkout, '.data/live', seed);
  if (existsSync(folder))
    throw new Error(`The seed ${seed} was used before. Choose another one, or remove ${folder}`);
  mkdirSync(seriesIn(folder), { recursive: true });
  symlinkSync(seriesIn(folder), seriesIn(root));
  for (const part of ['dist', 'alerts'])
    cpSync(join(checkout, part), join(folder, part), { recursive: true });
  return folder;
}

/** Returns a function that lists every pod created since, also those that no longer exist. */
export function watchPods(root: string): () => readonly CreatedPod[] {
  const file = join(root, 'pods.log');
  const fields = ['namespace', 'name', 'uid', 'ownerReferences[0].uid'].map(
    (field) => `{.metadata.${field}}`,
  );
  start(file, 'kubectl', [
    ...[`--kubeconfig=${join(root, 'kubeconfig')}`, 'get', 'pods', '--all-namespaces', '--watch'],
    `--output=jsonpath=${fields.join(' ')}{"\\n"}`,
  ]);
  return () =>
    [...new Set(readFileSync(file, 'utf8').trimEnd().split('\n'))].map((line) => {
      const [namespace = '', name = '', uid = '', ownerUid = ''] = line.split(' ');
      return { namespace, name, uid, ownerUid };
    });
}

export function writeRecording(folder: string, recording: Recording): void {
  writeFileSync(join(folder, 'recording.json'), JSON.stringify(recording, undefined, 1));
}

export function readRecording(folder: string): Recording {
  return JSON.parse(readFileSync(join(folder, 'recording.json'), 'utf8')) as Recording;
}
