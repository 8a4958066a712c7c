import { useEffect, useState } from 'preact/hooks';

export const settleMs = 150;

/** Applies the text once typing has paused. */
export function SearchField({
  label,
  value,
  onChange,
}: {
  readonly label: string;
  readonly value: string;
  readonly onChange: (text: string) => void;
}) {
  // What is typed takes precedence until it is applied, so a late `value` never replaces newer letters.
  const [typed, type] = useState<string>();
  useEffect(() => {
    if (typed === undefined) return undefined;
    const timer = setTimeout(() => {
      onChange(typed);
      type((latest) => (latest === typed ? undefined : latest));
    }, settleMs);
    return () => clearTimeout(timer);
  }, [typed, onChange]);
  return (
    <input
      type="search"
      class="search"
      aria-label={label}
      placeholder={label}
      value={typed ?? value}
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
