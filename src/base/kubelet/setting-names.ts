/** The names of settings and signals in any spelling: `evictionHard`, `eviction_hard`, `nodeFSAvailable`. */
import { flagNames } from './kubelet-flags.ts';
import { SIGNALS, type Signal } from './threshold.ts';

export interface SettingName {
  readonly flag: string;
  /** The rest of the key, such as `control_plane`. Settings with the same variant belong together. */
  readonly variant: string;
  /** The signal that the key names, as in `eviction_hard_memory_available`. */
  readonly signal: Signal | undefined;
}

const spellings = flagNames.map((flag) => flag.replaceAll('-', '[-_]?')).sort((a, b) => b.length - a.length);
const KEY = new RegExp(`^([\\w.-]{0,60}?)(${spellings.join('|')})(?:[-_]?seconds)?([\\w.-]{0,60})$`, 'i');
const flags = new Map(flagNames.map((flag) => [folded(flag), flag]));
const signals = new Map((Object.keys(SIGNALS) as Signal[]).map((signal) => [folded(signal), signal]));

/** A pattern for the name of any eviction signal. Use it with the `i` flag. */
export const ANY_SIGNAL = '[a-z]{3,20}[._-]?(?:available|inodes[_-]?free)';

function folded(name: string): string {
  return name.toLowerCase().replaceAll(/[._-]/g, '');
}

/** Nix, TOML, jq and most languages can name a nested key in one piece. `a."b.c"` and `a["b.c"]` become `a.b.c`. */
export function withDottedKeys(code: string): string {
  return code
    .replaceAll(/(?<=[\w\]])\[["']([\w.-]{1,60})["']\]/g, '.$1')
    .replaceAll(/(?<=[\w"'])\.["']([\w.-]{1,60})["']/g, '.$1')
    .replaceAll(/["']([\w-]{1,60})["'](?=\.\w)/g, '$1');
}

export function signalOf(key: string): Signal | undefined {
  return signals.get(folded(key));
}

export function settingOf(key: string): SettingName | undefined {
  const [, prefix = '', name = '', suffix = ''] = KEY.exec(withDottedKeys(key)) ?? [];
  const flag = flags.get(folded(name));
  if (flag === undefined) return undefined;
  const signal = signalOf(suffix);
  const rest = `${prefix.replace(/kubelet|settings\.kubernetes/i, '')}${signal ? '' : suffix}`;
  return { flag, variant: rest.replaceAll(/^[._-]+|[._-]+$/g, ''), signal };
}
