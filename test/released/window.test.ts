import { copyFileSync, readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { loadConfig } from '../../src/base/config/options.ts';
import { silentLogger } from '../../src/base/foundation/logger.ts';
import type { HourRange } from '../../src/base/foundation/time.ts';
import type { Pod } from '../../src/rank/cluster/pods/pod.ts';
import { listHours } from '../../src/rank/ledger/hour-rows.ts';
import type { Ledger, Template } from '../../src/rank/ledger/ledger.ts';
import { ledgerFileOf, readSavedNames, windowOrigin } from '../../src/sources/ledger/saved-ledger.ts';
import { storeLedger } from '../../src/sources/ledger/stored-ledger.ts';
import { readWindowFile, writeWindowFile } from '../../src/sources/ledger/window-file.ts';
import { startSession } from '../show/cli/session.ts';
import { recorded } from './releases.ts';

const session = startSession();
afterAll(() => session.end());

/** The names and rows of a file of format 1, read without the program. */
function contentOf(file: string) {
  const bytes = readFileSync(file);
  const namesAt = bytes.indexOf('{"pods"');
  const { newestHour, hoursKept, covered } = JSON.parse(
    bytes.subarray(bytes.indexOf('{'), namesAt).toString(),
  );
  const rowsAt = bytes.indexOf(']}', bytes.indexOf('"workloads"', namesAt)) + 2;
  const { pods, workloads } = JSON.parse(bytes.subarray(namesAt, rowsAt).toString());
  const rows = [...pods.map(([key]: [string]) => key), ...workloads].map((key, row) => [
    key,
    Array.from({ length: hoursKept }, (_, i) =>
      bytes.readDoubleLE(rowsAt + (hoursKept * row + ((newestHour + 1 + i) % hoursKept)) * 8),
    ),
  ]);
  return { rows, covered, hours: { first: newestHour - hoursKept + 1, last: newestHour } };
}

function rowsOf({ pods, templates }: Ledger, hours: HourRange) {
  return [
    ...[...pods].map(([key, { peaks }]) => [key, listHours(peaks, hours)]),
    ...[...templates.values()].map(({ spec: { namespace, creator }, podPeaks }) => [
      ['', namespace, creator.kind, creator.name].join('\0'),
      listHours(podPeaks, hours),
    ]),
  ];
}

it('opens a window of format 1 whole, also after saving it again', async () => {
  const [file, copy] = [`${recorded}/d30709b/window.bin`, session.file('window', '')];
  const flags = { 'prometheus.url': 'http://127.0.0.1:19090', 'window.duration': '3h' };
  const config = loadConfig({ flags, environment: {} });
  const expected = { origin: windowOrigin(config), windowMs: config.windowMs };
  const { rows, covered, hours } = contentOf(file);
  const ledger = (await readWindowFile(file, expected)) as Ledger;
  await writeWindowFile(copy, ledger, expected.origin);
  expect(rows.length).toBeGreaterThan(1);
  for (const opened of [ledger, (await readWindowFile(copy, expected)) as Ledger]) {
    expect([...opened.summaryHours]).toEqual(covered);
    expect(rowsOf(opened, hours)).toEqual(rows);
  }
});

/** The facts and rows of a file of format 2 or 3, read without the program. */
function factsOf(file: string) {
  const bytes = readFileSync(file);
  const factsAt = bytes.indexOf('}{') + 1;
  const { newestHour, hoursKept, namesBytes, rows, nodeNamesBytes, nodeArrayBytes } = JSON.parse(
    bytes.subarray(bytes.indexOf('{'), factsAt).toString(),
  );
  const rowsAt = factsAt + namesBytes;
  const nodesAt = rowsAt + rows * hoursKept * 4;
  const arraysAt = nodesAt + nodeNamesBytes;
  return {
    nodes: nodeNamesBytes && {
      facts: JSON.parse(bytes.subarray(nodesAt, arraysAt).toString()),
      values: Array.from({ length: nodeArrayBytes / 4 }, (_, i) => bytes.readFloatLE(arraysAt + 4 * i)),
    },
    facts: JSON.parse(bytes.subarray(factsAt, rowsAt).toString()),
    hours: { first: newestHour - hoursKept + 1, last: newestHour },
    rows: Array.from({ length: rows }, (_, row) =>
      Array.from({ length: hoursKept }, (_, i) =>
        bytes.readFloatLE(rowsAt + (hoursKept * row + ((newestHour + 1 + i) % hoursKept)) * 4),
      ),
    ),
  };
}

it.each([
  { release: '98e3c84', url: 'http://127.0.0.1:39090', wantRows: 1115 },
  { release: 'a609495', url: 'http://127.0.0.1:19090', wantRows: 1119 },
  { release: '6e83b94', url: 'http://127.0.0.1:29200', wantRows: 557 },
])(
  'opens the window of $release with every fact and peak, also after saving it again',
  async ({ release, url, wantRows }) => {
    const [file, copy] = [`${recorded}/${release}/window.bin`, session.file('window', '')];
    const flags = { 'prometheus.url': url, 'window.duration': '1d' };
    const config = loadConfig({ flags, environment: {} });
    const expected = { origin: windowOrigin(config), windowMs: config.windowMs };
    const { facts, rows, hours, nodes } = factsOf(file);
    const ledger = (await readWindowFile(file, expected)) as Ledger;
    await writeWindowFile(copy, ledger, expected.origin);
    expect(rows).toHaveLength(wantRows);
    if (nodes) expect(cutTo(nodes, factsOf(copy).nodes)).toEqual(nodes);
    for (const opened of [ledger, (await readWindowFile(copy, expected)) as Ledger]) {
      const stored = storeLedger(opened);
      expect([...opened.uncountedHours]).toEqual(facts.uncountedHours ?? facts.cursors.usage.hours);
      // A later format may add fields, also at the end of a tuple.
      expect(cutTo(facts, JSON.parse(stored.facts.join('')))).toEqual(facts);
      expect(stored.rows.map((row) => listHours(row, hours))).toEqual(rows);
    }
  },
);

const one = { name: 'window.bin', url: 'http://127.0.0.1:29801', savedLabel: undefined };
const three = { name: 'window-fleet.bin', url: 'http://127.0.0.1:38573', savedLabel: 'cluster' };

it.each([
  { ...one, label: undefined, names: { '': undefined } },
  { ...one, label: 'cluster', names: { '': 'prod' } },
  { ...three, label: 'cluster', names: { dev: 'dev', prod: 'prod', staging: 'staging' } },
  { ...three, label: 'cluster', names: { dev: 'staging', prod: 'prod-eu', staging: 'dev' } },
  { ...three, label: 'env', names: { dev: 'a', prod: 'b', staging: 'c' } },
])('keeps all hours of $name of 0.17.0, if $label names its clusters $names', async (given) => {
  const names: Record<string, string | undefined> = given.names;
  const file = session.file('window', '');
  copyFileSync(`${recorded}/2effecc/${given.name}`, file);
  const { facts, rows, hours, nodes } = factsOf(file);
  const config = loadConfig({ flags: { 'prometheus.url': given.url, 'window.file': file }, environment: {} });
  expect(await readSavedNames(config)).toEqual({ clusterLabel: given.savedLabel });
  const pods = facts.pods.map(([key, , , lives]: [string, boolean, boolean, string[][]]) => {
    const [cluster = '', namespace, name] = key.split('\0');
    return { cluster: names[cluster], namespace, name, uid: lives.at(-1)?.[0] } as Pod;
  });
  const renamed = (key: string) => key.replace(/^[^\0]*/, (name) => names[name] ?? '');

  // The second round reads what the first one saved.
  for (const running of [pods, []]) {
    const saved = ledgerFileOf({ ...config, clusterLabel: given.label }, silentLogger);
    const ledger = (await saved.load(0, running)) as Ledger;
    expect(saved.problemsAt(0)).toEqual([]);
    expect(storeLedger(ledger).rows.map((row) => listHours(row, hours))).toEqual(rows);
    expect([...ledger.cursors.usage.hours]).toEqual(facts.cursors.usage.hours);
    expect([...ledger.pods.keys()]).toEqual(facts.pods.map(([key]: [string]) => renamed(key)));
    expect([...ledger.owners.keys()]).toEqual(facts.owners.map(([key]: [string]) => renamed(key)));
    expect([...ledger.templates.values()].map(({ spec }) => spec.cluster)).toEqual(
      facts.templates.map(({ spec }: Template) => names[spec.cluster ?? '']),
    );
    expect([...ledger.nodeWeek.nodes.keys()]).toEqual(
      nodes.facts.nodes.map(({ key }: { key: string }) => renamed(key)),
    );
    await saved.save(ledger, 0);
  }
});

/** `current` without the fields and last items that `released` lacks. */
function cutTo(released: unknown, current: unknown): unknown {
  if (typeof released !== 'object' || released === null || typeof current !== 'object' || current === null)
    return current;
  const entries = Object.entries(released).map(([key, one]) => [key, cutTo(one, Reflect.get(current, key))]);
  return Array.isArray(released) ? entries.map(([, one]) => one) : Object.fromEntries(entries);
}
