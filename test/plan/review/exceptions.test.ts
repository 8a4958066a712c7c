import { describe, expect, test } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { exceptionLookup } from '../../../src/explain/sizing/exceptions.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { reviewMarkdown } from '../../../src/show/cli/review/text.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { readSnapshotFile, serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startSession } from '../../show/cli/session.ts';
import { app, mi, settings } from './sample-review.ts';

const exceptionsOf = (...entries: string[]) =>
  loadConfig({
    flags: { 'prometheus.url': 'http://localhost' },
    environment: {},
    fileText: `review.exception:\n${entries.map((entry) => `- ${entry}\n`).join('')}`,
  }).reviewExceptions;

describe('the setting', () => {
  test('is the same in the file, in a flag and in the environment', () => {
    const entry = '{workload: shop/api, floor: 1G, cap: 2Gi, reason: month end}';
    const url = { 'prometheus.url': 'http://localhost' };
    const expected = [
      {
        workload: 'shop/api',
        isIgnored: false,
        floorBytes: mi(954),
        capBytes: mi(2048),
        reason: 'month end',
      },
    ];
    expect(exceptionsOf(entry)).toEqual(expected);
    expect(
      loadConfig({ flags: { ...url, 'review.exception': [entry] }, environment: {} }).reviewExceptions,
    ).toEqual(expected);
    expect(
      loadConfig({ flags: url, environment: { EVICTRANK_REVIEW_EXCEPTION: entry } }).reviewExceptions,
    ).toEqual(expected);
  });

  test.each([
    ['{workload: a/b, ignore: true}', 'entry 1: reason must say why'],
    ['{ignore: true, reason: r}', 'workload must name one workload'],
    ['{workload: "a/*", ignore: true, reason: r}', 'workload must name one workload'],
    ['{workload: a/b, reason: r}', 'needs either ignore: true'],
    ['{workload: a/b, ignore: true, cap: 1Gi, reason: r}', 'needs either ignore: true'],
    ['{workload: a/b, floor: 2Gi, cap: 1Gi, reason: r}', 'floor above its cap'],
    ['{workload: a/b, cap: 512m, reason: r}', 'cap must be an amount of memory'],
    ['{workload: a/b, cap: 2GB, reason: r}', 'cap must be an amount of memory'],
    ['{workload: a/b, ignore: true, skip: [2026-01-05], reason: r}', 'needs either ignore: true'],
    ['{workload: a/b, skip: [], reason: r}', 'skip must list a day'],
    ['{workload: a/b, skip: [22.12.2026], reason: r}', 'skip must list days in UTC such as 2026-12-22'],
    ['{workload: a/b, skip: [20261222], reason: r}', 'skip must list days in UTC'],
    ['{workload: a/b, skip: [2026-01-05T10:00:00Z], reason: r}', 'skip must list days in UTC'],
    ['{workload: a/b, skip: [2026-02-30], reason: r}', 'has 2026-02-30, which is no date'],
    ['{workload: a/b, skip: [2026-22-01], reason: r}', 'has 2026-22-01, which is no date'],
    [
      '{workload: a/b, skip: [2026-01-07/2026-01-05], reason: r}',
      'ends before it begins: write 2026-01-05/2026-01-07',
    ],
    ['{workload: a/b, skip: [2026-01-05/2999-01-01], reason: r}', 'has 2999-01-01, which is in the future'],
    ['{workload: a/b, max: 1Gi, reason: r}', 'unknown key max'],
    ['a/b', 'must be written like {workload'],
    ['{workload: a/b, cap: 1Gi, reason: r}\n- {workload: a/b, floor: 1Gi, reason: r}', 'entry 2 repeats a/b'],
  ])('refuses %s', (entry, problem) => {
    expect(() => exceptionsOf(entry)).toThrow(problem);
  });

  test.each([
    ['[2026-01-05, 2026-01-07/2026-01-09]', ['2026-01-05', '2026-01-07/2026-01-09']],
    [`['2026-01-05', "2026-01-07/2026-01-07"]`, ['2026-01-05', '2026-01-07']],
    ['2026-01-05', ['2026-01-05']],
    ['["2026-01-05T00:00:00Z"]', ['2026-01-05']],
  ])('skips the days %s', (days, skippedDays) => {
    expect(exceptionsOf(`{workload: a/b, skip: ${days}, reason: r}`)).toMatchObject([{ skippedDays }]);
  });

  test.each([
    ['workload: shop/api', true],
    ['workload: shop/deploy/api', true],
    ['workload: shop/sts/api', false],
    ['workload: other/api', false],
    ['workload: shop/api, cluster: eu', true],
    ['workload: shop/api, cluster: us', false],
  ])('matches a workload by {%s}: %s', (keys, isMatch) => {
    const lookup = exceptionLookup(exceptionsOf(`{${keys}, ignore: true, reason: r}`));
    expect(lookup({ cluster: 'eu', namespace: 'shop', kind: 'Deployment', name: 'api' }) !== undefined).toBe(
      isMatch,
    );
  });
});

describe('a workload with a peak of 1000Mi', () => {
  function reviewWith(keys: string, { request = 2000, limit = 3000, oomKills = 0, name = 'api' } = {}) {
    const exceptions = exceptionsOf(`{workload: ${name}, ${keys}, reason: agreed}`);
    const pod = podOf({
      name: 'api',
      workload: { kind: 'Deployment', name: 'api' },
      requestBytes: mi(request),
      usageBytes: mi(900),
    });
    const built = snapshotOf([nodeOf({ capacityBytes: mi(8192), allocatableBytes: mi(8192), pods: [pod] })], {
      peaks: { api: mi(1000) },
      settings: { exceptions },
    });
    const snapshot = { ...built, workloads: built.workloads.map((one) => ({ ...one, oomKills })) };
    const facts = { ...noFacts, unchecked: [], specOf: () => app(request, limit) };
    const review = reviewCapacity(snapshot, facts, { ...settings, changesLimits: true });
    const [row] = reviewDocument(review, 0).workloads;
    return {
      snapshot,
      review,
      row,
      findings: row?.findings.map(({ id }) => id),
      patch: reviewPatches(review),
    };
  }

  test.each([
    ['floor: 1500Mi', 2000, 1500, []],
    ['floor: 2500Mi', 2000, 2500, []],
    ['floor: 100Mi, cap: 2Gi', 2000, 1150, ['over_requested']],
    ['cap: 1100Mi', 500, 1100, ['under_requested']],
    ['cap: 800Mi', 500, 800, ['above_cap']],
    ['cap: 800Mi', 2000, 800, ['above_cap']],
  ])('with %s and a request of %iMi gets %iMi everywhere', (keys, request, expected, ids) => {
    const { snapshot, review, row, findings, patch } = reviewWith(keys, { request });
    const common = { recommendedRequestBytes: mi(expected), exception: expect.stringMatching(/Mi: agreed$/) };
    expect(row).toMatchObject(common);
    expect(workloadListOf(snapshot, {}).workloads).toMatchObject([common]);
    expect(findings).toEqual(ids);
    expect(patch).toMatch(new RegExp(`agreed.*memory: "?${expected}Mi`, 's'));
    expect(patch.includes('risk: peak')).toBe(expected < 1000);
    expect(reviewMarkdown(review, 0)).toContain(': agreed');
  });

  test('has no recommendation, finding or patch if it is ignored', () => {
    const { snapshot, row, patch } = reviewWith('ignore: true');
    const ignored = {
      noRecommendation: 'ignored in the settings',
      exception: 'ignored: agreed',
      findings: [],
    };
    expect([row, ...workloadListOf(snapshot, {}).workloads]).toMatchObject([ignored, ignored]);
    expect(snapshot.workloads[0]?.recommendedRequestBytes).toBeUndefined();
    expect(patch).not.toContain('memory:');
  });

  test('has its floor in the metrics', () => {
    const text = [...renderSnapshot(reviewWith('floor: 1500Mi').snapshot, 0)].join('');
    expect(text).toMatch(new RegExp(`recommended_request_bytes.*"api"} ${mi(1500)}\n`));
    expect(text).toMatch(/exception_info.*exception="floor"} 1\n/);
  });

  test('keeps its exception in a snapshot file, unless review is given others', async ({
    onTestFinished,
  }) => {
    const session = startSession();
    onTestFinished(session.end);
    const { snapshot } = reviewWith('ignore: true');
    const file = session.file('snapshot.json', serializeSnapshot(snapshot, 'test'));
    expect((await readSnapshotFile(file)).workloads[0]?.exception).toEqual(snapshot.workloads[0]?.exception);
    const review = async (...flags: string[]) =>
      (await session.run('review', '--verbose', '--snapshot', file, ...flags)).stdout;
    expect(await review()).toContain('ignored: agreed');
    expect(await review('--review.exception={workload: api, floor: 3Gi, reason: new}')).toContain(
      '3072Mi (floor)',
    );
  });

  test('is not capped after an OOM kill', () => {
    expect(reviewWith('cap: 800Mi', { oomKills: 1 }).row).toMatchObject({
      recommendedRequestBytes: mi(2000),
      exception: expect.stringContaining('not applied after an OOM kill'),
    });
  });

  test('keeps its limit under a cap, also with --limits', () => {
    expect(reviewWith('cap: 800Mi', { limit: 2000 }).patch).not.toContain('memory:');
  });

  test('gets no floor that its nodes have no room for', () => {
    expect(reviewWith('floor: 20Gi').row?.noRecommendation).toContain('does not fit');
  });

  test('is not changed by an entry for another name, which is reported', () => {
    const { snapshot, review, row, patch } = reviewWith('ignore: true', { name: 'aip' });
    expect(row).toMatchObject({ recommendedRequestBytes: mi(1150), exception: null });
    expect(workloadListOf(snapshot, {}).unusedExceptions).toEqual(['aip']);
    for (const text of [patch, reviewMarkdown(review, 0)])
      expect(text).toContain('aip applies to no workload');
  });
});
