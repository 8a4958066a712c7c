import { describe, expect, test } from 'vitest';
import { formatQuantity } from '../../../src/base/foundation/quantity.ts';
import { KubeletConfigError, parseKubeletConfig } from '../../../src/base/kubelet/kubelet-config.ts';
import { rulesOfKubelet } from '../../../src/base/kubelet/kubelet-version.ts';

const KIND = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n';
const ONE = `${KIND}evictionHard: { memory.available: 500Mi }\n`;
const MERGED = `${ONE}mergeDefaultEvictionSettings: true\n`;

const read = (text: string, version?: string) => parseKubeletConfig(text, rulesOfKubelet(version));
const signals = (text: string, version?: string) =>
  read(text, version).thresholds.map(({ signal }) => signal);

function problems(text: string, version?: string): readonly string[] {
  try {
    read(text, version);
  } catch (error) {
    if (error instanceof KubeletConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe('a KubeletConfiguration', () => {
  test('without settings has the defaults, also for the cgroup of all pods', () => {
    expect(signals(KIND)).toEqual([
      'memory.available',
      'nodefs.available',
      'nodefs.inodesFree',
      'imagefs.available',
      'imagefs.inodesFree',
      'allocatableMemory.available',
    ]);
    expect(read(KIND)).toMatchObject({
      maxPodGracePeriodSeconds: 0,
      pressureTransitionPeriodMs: 300_000,
      memoryThrottlingFactor: undefined,
      memoryReservationPolicy: 'None',
      droppedDefaults: [],
      warnings: [],
    });
  });

  test('with one hard threshold disables the other defaults, with a warning', () => {
    expect(signals(ONE)).toEqual(['memory.available', 'allocatableMemory.available']);
    const { droppedDefaults, warnings } = read(ONE);
    expect(droppedDefaults).toEqual([
      'nodefs.available',
      'nodefs.inodesFree',
      'imagefs.available',
      'imagefs.inodesFree',
    ]);
    expect(warnings).toEqual([expect.stringContaining('mergeDefaultEvictionSettings: true')]);
  });

  test('keeps the other defaults with mergeDefaultEvictionSettings since 1.33', () => {
    const [memory] = read(MERGED).thresholds;
    expect(memory && 'quantity' in memory.value && formatQuantity(memory.value.quantity)).toBe('500Mi');
    expect(signals(MERGED)).toHaveLength(6);
    expect(read(MERGED, 'v1.33.0')).toMatchObject({ droppedDefaults: [], warnings: [] });
    expect(read(MERGED, 'v1.32.9')).toMatchObject({
      droppedDefaults: expect.arrayContaining(['nodefs.available']),
      warnings: [expect.not.stringContaining('mergeDefaultEvictionSettings')],
    });
  });

  test('with an unknown value of enforceNodeAllocatable causes a warning', () => {
    const { warnings } = read(`${KIND}enforceNodeAllocatable: [pod, kube-reserved-compressible]\n`);
    expect(warnings).toEqual([expect.stringContaining('unknown value "pod"')]);
  });

  test('has a default for imagefs.inodesFree since 1.30', () => {
    expect(signals(KIND, 'v1.29.4')).not.toContain('imagefs.inodesFree');
    expect(signals(KIND, 'v1.30.0')).toContain('imagefs.inodesFree');
    expect(read(ONE, 'v1.29.4').droppedDefaults).not.toContain('imagefs.inodesFree');
  });

  test('with an empty evictionHard has no hard threshold', () => {
    expect(signals(`${KIND}evictionHard: {}\n`)).toEqual([]);
  });

  const kubeletconfig = {
    enableServer: true,
    enforceNodeAllocatable: ['pods'],
    evictionHard: { 'memory.available': '100Mi' },
    evictionSoft: { 'memory.available': '500Mi' },
    evictionSoftGracePeriod: { 'memory.available': '1m30s' },
    evictionMinimumReclaim: { 'memory.available': '200Mi' },
    evictionMaxPodGracePeriod: 60,
    evictionPressureTransitionPeriod: '1m0s',
    memoryThrottlingFactor: 0.9,
    memoryReservationPolicy: 'TieredReservation',
    maxPods: 110,
  };
  test.each([
    ['complete', { kubeletconfig }],
    ['without its outer field', kubeletconfig],
  ])('can be a configz response, %s', (_form, answer) => {
    const config = read(JSON.stringify(answer));
    expect(config.thresholds.map(({ signal, gracePeriodMs }) => [signal, gracePeriodMs])).toEqual([
      ['memory.available', 0],
      ['memory.available', 90_000],
      ['allocatableMemory.available', 0],
    ]);
    expect(config).toMatchObject({
      maxPodGracePeriodSeconds: 60,
      pressureTransitionPeriodMs: 60_000,
      memoryThrottlingFactor: 0.9,
      memoryReservationPolicy: 'TieredReservation',
    });
  });

  test.each([
    ['evictionHrad', 'evictionHard'],
    ['EvictionHard', 'evictionHard'],
    ['memorythrottlingfactor', 'memoryThrottlingFactor'],
  ])('with the misspelled field %s causes a warning', (name, meant) => {
    const text = `${KIND}${name}: { memory.available: 500Mi }\n`;
    expect(signals(text)).toHaveLength(6);
    expect(read(text).warnings).toEqual([expect.stringMatching(`^${name} is not a field .*write ${meant}$`)]);
  });

  test.each(['maxPods', 'memorySwap', 'metadata'])('that sets %s causes no warning', (name) =>
    expect(read(`${KIND}${name}: 7\n`).warnings).toEqual([]),
  );

  test('with a threshold above 100% is rejected since 1.21', () => {
    const text = `${KIND}evictionHard: { memory.available: "150%" }\n`;
    expect(problems(text, 'v1.20.15')).toEqual([]);
    expect(problems(text, 'v1.21.0')).toEqual([
      'evictionHard.memory.available: eviction percentage threshold memory.available must be <= 100%: 150%',
    ]);
  });
});

test('every problem is reported at once, with its path', () => {
  const text = `${KIND}
evictionHard: { memory.available: 9007199254740993, nodefs.available: 1GB, cpu.available: 10% }
evictionSoft: { nodefs.available: 10% }
evictionSoftGracePeriod: 7
evictionMinimumReclaim: { memory.available: "-1" }
evictionPressureTransitionPeriod: soon
`;
  expect(problems(text)).toEqual([
    'evictionHard.memory.available: must be a string: put it in quotes',
    expect.stringMatching(/^evictionHard\.nodefs\.available: quantities must match/),
    'evictionHard.cpu.available: unsupported eviction signal cpu.available',
    expect.stringMatching(/^evictionSoftGracePeriod: /),
    'evictionSoft.nodefs.available: grace period must be specified for the soft eviction threshold nodefs.available',
    'evictionMinimumReclaim.memory.available: negative eviction minimum reclaim specified for memory.available',
    'evictionPressureTransitionPeriod: time: invalid duration "soon"',
  ]);
});

test.each([
  ['another kind', 'kind: Pod', /^kind: /],
  ['nothing', '', /^kind: /],
  ['no YAML', '{', /^neither YAML nor JSON: /],
])('%s is no KubeletConfiguration', (_name, text, problem) => {
  expect(problems(text)).toEqual([expect.stringMatching(problem)]);
});
