import { causeName } from '../../advice/danger-names.ts';
import { describeDays } from '../../advice/node-outlook.ts';
import { thresholdNames, windowName } from '../../advice/wording.ts';
import type { NodeDetail, NodeRow } from '../../answers/nodes.ts';
import type { NodeMemory } from '../../answers/past.ts';
import { type Address, apiPath, formatAddress, replaceParameters, viewAddress } from '../address.ts';
import { Actions } from '../parts/actions.tsx';
import { Bytes, bytesText } from '../parts/amount.tsx';
import { MemoryBar, MemoryLegend, memoryParts } from '../parts/bars.tsx';
import { isLimit } from '../parts/danger.tsx';
import { DiskHour } from '../parts/disk-hour.tsx';
import { SelectField } from '../parts/fields.tsx';
import { LastHour } from '../parts/last-hour.tsx';
import { Absent, Answer, Card, Facts, Fold, PageHead, sentence } from '../parts/layout.tsx';
import { PodLink, StateChip } from '../parts/names.tsx';
import { PastNotice } from '../parts/past-notice.tsx';
import { SignalOrder, Signals } from '../parts/signals.tsx';
import { Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { useHistoryKnown, useResource } from '../service.tsx';
import { orderColumns } from './pod-columns.tsx';

/** State and cause, what to do, what uses the memory, and the eviction order. */
export function NodePage({ address }: { readonly address: Address }) {
  const { path, scope } = address;
  const lastHour = useResource<NodeMemory>(apiPath([...path, 'memory'], scope));
  return (
    <>
      <PageHead title={path[1] ?? ''} trail={[['Nodes', viewAddress('nodes', scope)]]}>
        <TimePicker address={address} />
        <a class="button" href={formatAddress([...path, 'simulate'], scope)}>
          Simulate
        </a>
      </PageHead>
      <PastNotice address={address} />
      <Answer to={apiPath(path, scope)} what="node">
        {(node: NodeDetail) => (
          <>
            <Verdict
              node={node}
              at={scope.at}
              cause={isAboutMemory(node) ? (lastHour.data?.cause ?? node.outsideUse) : null}
            />
            {scope.at === null && <Actions actions={node.actions} note="In this order:" />}
            <DiskHour node={node} scope={scope} />
            {!isAboutMemory(node) && <OtherSignals node={node} address={address} />}
            <Fold {...memoryFold(node)}>
              <div class="columns">
                <Memory node={node} />
                <Card title={scope.at === null ? 'The last hour (UTC)' : 'The hour before (UTC)'}>
                  {lastHour.data === undefined ? (
                    <Absent error={lastHour.error} what="the last hour" />
                  ) : (
                    <LastHour memory={lastHour.data} scope={scope} />
                  )}
                </Card>
              </div>
              <EvictionOrder node={node} address={address} />
            </Fold>
            {isAboutMemory(node) && <OtherSignals node={node} address={address} />}
          </>
        )}
      </Answer>
    </>
  );
}

const isAboutMemory = ({ signal }: NodeDetail): boolean => signal === 'memory.available';

/** While only another signal is in danger, memory takes one line. */
function memoryFold(node: NodeDetail): { readonly title: string; readonly isFolded: boolean } {
  const { state, headroom } = node.signals.find(({ signal }) => signal === 'memory.available') ?? {};
  const isFine = state === 'fine' && !node.conditions?.includes('MemoryPressure');
  return {
    title: `Memory is fine: ${bytesText(headroom ?? 0)} of headroom`,
    isFolded: isFine && !isAboutMemory(node),
  };
}

function OtherSignals({ node, address }: { readonly node: NodeDetail; readonly address: Address }) {
  return (
    <>
      <Signals node={node} scope={address.scope} />
      {node.pressureOrder && (
        <Fold
          title={`Order for ${node.pressureOrder.signal}`}
          isFolded={node.signals.some(
            ({ signal, state }) =>
              signal === node.pressureOrder?.signal && signal !== node.signal && state === 'fine',
          )}
        >
          <SignalOrder {...node.pressureOrder} scope={address.scope} />
        </Fold>
      )}
    </>
  );
}

function Verdict({
  node,
  at,
  cause,
}: {
  readonly node: NodeDetail;
  readonly at: string | null;
  readonly cause: string | null;
}) {
  return (
    <section class={`card verdict tone-${node.state}`} aria-label="State">
      <p class="lead">
        <StateChip state={node.state} at={at} /> {node.headline}
      </p>
      {node.culprit !== null && (
        <p>
          <strong>{node.culprit}</strong>
        </p>
      )}
      {isLimit(node.danger) && node.danger.pod !== null && (
        <p>
          <PodLink {...node.danger.pod} cluster={node.cluster} at={at} /> {at === null ? 'is' : 'was'}{' '}
          <Bytes value={node.danger.distance} /> below its {causeName(node.danger.cause)}.
        </p>
      )}
      {node.orderWarning !== null && <p>{node.orderWarning}</p>}
      {cause !== null && (
        <p>
          <strong>{node.state === 'evicting' || node.state === 'tight' ? 'Cause' : 'What grew'}:</strong>{' '}
          {cause}
        </p>
      )}
      {[
        node.pageCacheNote ?? [],
        (node.memoryException === null && isAboutMemory(node) && node.kernelNote) || [],
        ...node.notes.map(sentence),
      ]
        .flat()
        .map((note) => (
          <p key={note} class="minor">
            {note}
          </p>
        ))}
    </section>
  );
}

function Memory({ node }: { readonly node: NodeDetail }) {
  const { thresholdSource } = node;
  const groupUsageBytes: NodeRow['groupUsageBytes'] = {};
  for (const { group, usageNowBytes } of node.pods) {
    if (group !== null) groupUsageBytes[group] = (groupUsageBytes[group] ?? 0) + (usageNowBytes ?? 0);
  }
  const threshold = `Eviction threshold${thresholdSource === null ? '' : `, ${thresholdNames[thresholdSource]}`}`;
  return (
    <Card title="Memory">
      <MemoryBar node={{ ...node, groupUsageBytes }} />
      <MemoryLegend parts={memoryParts([{ ...node, groupUsageBytes }])} />
      <Facts
        facts={{
          [threshold]: node.thresholdBytes === 0 ? 'Off' : <Bytes value={node.thresholdBytes} />,
          Capacity: <Bytes value={node.capacityBytes} />,
          Allocatable: <Bytes value={node.allocatableBytes} />,
        }}
      />
      {node.history !== null && <p>{describeDays(node.history)}</p>}
      {node.history !== null && node.firstAtPeaks !== null && (
        <p>
          First at {windowName(node.windowSeconds)} peaks:{' '}
          <PodLink {...node.firstAtPeaks} cluster={node.cluster} />
        </p>
      )}
    </Card>
  );
}

function EvictionOrder({ node, address }: { readonly node: NodeDetail; readonly address: Address }) {
  const { path, parameters, scope } = address;
  const isHistoryKnown = useHistoryKnown();
  const basis = (isHistoryKnown && parameters.get('basis')) || 'now';
  const atPeaks = useResource<NodeDetail>(basis === 'now' ? undefined : apiPath(path, { ...scope, basis }));
  const shown = basis === 'now' ? node : atPeaks.data;
  return (
    <Card
      title={isAboutMemory(node) ? 'Eviction order' : 'Order for memory'}
      tools={
        isHistoryKnown && (
          <SelectField
            label="Memory use"
            value={basis}
            options={[
              ['now', 'With current use'],
              ['peak', `With ${windowName(node.windowSeconds)} peaks`],
            ]}
            onChange={(next) => replaceParameters(address, { basis: next })}
          />
        )
      }
    >
      <p class="minor">
        Pods over their request first, then the lowest priority, then the most bytes over the request.
        {node.memoryException === 'threshold_off' &&
          ' This order applies only once the kubelet has a memory threshold.'}
      </p>
      {shown === undefined ? (
        <Absent error={atPeaks.error} what="order" />
      ) : (
        <Table
          label="Eviction order"
          columns={orderColumns.filter(
            ({ order }) => (basis === 'now' && node.memoryException === null) || order !== 'distance',
          )}
          rows={shown.pods.map((pod) => ({ ...pod, node: node.node, ...scope }))}
        />
      )}
    </Card>
  );
}
