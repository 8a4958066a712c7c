import { periodText, requestText } from '../../../base/foundation/words.ts';
import { noRemedyText, otherCauseText, signalText } from '../../../explain/incidents/history-wording.ts';
import type { PastEviction } from '../../answers/incidents/past.ts';
import { type Address, apiPath, formatAddress, viewAddress } from '../address.ts';
import { Unknown } from '../parts/amount.tsx';
import { LastHour } from '../parts/last-hour.tsx';
import { Answer, Card, Facts, Fold, PageHead, Sentences } from '../parts/layout.tsx';
import { NodeLink, PodLink } from '../parts/names.tsx';
import { Queue } from '../parts/queue.tsx';
import { evictionQueue } from '../parts/queue-layout.ts';
import { ShortageHour, ShortageOrder } from '../parts/signals.tsx';
import { Table } from '../parts/table.tsx';
import { orderColumns } from './pod-columns.tsx';
import { podParameter } from './scenario.tsx';

/** Why one pod was evicted, what used up the memory, and what would have prevented it. */
export function EvictionPage({ address }: { readonly address: Address }) {
  const { path, parameters, scope } = address;
  const wanted = { since: parameters.get('since'), cluster: scope.cluster, before: parameters.get('before') };
  return (
    <>
      <PageHead
        title={`Why was ${path[2]} evicted?`}
        trail={[['History', viewAddress('evictions', address.scope)]]}
      />
      <Answer to={apiPath(path, wanted)} what="the explanation">
        {(eviction: PastEviction) => <Explained eviction={eviction} />}
      </Answer>
    </>
  );
}

/** The simulation has the shortage that the remedies were tested against, because the last scrape alone may evict nothing. */
function simulationAddress({ node, cluster, after, replayed }: PastEviction): string {
  const amount = (bytes = 0): string | undefined => (bytes > 0 ? requestText(bytes) : undefined);
  return formatAddress(['nodes', node, 'simulate'], {
    cluster,
    at: after,
    'extra-pod-usage': amount(replayed?.extraPodUsageBytes),
    'extra-node-usage': amount(replayed?.extraNodeUsageBytes),
    pod: replayed?.pods.map(({ namespace, pod, usageBytes }) =>
      podParameter({ name: `${namespace}/${pod}`, usage: amount(usageBytes) }),
    ),
  });
}

function Explained({ eviction }: { readonly eviction: PastEviction }) {
  const { namespace, cluster, node, after, signal, replacement, pressure, memory, remedies, caveats } =
    eviction;
  const scope = { cluster, at: after };
  const why = pressure?.why ?? eviction.why;
  const otherCause = otherCauseText(eviction);
  // A pod that exceeds its own storage limit is evicted regardless of its rank, so no queue is drawn.
  const queue = (otherCause === undefined || pressure !== null) && evictionQueue(eviction);
  return (
    <>
      <section class="card verdict tone-evicting" aria-label="Summary">
        <h2 class="headline">
          {eviction.evidence === 'probable' && 'This pod was probably evicted. '}
          {otherCause ??
            (signalText(eviction) === null
              ? 'The eviction signal is unknown.'
              : `${node} was short of memory.`)}
        </h2>
        <p>
          {otherCause === undefined ? memory.cause : pressure?.cause} {eviction.repeats}
        </p>
        {queue && (
          <Queue
            queue={queue}
            scope={scope}
            subject={`${namespace}/${eviction.pod}`}
            when="At the last scrape before: "
          />
        )}
        {why !== null && (
          <p>
            <strong>Why this pod:</strong> {why}
          </p>
        )}
      </section>
      <Facts
        facts={{
          Evicted: `${periodText(eviction)} UTC`,
          Node: <NodeLink node={node} {...scope} />,
          Signal: signalText(eviction),
          Evidence: eviction.evidence,
          'Replaced by':
            replacement === null ? (
              <Unknown text="no other pod" />
            ) : (
              <PodLink namespace={namespace} pod={replacement} cluster={cluster} />
            ),
        }}
      />
      <div class="columns">
        {pressure && <ShortageHour pressure={pressure} />}
        {otherCause === undefined && (
          <Card title="The hour before (UTC)">
            <LastHour memory={memory} scope={scope} signal={signal} />
          </Card>
        )}
        {remedies.length + eviction.replay.length > 0 && (
          <Card title="What would have prevented it">
            {remedies.length > 0 ? <Sentences sentences={remedies} /> : <p>{noRemedyText}</p>}
            {otherCause === undefined && (
              <p>
                <a href={simulationAddress(eviction)}>Simulate other changes at that time</a>
              </p>
            )}
            {eviction.replay.length > 0 && (
              <Fold title="How this was tested" isFolded>
                <p>{eviction.replay.join(' ')}</p>
              </Fold>
            )}
          </Card>
        )}
      </div>
      {pressure && <ShortageOrder pressure={pressure} scope={scope} />}
      {otherCause === undefined && (
        <Fold title="Eviction order just before" isFolded={Boolean(queue)}>
          <Table
            label="Eviction order"
            columns={orderColumns}
            rows={eviction.order.map((one) => ({ ...one, node, ...scope }))}
          />
        </Fold>
      )}
      <Sentences title="Caveats" sentences={caveats} />
    </>
  );
}
