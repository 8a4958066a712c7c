import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import { uncheckedAdvice } from '../../../explain/advice/remedies/ending-advice.ts';
import type { EvictionMessage, MessageFinding } from '../../answers/incidents/eviction-message.ts';
import type { EvictionList, EvictionRow } from '../../answers/incidents/past.ts';
import { type Address, apiPath, viewAddress } from '../address.ts';
import { EvictionNotice } from '../parts/evicted-pods.tsx';
import { Card, PageHead, Sentences } from '../parts/layout.tsx';
import { isLoading, useResource } from '../service.tsx';

/** Kept so that the back button returns to the explanation. */
let lastMessage = '';

/** Explains a pasted text of the kubelet. The text is not kept in the address, because it can be very long. */
export function MessagePage({ address }: { readonly address: Address }): JSX.Element {
  const [message, setMessage] = useState(lastMessage);
  lastMessage = message;
  const { data } = useResource<EvictionMessage>(
    'the explanation',
    message === '' ? undefined : apiPath(['eviction-messages']),
    { body: JSON.stringify({ message }) },
  );
  const { cluster } = address.scope;
  const namesPod = data !== undefined && [data, ...('others' in data ? data.others : [])].some(podOf);
  const evicted = useResource<EvictionList>(
    'evictions',
    namesPod ? apiPath(['evictions'], { since: '7d', cluster }) : undefined,
  );
  return (
    <>
      <PageHead title="Explain a message" trail={[['History', viewAddress('evictions', address.scope)]]} />
      <form
        class="card"
        onSubmit={(event) => {
          event.preventDefault();
          setMessage(String(new FormData(event.currentTarget).get('message')));
        }}
      >
        <label class="field">
          Message of an evicted pod, its description or events, or the log of a kubelet
          <textarea
            name="message"
            rows={5}
            defaultValue={message}
            required
            spellcheck={false}
            placeholder="The node was low on resource: memory. …"
          />
        </label>
        <div class="toolbar">
          <button type="submit" class="button button--main">
            Explain
          </button>
        </div>
      </form>
      {data !== undefined &&
        !(namesPod && isLoading(evicted)) &&
        [data, ...('others' in data ? data.others : [])].map((one) => (
          <Meaning key={JSON.stringify(one)} meaning={one} evictions={evicted.data?.evictions} />
        ))}
    </>
  );
}

type Finding = EvictionMessage | MessageFinding;

const podOf = (meaning: Finding): string | null => (meaning.kind === 'node_pressure' ? meaning.pod : null);

/** The newest eviction of a pod with that name, unless it was for another resource. */
function knownEviction(meaning: Finding, evictions: readonly EvictionRow[] = []): EvictionRow | undefined {
  if (meaning.kind !== 'node_pressure') return undefined;
  const { pod: name, resource } = meaning;
  const isForResource = ({ signal, possibleSignals }: EvictionRow): boolean =>
    (signal === null ? possibleSignals : [signal])?.some(
      (one) => resourceOf(one) === (resource ?? resourceOf(one)),
    ) ?? true;
  return evictions.find(
    (one) => [one.pod, `${one.namespace}/${one.pod}`].includes(name ?? '') && isForResource(one),
  );
}

const resourceOf = (signal: string): string | undefined =>
  Object.entries(SIGNALS).find(([name]) => name === signal)?.[1].resource;

/**
 * The remedies of a message follow from its text alone, so those of a known eviction replace them. If the text has no namespace,
 * that eviction may be another pod's, and both are shown.
 */
function Meaning({
  meaning,
  evictions,
}: {
  readonly meaning: Finding;
  /** Undefined if they could not be read. Any remedy for a named pod may then be wrong. */
  readonly evictions: readonly EvictionRow[] | undefined;
}): JSX.Element {
  const isSure = podOf(meaning)?.includes('/');
  const known = knownEviction(meaning, evictions);
  const hasRemedies = !podOf(meaning) || (evictions !== undefined && !(known && isSure));
  return (
    <Card title={'pod' in meaning && meaning.pod ? `Pod ${meaning.pod}` : 'Explanation'}>
      <p role="status">{meaning.summary}</p>
      {meaning.kind === 'ranked_pods' && (
        <ol>
          {meaning.pods.map(({ namespace, pod }) => (
            <li key={`${namespace}/${pod}`}>{`${namespace}/${pod}`}</li>
          ))}
        </ol>
      )}
      {'reasons' in meaning && (
        <>
          <Sentences title="Why this pod" sentences={meaning.reasons} />
          {known && (
            <EvictionNotice
              eviction={known}
              subject={isSure ? 'This pod' : `${known.namespace}/${known.pod}`}
            />
          )}
          {hasRemedies && <Sentences title="What would have helped" sentences={meaning.remedies} />}
          <Sentences
            title="Caveats"
            sentences={meaning.caveats.filter((text) => hasRemedies || text !== uncheckedAdvice)}
          />
        </>
      )}
    </Card>
  );
}
