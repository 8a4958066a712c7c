import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { quantityOfBytes, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { computeQosClass } from '../../../src/base/kubelet/qos.ts';
import { podRequest } from '../../../src/base/kubelet/request.ts';
import { applySizing, sizeContainers } from '../../../src/explain/sizing/container-sizing.ts';

const mi = (count: number): number => count * 1_048_576;
const memory = (bytes: number) => ({ memory: quantityOfBytes(bytes) });

const container = fc.record({
  requestMi: fc.integer({ min: 1, max: 4096 }),
  limitFactor: fc.constantFrom(undefined, 1, 2),
  peakMi: fc.integer({ min: 1, max: 4096 }),
  isSidecar: fc.boolean(),
});

const pod = fc
  .record({
    containers: fc.array(container, { minLength: 1, maxLength: 4 }),
    overheadMi: fc.constantFrom(undefined, 160),
    needMi: fc.integer({ min: 200, max: 20_000 }),
  })
  .map(({ containers, overheadMi, needMi }) => {
    const all = containers.map(({ requestMi, limitFactor, isSidecar }, i) => ({
      name: `c${i}`,
      // The first is a main container: a pod has one.
      isSidecar: isSidecar && i > 0,
      requests: memory(mi(requestMi)),
      ...(limitFactor === undefined ? {} : { limits: memory(mi(requestMi * limitFactor)) }),
    }));
    const spec: PodSpec = {
      containers: all.filter(({ isSidecar }) => !isSidecar),
      initContainers: all.filter(({ isSidecar }) => isSidecar),
      ...(overheadMi === undefined ? {} : { overhead: memory(mi(overheadMi)) }),
    };
    return {
      spec,
      hours: new Map(containers.map(({ peakMi }, i) => [`c${i}`, [mi(peakMi) / 2, mi(peakMi)]])),
      need: { neededBytes: mi(needMi), margin: 0.15, observedHours: 2, changesLimits: true },
    };
  });

describe('the containers of a pod', () => {
  test('together request what the pod needs, plus rounding if no limit changes', async () => {
    await fc.assert(
      fc.property(pod, ({ spec, hours, need }) => {
        const sizing = sizeContainers(spec, hours, need);
        const request = quantityToNumber(podRequest(applySizing(spec, sizing), 'memory'));
        expect(request).toBeGreaterThanOrEqual(need.neededBytes);
        if (sizing.every(({ recommendedLimitBytes }) => recommendedLimitBytes === undefined)) {
          const highestPeak = Math.max(...[...hours.values()].flat());
          // A container that is kept at the minimum, or a smaller one whose request covers its peak, gets more than its share.
          const kept = sizing.filter(
            ({ requestBytes = 0, peakBytes = 0, recommendedRequestBytes }) =>
              recommendedRequestBytes === Math.min(requestBytes, mi(16)) ||
              (recommendedRequestBytes === requestBytes &&
                peakBytes <= requestBytes &&
                peakBytes < highestPeak),
          );
          const peakOf = (name: string) => Math.max(...(hours.get(name) ?? []));
          const allPeaks = [...hours.keys()].reduce((sum, name) => sum + peakOf(name), 0);
          const shared =
            need.neededBytes - (spec.overhead?.memory ? quantityToNumber(spec.overhead.memory) : 0);
          const aboveShares = kept.reduce(
            (sum, { name, recommendedRequestBytes = 0 }) =>
              sum + Math.max(0, recommendedRequestBytes - (shared * peakOf(name)) / allPeaks),
            0,
          );
          expect(request - aboveShares).toBeLessThanOrEqual(need.neededBytes + mi(hours.size));
        }
      }),
    );
  });

  test('get no limit below their own peak and margin', async () => {
    await fc.assert(
      fc.property(pod, ({ spec, hours, need }) => {
        for (const { peakBytes = 0, recommendedLimitBytes } of sizeContainers(spec, hours, need)) {
          if (recommendedLimitBytes === undefined) continue;
          expect(recommendedLimitBytes).toBeGreaterThanOrEqual(peakBytes * (1 + need.margin));
        }
      }),
    );
  });

  test('never request more than their limit, and keep the class of the pod', async () => {
    await fc.assert(
      fc.property(pod, ({ spec, hours, need }) => {
        const sized = applySizing(spec, sizeContainers(spec, hours, need));
        for (const { requests, limits } of [...sized.containers, ...sized.initContainers]) {
          const limit =
            limits?.memory === undefined ? Number.POSITIVE_INFINITY : quantityToNumber(limits.memory);
          expect(requests?.memory && quantityToNumber(requests.memory)).toBeLessThanOrEqual(limit);
        }
        expect(computeQosClass(sized)).toBe(computeQosClass(spec));
      }),
    );
  });

  test('request no more than their limit, and keep it, unless limits may change', async () => {
    await fc.assert(
      fc.property(pod, ({ spec, hours, need }) => {
        for (const one of sizeContainers(spec, hours, { ...need, changesLimits: false })) {
          expect(one.recommendedLimitBytes).toBeUndefined();
          expect(one.recommendedRequestBytes).toBeLessThanOrEqual(one.limitBytes ?? Infinity);
          if (one.limitBytes === one.requestBytes) expect(one.recommendedRequestBytes).toBe(one.limitBytes);
        }
      }),
    );
  });

  describe('of a database with a small sidecar', () => {
    const sized = (name: string, bytes: number) => ({ name, requests: memory(bytes), limits: memory(bytes) });
    const spec: PodSpec = {
      containers: [sized('db', mi(70_000)), sized('proxy', mi(400))],
      initContainers: [],
    };
    const hours = new Map([
      ['db', [mi(60_000)]],
      ['proxy', [mi(30)]],
    ]);
    const need = {
      neededBytes: mi(64_489),
      margin: 0.074,
      containerMargin: 'auto',
      observedHours: 1,
      changesLimits: true,
    } as const;

    test('get limits with the margin for their own size', () => {
      expect(sizeContainers(spec, hours, need)[1]?.recommendedLimitBytes).toBe(mi(46));
    });
  });

  test.each([
    { name: 'is not trimmed', request: 192, wantApp: 1200, wantSidecar: 192 },
    { name: 'is not raised while it covers its peak', request: 170, wantApp: 1210, wantSidecar: 170 },
    { name: 'is raised if it is exceeded', request: 128, wantApp: 1200, wantSidecar: 180 },
    { name: 'is lowered if much of it is unused', request: 512, wantApp: 1200, wantSidecar: 180 },
  ])("leave alone what works: a sidecar's request $name", ({ request, wantApp, wantSidecar }) => {
    const containers = [
      { name: 'app', requests: memory(mi(512)) },
      { name: 'sidecar', requests: memory(mi(request)) },
    ];
    const hours = new Map([
      ['app', [mi(1000)]],
      ['sidecar', [mi(150)]],
    ]);
    const need = { neededBytes: mi(1380), margin: 0.2, observedHours: 1, changesLimits: false };
    expect(sizeContainers({ containers, initContainers: [] }, hours, need)).toMatchObject([
      { recommendedRequestBytes: mi(wantApp) },
      { recommendedRequestBytes: mi(wantSidecar) },
    ]);
  });

  test('share the need by request if a peak is unknown', () => {
    const spec: PodSpec = {
      containers: [
        { name: 'a', requests: memory(mi(300)) },
        { name: 'b', requests: memory(mi(100)) },
      ],
      initContainers: [],
    };
    const sizing = sizeContainers(spec, new Map([['a', [mi(10)]]]), {
      neededBytes: mi(200),
      margin: 0.15,
      observedHours: 1,
      changesLimits: false,
    });
    expect(sizing.map(({ recommendedRequestBytes }) => recommendedRequestBytes)).toEqual([mi(150), mi(50)]);
  });

  describe('of a pod that was just rolled out, and needed more before', () => {
    const need = { neededBytes: mi(800), margin: 0.15, observedHours: 168, changesLimits: true };
    const guaranteed = (...names: string[]): PodSpec => ({
      containers: names.map((name) => ({ name, requests: memory(mi(512)), limits: memory(mi(512)) })),
      initContainers: [],
    });
    const hoursOf = (count: number) =>
      new Map(['a', 'b'].map((name, i) => [name, Array<number>(count).fill(mi(100 * (i + 1)))]));

    test('keep their limits, however little they have used since', () => {
      const sizing = sizeContainers(guaranteed('a', 'b'), hoursOf(3), need);
      expect(sizing).toMatchObject(
        Array(2).fill({
          recommendedLimitBytes: mi(512),
          recommendedRequestBytes: mi(512),
          isLimitHeld: true,
        }),
      );
    });

    test('share the need by their peaks after a few hours', () => {
      const containers = ['a', 'b'].map((name, i) => ({ name, requests: memory(mi(900 - 800 * i)) }));
      const sizing = sizeContainers({ containers, initContainers: [] }, hoursOf(6), {
        ...need,
        neededBytes: mi(900),
      });
      expect(sizing.map(({ recommendedRequestBytes }) => recommendedRequestBytes)).toEqual([
        mi(300),
        mi(600),
      ]);
    });

    test('get lower limits once they have as much history', () => {
      const sizing = sizeContainers(guaranteed('a', 'b'), hoursOf(160), need);
      expect(sizing.map(({ isLimitHeld }) => isLimitHeld)).toEqual([false, false]);
      expect(sizing[0]?.recommendedLimitBytes).toBeLessThan(mi(300));
    });

    test('get what the pod needs if there is only one, because it has the peaks of the pod', () => {
      const [only] = sizeContainers(guaranteed('a'), hoursOf(3), { ...need, neededBytes: mi(300) });
      expect(only).toMatchObject({ recommendedLimitBytes: mi(300), isLimitHeld: false });
    });
  });
});

test.each([
  { neededBytes: mi(1024), wantSharesMi: [1013, 11] },
  { neededBytes: 1e9, wantSharesMi: [943, 10] },
])('the shares of containers stay within a cap of $neededBytes bytes', ({ neededBytes, wantSharesMi }) => {
  const spec = { containers: [{ name: 'app' }, { name: 'log' }], initContainers: [] };
  const hours = new Map([
    ['app', [mi(3000)]],
    ['log', [mi(30)]],
  ]);
  const need = { neededBytes, margin: 0, observedHours: 1, changesLimits: false, setBy: 'cap' };
  expect(sizeContainers(spec, hours, need).map((container) => container.recommendedRequestBytes)).toEqual(
    wantSharesMi.map(mi),
  );
});
