/** The search box at the top. It finds any node, workload or pod, and links to the history for those that no longer exist. */

import { useEffect, useRef, useState } from 'preact/hooks';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { Match, MatchList } from '../../answers/search.ts';
import { apiPath, formatAddress, viewAddress } from '../address.ts';
import { useResource, useService } from '../service.tsx';
import { settleMs } from './fields.tsx';

const label = 'Find a node, pod or workload';

interface Choice {
  readonly text: string;
  readonly type: string;
  readonly address: string;
}

function choiceOf({ type, cluster, namespace, name, kind }: Match): Choice {
  const addresses = {
    node: formatAddress(['nodes', name], { cluster }),
    workload: formatAddress(['workloads', namespace ?? '', name], { kind, cluster }),
    pod: formatAddress(['pods', namespace ?? '', name], { cluster }),
  };
  const text = fullName({ cluster, name: namespace === null ? name : `${namespace}/${name}` });
  return { text, type: kind ?? type, address: addresses[type] };
}

/** The list is empty until the API has answered for this text. */
function useChoices(text: string, cluster: string | null): readonly Choice[] {
  const [settled, settle] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => settle(text), settleMs);
    return () => clearTimeout(timer);
  }, [text]);
  const isAsked = text !== '' && text === settled;
  const { data, error } = useResource<MatchList>(
    'matches',
    isAsked ? apiPath(['search'], { text, cluster }) : undefined,
    { isExplained: () => true },
  );
  const clusters = useService().status?.data?.clusters ?? [];
  const namedClusters = clusters.filter((name) => clusters.length > 1 && name === text);
  if (data === undefined && error === undefined) return [];
  const outcome =
    data === undefined
      ? 'The search failed. '
      : data.matches.length + namedClusters.length === 0
        ? 'No match. '
        : '';
  const address = formatAddress(['evictions'], { search: text, cluster });
  return [
    ...namedClusters.map((name) => ({
      text: name,
      type: 'cluster',
      address: viewAddress('overview', { cluster: name }),
    })),
    ...(data?.matches ?? []).map(choiceOf),
    ...(data?.truncated ?? []).map(({ type }) => ({
      text: `All matching ${type}s`,
      type: '',
      address: formatAddress([`${type}s`], { search: text, cluster }),
    })),
    { text: `${outcome}Look in the history`, type: '', address },
  ];
}

export function Finder({ cluster }: { readonly cluster: string | null }) {
  const field = useRef<HTMLInputElement>(null);
  const [{ text, index, isEntered }, setState] = useState({ text: '', index: 0, isEntered: false });
  const type = (next: string) => setState({ text: next, index: 0, isEntered: false });
  const choices = useChoices(text.trim(), cluster);
  const isOpen = choices.length > 0;
  // The user may press Enter before the matches arrive, so the page navigates once they do.
  useEffect(() => {
    const chosen = isEntered ? choices[index] : undefined;
    if (chosen === undefined) return;
    type('');
    location.hash = chosen.address;
  });
  useEffect(() => {
    const focusOnSlash = (event: KeyboardEvent) => {
      if (event.key !== '/' || document.activeElement?.matches('input, textarea, select')) return;
      event.preventDefault();
      field.current?.focus();
    };
    addEventListener('keydown', focusOnSlash);
    return () => removeEventListener('keydown', focusOnSlash);
  }, []);
  const onKeyDown = (event: KeyboardEvent) => {
    const move = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === 'Escape') type('');
    if (event.key === 'Enter') setState((before) => ({ ...before, isEntered: true }));
    if (move === undefined || !isOpen) return;
    event.preventDefault();
    setState({ text, isEntered, index: (index + move + choices.length) % choices.length });
  };
  return (
    <search class="finder">
      <input
        ref={field}
        role="combobox"
        aria-label={label}
        aria-expanded={isOpen}
        aria-controls="matches"
        aria-activedescendant={isOpen ? `match-${index}` : undefined}
        aria-keyshortcuts="/"
        placeholder={label}
        value={text}
        autocomplete="off"
        spellcheck={false}
        maxLength={253}
        onInput={(event) => type(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <div id="matches" role="listbox" aria-label="Matches" hidden={!isOpen}>
        {choices.map((choice, i) => (
          <a
            key={choice.address}
            id={`match-${i}`}
            role="option"
            aria-selected={i === index}
            tabIndex={-1}
            href={choice.address}
            onClick={() => type('')}
          >
            {choice.text} <span class="minor">{choice.type}</span>
          </a>
        ))}
      </div>
    </search>
  );
}
