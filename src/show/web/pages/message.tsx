import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { EvictionMessage, MessageFinding } from '../../answers/incidents/eviction-message.ts';
import { type Address, apiPath, viewAddress } from '../address.ts';
import { Absent, Card, PageHead, Sentences } from '../parts/layout.tsx';
import { useResource } from '../service.tsx';

/** Explains a pasted text of the kubelet. The text is not kept in the address, because it can be very long. */
export function MessagePage({ address }: { readonly address: Address }): JSX.Element {
  const [message, setMessage] = useState('');
  const { data, error } = useResource<EvictionMessage>(
    message === '' ? undefined : apiPath(['eviction-messages']),
    JSON.stringify({ message }),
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
      {message !== '' &&
        (data === undefined ? (
          <Absent error={error} what="explanation" />
        ) : (
          [data, ...('others' in data ? data.others : [])].map((one) => (
            <Meaning key={JSON.stringify(one)} meaning={one} />
          ))
        ))}
    </>
  );
}

function Meaning({ meaning }: { readonly meaning: EvictionMessage | MessageFinding }): JSX.Element {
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
          <Sentences title="What would have helped" sentences={meaning.remedies} />
          <Sentences title="Caveats" sentences={meaning.caveats} />
        </>
      )}
    </Card>
  );
}
