/** Asks a built evictrank about the series of a run. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pLimit from 'p-limit';
import { type ChildServer, startChildServer } from '../../../../../demo/child-server.ts';
import { findFreePort } from '../../../../../demo/loopback.ts';
import { obtainPrometheus } from '../../../../../demo/prometheus-binary.ts';
import { describeError } from '../../../../../src/base/foundation/errors.ts';
import type {
  EvictionList,
  EvictionRow,
  PastEviction,
} from '../../../../../src/show/answers/incidents/past.ts';
import { priorityFlag } from '../../observers.ts';
import { seriesIn } from './recording.ts';

export interface Explained {
  readonly row: EvictionRow;
  readonly answer?: PastEviction;
  /** Why there is no answer. */
  readonly error?: string;
}

export interface Answers {
  readonly list: EvictionList;
  readonly explained: readonly Explained[];
  /** The series of `kubelet_evictions`. */
  readonly counters: readonly { readonly labels: Readonly<Record<string, string>> }[];
}

interface Build {
  /** A folder with `dist`. */
  readonly product: string;
  readonly url: string;
  readonly atMs: number;
}

/** Returns the output of a command. */
export async function askBuild({ product, url, atMs }: Build, ...words: string[]): Promise<string> {
  const flags = [`--prometheus.url=${url}`, priorityFlag, `--at=${new Date(atMs).toISOString()}`];
  return (await promisify(execFile)(process.execPath, [join(product, 'dist/main.js'), ...words, ...flags]))
    .stdout;
}

/** @param product a folder with `dist`. */
export async function askAboutRun(folder: string, product: string, endMs: number): Promise<Answers> {
  const { url, stop } = await serveSeries(folder);
  const evictions = async <Answer>(atMs: number, ...words: string[]): Promise<Answer> =>
    JSON.parse(await askBuild({ product, url, atMs }, 'evictions', ...words, '--output=json')) as Answer;
  try {
    const list = await evictions<EvictionList>(endMs);
    const explained = await pLimit(availableParallelism()).map(
      list.evictions,
      (row, index): Promise<Explained> => {
        // A name stands for its last eviction, and a StatefulSet uses names again.
        const next = list.evictions.slice(0, index).findLast(({ pod }) => pod === row.pod);
        return evictions<PastEviction>(
          next ? Date.parse(next.after) : endMs,
          `${row.namespace}/${row.pod}`,
        ).then(
          (answer) => ({ row, answer }),
          (error: unknown) => ({ row, error: describeError(error) }),
        );
      },
    );
    const response = await fetch(`${url}/api/v1/series?match[]=kubelet_evictions`);
    const { data } = (await response.json()) as { data: Record<string, string>[] };
    return { list, explained, counters: data.map((labels) => ({ labels })) };
  } finally {
    await stop();
  }
}

/** Starts a Prometheus on a copy of the series, so that the recording never changes. */
export async function serveSeries(
  folder: string,
): Promise<Pick<ChildServer, 'stop'> & { readonly url: string }> {
  const copy = mkdtempSync(join(tmpdir(), 'evictrank-live-'));
  cpSync(seriesIn(folder), seriesIn(copy), { recursive: true });
  writeFileSync(join(copy, 'config'), '');
  const [program, address] = [obtainPrometheus(), `127.0.0.1:${await findFreePort()}`];
  const { stop } = await startChildServer({
    name: 'Prometheus',
    command: program.command,
    args: [
      `--config.file=${join(copy, 'config')}`,
      ...[`--storage.tsdb.path=${seriesIn(copy)}`, `--web.listen-address=${address}`],
    ],
    readyUrl: `http://${address}/-/ready`,
    folder: copy,
  });
  return { url: `http://${address}`, stop };
}
