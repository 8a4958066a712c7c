import type { Option } from '../../src/base/config/load.ts';
import { options } from '../../src/base/config/options.ts';

/** `--labels.EXPORTER.LABEL` differ only in the label, so those of one exporter share a row. */
const rowOf = ({ flag }: Option): string => /^labels\.\w+\./.exec(flag)?.[0] ?? flag;

/** Every setting: option, default, meaning. */
export function optionRows(): string[][] {
  return [...Map.groupBy(Object.values<Option>(options), rowOf).values()].map((same) => {
    const help = same[0]?.help ?? '';
    return [
      same.map(({ flag }) => `\`--${flag}\``).join(', '),
      same.flatMap((one) => (one.default ? `\`${one.default}\`` : [])).join(', '),
      same.length === 1 ? help : help.replace(/^Label with the \w+/, 'Names of these labels'),
    ];
  });
}
