/** The kubelet's eviction flags as fields of its configuration (cmd/kubelet/app/options/options.go). */
import { KubeletConfigError, type KubeletSettings } from './kubelet-config.ts';

export type Flag = readonly [name: string, value: string];

interface FlagRule {
  readonly field: string;
  readonly read: (value: string, name: string) => unknown;
}

const rules: ReadonlyMap<string, FlagRule> = new Map<string, FlagRule>([
  ['eviction-hard', { field: 'evictionHard', read: pairs('<') }],
  ['eviction-soft', { field: 'evictionSoft', read: pairs('<') }],
  ['eviction-soft-grace-period', { field: 'evictionSoftGracePeriod', read: pairs('=') }],
  ['eviction-minimum-reclaim', { field: 'evictionMinimumReclaim', read: pairs('=') }],
  ['eviction-max-pod-grace-period', { field: 'evictionMaxPodGracePeriod', read: Number }],
  ['eviction-pressure-transition-period', { field: 'evictionPressureTransitionPeriod', read: String }],
  ['enforce-node-allocatable', { field: 'enforceNodeAllocatable', read: (value) => value.split(',') }],
]);

const FLAG = new RegExp(
  `(?<![\\w-])(--)?(${[...rules.keys()].join('|')})(=| +)(?:(["'])(\\w[^"'\\n]*)\\4|((?:, +(?=\\w+\\.)|[^\\s"';\\]])*))`,
  'g',
);

function pairs(separator: string): FlagRule['read'] {
  return (text, name) => {
    const entries = text.split(',').filter((entry) => entry.trim() !== '');
    const split = entries.map((entry) => entry.split(separator).map((part) => part.trim()));
    if (split.every(({ length }) => length === 2)) return Object.fromEntries(split);
    throw new KubeletConfigError([`--${name}: write each entry as SIGNAL${separator}VALUE`]);
  };
}

export function fieldOfFlag(name: string): string | undefined {
  return rules.get(name)?.field;
}

/** In a command line, script, unit file or log. k3s writes them without dashes. */
export function findFlags(text: string): Flag[] {
  const plain = text
    .replaceAll(/(?:^|[ \t])#.*/gm, '')
    .replaceAll(/\\u003c|&lt;/g, '<')
    .replaceAll(/\\\n?/g, '')
    // The separator in /proc/PID/cmdline.
    .replaceAll('\0', ' ');
  return [...plain.matchAll(FLAG)]
    .filter(([, dashes, , separator]) => dashes !== undefined || separator === '=')
    .map(([, , name = '', , , quoted, bare = '']) => [name, quoted ?? bare]);
}

/** Repeated flags add to a map, and replace other values. @throws KubeletConfigError */
export function settingsOfFlags(flags: readonly Flag[]): KubeletSettings {
  const settings: Record<string, unknown> = {};
  for (const [name, text] of flags) {
    const rule = rules.get(name);
    if (rule === undefined) continue;
    const value = rule.read(text, name);
    const isMap = typeof value === 'object' && !Array.isArray(value);
    settings[rule.field] = isMap ? Object.assign(settings[rule.field] ?? {}, value) : value;
  }
  // The kubelet merges its defaults into the file, before the flag replaces the whole map.
  return 'evictionHard' in settings ? { ...settings, mergeDefaultEvictionSettings: false } : settings;
}

/** Fields in the syntax of flags, as kOps writes them. */
export function flagsInFields(settings: KubeletSettings): Flag[] {
  return [...rules].flatMap(([name, { field }]): Flag[] => {
    const value = settings[field];
    return typeof value === 'string' ? [[name, value]] : [];
  });
}

export function hasEvictionField(settings: KubeletSettings): boolean {
  return [...rules.values()].some(({ field }) => field.startsWith('eviction') && field in settings);
}
