import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { compareText } from '../../../base/foundation/text.ts';
import { capitalized } from '../../../base/foundation/words.ts';
import { type Address, replaceParameters } from '../address.ts';

export const settleMs = 150;

/** Sets the parameter `search` of the address once typing has paused. */
export function SearchField({ label, address }: { readonly label: string; readonly address: Address }) {
  // What is typed takes precedence until it is applied, so a late address never replaces newer letters.
  const [typed, type] = useState<string>();
  useEffect(() => {
    if (typed === undefined) return undefined;
    const timer = setTimeout(() => {
      replaceParameters(address, { search: typed });
      type((latest) => (latest === typed ? undefined : latest));
    }, settleMs);
    return () => clearTimeout(timer);
  }, [typed, address]);
  return (
    <input
      type="search"
      class="search"
      aria-label={label}
      placeholder={label}
      value={typed ?? address.parameters.get('search') ?? ''}
      autocomplete="off"
      spellcheck={false}
      maxLength={253}
      onInput={(event) => type(event.currentTarget.value)}
    />
  );
}

export function SelectField({
  label,
  value,
  options,
  onChange,
}: {
  readonly label: string;
  readonly value: string;
  readonly options: readonly (readonly [value: string, text: string])[];
  readonly onChange: (value: string) => void;
}) {
  return (
    <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      {options.map(([option, text]) => (
        <option key={option} value={option}>
          {text}
        </option>
      ))}
    </select>
  );
}

interface NameFilterProps {
  readonly address: Address;
  /** It also labels the field. */
  readonly parameter: 'cluster' | 'namespace' | 'pool' | 'team' | 'kind';
  /** In any order, and with repeats. */
  readonly names: readonly (string | null)[];
}

/** Chooses one of the names, or all. The name in the address is listed even if no row has it, so that the filter stays visible. */
export function NameFilter({ address, parameter, names }: NameFilterProps): JSX.Element {
  const chosen = address.parameters.get(parameter) ?? '';
  const listed = [...new Set([...names, chosen])].flatMap((name) => name || []).sort(compareText);
  return (
    <SelectField
      label={capitalized(parameter)}
      value={chosen}
      options={[['', `All ${parameter}s`], ...listed.map((name) => [name, name] as const)]}
      onChange={(name) => replaceParameters(address, { [parameter]: name })}
    />
  );
}

/** If there is no clipboard (plain HTTP to another host), shows the text to copy by hand. */
export function CopyButton({ text, label }: { readonly text: string; readonly label: string }) {
  const [outcome, setOutcome] = useState<'copied' | 'refused'>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new text has not been copied yet
  useEffect(() => setOutcome(undefined), [text]);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setOutcome('copied');
    } catch {
      setOutcome('refused');
    }
  };
  return outcome === 'refused' ? (
    <input readOnly value={text} aria-label={label} ref={(field) => field?.select()} />
  ) : (
    <button type="button" class="button" onClick={() => void copy()}>
      {outcome === 'copied' ? 'Copied' : label}
    </button>
  );
}
