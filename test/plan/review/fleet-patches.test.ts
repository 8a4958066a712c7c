import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { Fleet } from '../../../src/plan/review/fleet-plan.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { type SampleClusters, sampleFleet } from './sample-fleet.ts';
import { killed } from './sample-plan.ts';

function patchesOf(fleet: Fleet) {
  const text = reviewPatches(fleet.chosen, fleet);
  const patches = parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
  return { text, resources: patches.map(({ spec }) => spec.template.spec.containers[0].resources) };
}

const requests = (memory: string) => [{ requests: { memory } }];
const bothTooHigh: SampleClusters = { eu: { request: 4096, peak: 1500 }, us: { request: 4096, peak: 600 } };

describe.each([undefined, 'us'])('a patch with the selected cluster %s', (selected) => {
  it('has the highest need of the clusters with the same amounts, and names them', () => {
    const { text, resources } = patchesOf(sampleFleet(bothTooHigh, selected));
    expect(resources).toEqual(requests('1725Mi'));
    expect(text).toContain('# Measured in eu and us.');
    expect(text).toContain(
      'Lowers us/shop/Deployment/api from 4096Mi to 1725Mi. It peaked at 600Mi in 7 days of data.',
    );
  });

  it('is left out if another cluster needs the request', () => {
    const clusters = { eu: { request: 1024, peak: 860 }, us: { request: 1024, peak: 200 } };
    const { text, resources } = patchesOf(sampleFleet(clusters, selected));
    expect(resources).toEqual([]);
    expect(text).toMatch(
      /Left out: shop\/Deployment\/api would get 230Mi in us, but eu \w+ \d+Mi, with a peak of 860Mi/,
    );
    expect(text).not.toContain('Nothing to change');
  });

  it('has no raise that lacks room in a cluster that would get it', () => {
    const clusters = { eu: { request: 512, peak: 300, allocatable: 1500 }, us: { request: 512, peak: 2000 } };
    const { text, resources } = patchesOf(sampleFleet(clusters, selected));
    expect(resources).toEqual([]);
    expect(text).toMatch(/2300Mi in us, but in eu, it needs a higher request than its nodes have room for/);
  });

  it('raises a shared limit together with its request', () => {
    const clusters = {
      eu: { request: 512, limit: 512, peak: 200 },
      us: { request: 512, limit: 512, peak: 510, facts: killed.facts },
    };
    expect(patchesOf(sampleFleet(clusters, selected, true)).resources).toEqual([
      { requests: { memory: '666Mi' }, limits: { memory: '666Mi' } },
    ]);
  });
});

describe('if the clusters have different amounts', () => {
  const clusters = { prod: { request: 4096, peak: 1500 }, staging: { request: 1024, peak: 200 } };

  it('the file for all has only the patch that covers both', () => {
    const { text, resources } = patchesOf(sampleFleet(clusters));
    expect(resources).toEqual(requests('1725Mi'));
    expect(text).toContain('for a patch of its own, add --cluster staging');
  });

  it('the file for one has its own amount, and says whom it is not for', () => {
    const { text, resources } = patchesOf(sampleFleet(clusters, 'staging'));
    expect(resources).toEqual(requests('230Mi'));
    expect(text).toContain('It is not sized for prod');
  });
});

it('a cluster that could not be reviewed stops a cut, but no raise', () => {
  const withUnread = (peak: number) =>
    patchesOf({ ...sampleFleet({ us: { request: 1024, peak } }), unreadOf: () => ['eu'] });
  expect(withUnread(200).resources).toEqual([]);
  expect(withUnread(200).text).toContain('it also ran in eu, where its need is unknown');
  expect(withUnread(1500).resources).toEqual(requests('1725Mi'));
});

describe('a running cluster whose review lacks the workload', () => {
  const withIdle = (clusters: Parameters<typeof sampleFleet>[0], container: string, peak: number) =>
    patchesOf({
      ...sampleFleet(clusters),
      idleOf: () => [{ cluster: 'eu', peaks: new Map([[container, peak * 2 ** 20]]) }],
    });
  const us = { request: 4096, peak: 200 };

  it.each(['app', 'an-earlier-name'])('stops a cut below the peak of its container %s', (container) => {
    const { resources, text } = withIdle({ us }, container, 800);
    expect(resources).toEqual([]);
    expect(text).toContain('it needed 800Mi in eu, which may run it again');
  });

  it('stops no cut that covers its peak, also if only the joint amount does', () => {
    expect(withIdle({ us }, 'app', 210).resources).toEqual(requests('230Mi'));
    expect(withIdle({ us, asia: { request: 4096, peak: 1500 } }, 'app', 800).resources).toEqual(
      requests('1725Mi'),
    );
  });
});
