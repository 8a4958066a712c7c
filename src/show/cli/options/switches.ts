import type { Option } from '../../../base/config/load.ts';

const settingWithoutValue = /^--\w+\.[^=]+$/;
/** Only `true` and `false` are valid. The others stay values too, so that `no` is an error instead of turning a setting on. */
const meantAsValue = /^(?:true|false|yes|no|on|off|[01])$/i;

/** As in Prometheus and kubectl, `--metrics.compact` alone means `--metrics.compact=true`. */
export async function withSwitchValues(words: readonly string[]): Promise<readonly string[]> {
  // The settings are loaded only if they are needed, because loading them would slow down `--version`.
  if (words[0] === '__complete' || !words.some((word) => settingWithoutValue.test(word))) return words;
  const rows = Object.values<Option>((await import('../../../base/config/options.ts')).options);
  const switches = rows.filter(({ value }) => value === 'BOOL').map(({ flag }) => `--${flag}`);
  return words.map((word, i) =>
    switches.includes(word) && !meantAsValue.test(words[i + 1] ?? '') ? `${word}=true` : word,
  );
}
