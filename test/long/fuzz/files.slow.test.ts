import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { ConfigError } from '../../../src/base/config/load.ts';
import { readWebConfig } from '../../../src/show/service/access/web-config.ts';
import {
  readSnapshotFile,
  SnapshotFileError,
  serializeSnapshot,
} from '../../../src/sources/snapshot-file/file.ts';
import { podList, statsSummary } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';
import { folderWith } from '../../show/service/api/access/web-config-files.ts';
import { sampleSnapshot } from '../../show/service/api/sample-data.ts';
import { nearly, nearlyText, runs } from './mutations.ts';

const session = startSession();
afterAll(session.end);

describe('an almost valid snapshot file', () => {
  const right: unknown = JSON.parse(serializeSnapshot(sampleSnapshot(), '1.2.3'));

  it('is rejected if any value in its snapshot was changed', async () => {
    const { snapshot, ...head } = JSON.parse(serializeSnapshot(sampleSnapshot(), '1.2.3'));
    const file = join(folderWith({}), 'snapshot.json');
    await fc.assert(
      fc.property(nearly(snapshot), async (changed) => {
        fc.pre(JSON.stringify(changed) !== JSON.stringify(snapshot));
        writeFileSync(file, JSON.stringify({ ...head, snapshot: changed }));
        await expect(readSnapshotFile(file)).rejects.toBeInstanceOf(SnapshotFileError);
      }),
      { numRuns: runs },
    );
  });

  it('is rejected if it is cut off or damaged, compressed or not', async () => {
    const folder = folderWith({});
    const whole = Buffer.from(JSON.stringify(right));
    const packed = gzipSync(whole);
    const place = fc.record({
      packs: fc.boolean(),
      cut: fc.nat(),
      flips: fc.array(fc.nat(), { maxLength: 3 }),
    });
    await fc.assert(
      fc.property(place, async ({ packs, cut, flips }) => {
        const bytes = Buffer.from(packs ? packed : whole);
        for (const at of flips) bytes[at % bytes.length] = (bytes[at % bytes.length] ?? 0) ^ (1 << (at % 8));
        const file = join(folder, 'damaged');
        writeFileSync(file, bytes.subarray(0, cut % bytes.length));
        await expect(readSnapshotFile(file)).rejects.toBeInstanceOf(SnapshotFileError);
      }),
      { numRuns: runs },
    );
  });
});

it('almost valid kubectl files are ranked, or rejected in one line', async () => {
  const pods = podList([
    {
      namespace: 'a',
      name: 'x',
      priority: 0,
      containers: [{ name: 'c', resources: { requests: { memory: '100Mi' } } }],
      stats: { memory: { workingSetBytes: 5 } },
    },
  ]);
  const summary = statsSummary([
    { namespace: 'a', name: 'x', stats: { memory: { workingSetBytes: 5 } } },
  ] as never);
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.tuple(nearly(pods), fc.constant<unknown>(summary)),
        fc.tuple(fc.constant<unknown>(pods), nearly(summary)),
      ),
      async ([podFile, summaryFile]) => {
        const { status, stderr } = await session.run(
          'node',
          '--pods',
          session.file('pods.json', JSON.stringify(podFile) ?? ''),
          '--summary',
          session.file('summary.json', JSON.stringify(summaryFile) ?? ''),
        );
        expect([0, 1]).toContain(status);
        expect(stderr).not.toMatch(/TypeError|RangeError|Cannot read|\bat .*:\d+:\d+/);
      },
    ),
    { numRuns: runs },
  );
});

it.each([
  ['nested lists', '['.repeat(200_000)],
  ['nested lists that are closed', `${'['.repeat(200_000)}${']'.repeat(200_000)}`],
  ['nested objects', '{"items":'.repeat(100_000)],
  ['the key __proto__', '{"__proto__":{"kind":"PodList","items":[]}}'],
])('a file with %s is rejected in one line', async (_name, text) => {
  const file = session.file('deep.json', text);
  for (const source of [
    ['--snapshot', file],
    ['--pods', file, '--summary', file],
  ]) {
    const { status, stdout, stderr } = await session.run('node', ...source);
    expect([status, stdout]).toEqual([1, '']);
    expect(stderr).toContain('deep.json');
    expect(stderr).not.toMatch(/RangeError|call stack/);
  }
});

it('an almost valid web configuration is accepted, or rejected with a ConfigError', async () => {
  const text =
    'tls_server_config:\n  cert_file: a\n  key_file: b\nbasic_auth_users:\n  alice: $2y$10$QOauhQNbBCuQDKes6eFzPeMqBSjb7Mr5DUmpZ\nbearer_token_files: [c]\n';
  const file = join(folderWith({}), 'web.yaml');
  await fc.assert(
    fc.property(fc.oneof(nearlyText(text), fc.string({ unit: 'binary' })), async (content) => {
      writeFileSync(file, content);
      await readWebConfig(file).catch((error: unknown) => expect(error).toBeInstanceOf(ConfigError));
    }),
    { numRuns: runs },
  );
});
