import { describe, expect, it } from 'vitest';
import { ConfigError } from '../../../src/base/config/load.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { formatQuantity } from '../../../src/base/foundation/quantity.ts';
import { thresholdLookup } from '../../../src/rank/ranking/node-thresholds.ts';

const url = { 'prometheus.url': 'http://127.0.0.1:9090' };

function problemsOf(flags: Record<string, string | string[]>, fileText?: string): readonly string[] {
  try {
    loadConfig({ flags, environment: {}, ...(fileText === undefined ? {} : { fileText }) });
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe('the settings', () => {
  it('need only the URL', () => {
    const config = loadConfig({ flags: url, environment: {} });
    expect(config).toMatchObject({
      refreshIntervalMs: 60_000,
      windowMs: 604_800_000,
      listen: { host: '127.0.0.1', port: 9896 },
      ksmPodLabel: 'pod',
      clusterLabel: undefined,
    });
    expect(Object.isFrozen(config)).toBe(true);
  });

  it('come from the command line, environment, file and defaults, in this order', () => {
    const fileText = 'refresh.interval: 10s\nlog.level: warn\nreview.margin: 0.2\n';
    const environment = { EVICTRANK_REFRESH_INTERVAL: '20s', EVICTRANK_LOG_LEVEL: 'error' };
    const config = loadConfig({ flags: { ...url, 'refresh.interval': '30s' }, environment, fileText });
    expect(config).toMatchObject({ refreshIntervalMs: 30_000, logLevel: 'error', reviewMargin: 0.2 });
  });

  it('take the limit of the heap as an amount of memory', () => {
    const limitOf = (flags: object) =>
      loadConfig({ flags: { ...url, ...flags }, environment: {} }).refreshHeapLimit;
    expect([limitOf({}), limitOf({ 'refresh.heap-limit': '1.5Gi' })]).toEqual(['auto', 1536]);
    for (const value of ['2048', 'much', '-1Gi'])
      expect(problemsOf({ ...url, 'refresh.heap-limit': value })).toEqual([
        expect.stringContaining('--refresh.heap-limit must be an amount of memory from 16Mi to 64Gi'),
      ]);
  });

  it('are rejected with a list of all problems', () => {
    const problems = problemsOf({
      'refresh.interval': '1',
      'labels.cluster': '1x',
      'prometheus.cert-file': 'a.pem',
      'kubelet.memory-threshold': '0',
    });
    expect(problems).toEqual([
      expect.stringContaining('--prometheus.url is missing'),
      expect.stringContaining('--labels.cluster must be a label name'),
      expect.stringContaining('--kubelet.memory-threshold "0" is rejected by the kubelet'),
      expect.stringContaining('--refresh.interval must be a duration from 5s to 1h'),
      expect.stringContaining('set both --prometheus.cert-file and --prometheus.key-file, or neither'),
    ]);
  });

  it.each([
    ['a URL with a password', { 'prometheus.url': 'http://u:secret@h/' }],
    ['a header without a colon', { ...url, 'prometheus.header': ['secret'] }],
    ['a header with a line break', { ...url, 'prometheus.header': ['X: secret\r\nY: z'] }],
  ])('reject %s without repeating it', (_name, flags) => {
    const problems = problemsOf(flags);
    expect(problems).toHaveLength(1);
    expect(problems.join()).not.toContain('secret');
  });

  it.each([
    ['a selector with braces', { ...url, 'prometheus.selector': '{cluster="a"}' }],
    ['a selector that closes the braces', { ...url, 'prometheus.selector': 'a="b"} or up{c="d"' }],
    [
      'a password and a token',
      {
        ...url,
        'prometheus.username': 'u',
        'prometheus.password-file': '/p',
        'prometheus.header': ['authorization: Bearer x'],
      },
    ],
    ['a threshold of 0%', { ...url, 'kubelet.memory-threshold': '0%' }],
    ['a threshold of 1e400', { ...url, 'kubelet.memory-threshold': '1e400' }],
    ['a threshold of 1e900', { ...url, 'kubelet.memory-threshold': '1e900' }],
    ['a threshold of 1e19', { ...url, 'kubelet.memory-threshold': '1e19' }],
    ['a threshold of NaN%', { ...url, 'kubelet.memory-threshold': 'NaN%' }],
    ['a threshold of Inf%', { ...url, 'kubelet.memory-threshold': 'Inf%' }],
    ['a threshold of 1e30%', { ...url, 'kubelet.memory-threshold': '1e30%' }],
    ['a port out of range', { ...url, 'web.listen-address': ':70000' }],
    ['an address without a port', { ...url, 'web.listen-address': 'localhost' }],
    ['a priority beyond 32 bits', { ...url, 'priority-classes': ['a=2147483648'] }],
    ['a negative margin', { ...url, 'review.margin': '-5%' }],
  ])('reject %s', (_name, flags) => {
    expect(problemsOf(flags)).toHaveLength(1);
  });

  it('accept priority classes as lists and repeated flags', () => {
    const flags = { ...url, 'priority-classes': ['high=1000,low=-10', 'system.x=5'] };
    const config = loadConfig({ flags, environment: {} });
    expect([...config.priorityClasses]).toEqual([
      ['high', 1000],
      ['low', -10],
      ['system.x', 5],
    ]);
  });

  it('accept thresholds by node name, with or without cluster', () => {
    const thresholdOf = (entries: string[], name: string, cluster?: string) => {
      const config = loadConfig({ flags: { ...url, 'kubelet.memory-threshold': entries }, environment: {} });
      const { threshold, thresholdSource } = thresholdLookup(config.kubeletMemoryThreshold)({
        name,
        cluster,
      });
      const isAmount = threshold !== undefined && 'quantity' in threshold;
      return [isAmount ? formatQuantity(threshold.quantity) : threshold?.percentage, thresholdSource];
    };
    const entries = ['big-.*=500Mi', '200Mi', 'test/.*=50%', 'big-7=1Gi'];
    expect(thresholdOf(entries, 'big-7')).toEqual(['500Mi', 'setting']);
    expect(thresholdOf(entries, 'not-big-7')).toEqual(['200Mi', 'setting']);
    expect(thresholdOf(entries, 'small', 'test')).toEqual([0.5, 'setting']);
    expect(thresholdOf(['big-.*=500Mi'], 'small')).toEqual(['100Mi', 'default']);
    expect(problemsOf({ ...url, 'kubelet.memory-threshold': ['[=1Gi', 'a=0%'] })).toHaveLength(2);
  });

  it('keep all colons in the value of a header', () => {
    const config = loadConfig({ flags: { ...url, 'prometheus.header': ['X-Key: a:b'] }, environment: {} });
    expect(config.prometheusHeaders).toEqual({ 'X-Key': 'a:b' });
  });

  it('report unknown settings in the file, and invalid YAML', () => {
    expect(problemsOf(url, 'refresh.intervall: 5s')).toEqual([
      'unknown setting "refresh.intervall" in the settings file',
    ]);
    expect(problemsOf(url, 'a: [secret')).toEqual([
      expect.stringMatching(/^the settings file is not valid YAML: line \d+, column \d+: [a-z, ]+$/),
    ]);
  });
});
