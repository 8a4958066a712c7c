import type { ComponentChildren } from 'preact';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count } from '../../../base/foundation/words.ts';
import { describeDays } from '../../../explain/advice/nodes/node-outlook.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import { thresholdNames } from '../../../explain/advice/words/wording.ts';
import type { DangerRow } from '../../answers/incidents/dangers.ts';
import type { NodeMemory } from '../../answers/incidents/past.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import {
  type Address,
  apiPath,
  formatAddress,
  replaceParameters,
  type Scope,
  viewAddress,
} from '../address.ts';
import { Actions } from '../parts/actions.tsx';
import { Bytes, bytesText } from '../parts/amount.tsx';
import { DangerLead, RecentEvictions, useDangers } from '../parts/danger-lead.tsx';
import { DiskHour } from '../parts/disk-hour.tsx';
import { SelectField } from '../parts/fields.tsx';
import { LastHour } from '../parts/last-hour.tsx';
import { Answer, Card, Facts, Fold, PageHead, sentence } from '../parts/layout.tsx';
import { PodLink, StateChip, WorkloadLink } from '../parts/names.tsx';
import { Queue } from '../parts/queue.tsx';
import { dangerQueue, queueLayout } from '../parts/queue-layout.ts';
import { SignalOrder, Signals } from '../parts/signals.tsx';
import { Table } from '../parts/table.tsx';
import { isLimit } from '../parts/threat.tsx';
import { TimePicker } from '../parts/time.tsx';
import { useHistoryKnown, usePeriodName, useResource } from '../service.tsx';
import { killOrderColumns, orderColumns } from './pod-columns.tsx';

/** Shows the node's dangers, each with the queue of pods and a command that helps, then the last hour and the eviction order. */
export function NodePage({ address }: { readonly address: Address }) {
  const { path, scope } = address;
  const lastHour = useResource<NodeMemory>('the last hour', apiPath([...path, 'memory'], scope));
  const dangers = useDangers(address);
  return (
    <>
      <PageHead title={path[1] ?? ''} trail={[['Nodes', viewAddress('nodes', scope)]]}>
        <TimePicker address={address} />
        <a class="button" href={formatAddress([...path, 'simulate'], scope)}>
          Simulate
        </a>
      </PageHead>
      <Answer to={apiPath(path, scope)} what="the node">
        {(node: NodeDetail) =>
          dangers && (
            <>
              <Lead node={node} dangers={dangers} scope={scope} grown={lastHour.data?.cause} />
              <DiskHour node={node} scope={scope} />
              {!isAboutMemory(node) && <OtherSignals node={node} address={address} />}
              <Fold {...memoryFold(node)}>
                <Card title={scope.at === null ? 'The last hour (UTC)' : 'The hour before (UTC)'}>
                  {lastHour.data && (
                    <LastHour
                      memory={lastHour.data}
                      scope={scope}
                      isEvictionOff={node.memoryException === 'threshold_off'}
                    />
                  )}
                  <Memory node={node} scope={scope} />
                </Card>
                {node.memoryException === 'threshold_off' ? (
                  <KillOrder node={node} scope={scope} />
                ) : (
                  <EvictionOrder node={node} address={address} />
                )}
              </Fold>
              {isAboutMemory(node) && <OtherSignals node={node} address={address} />}
            </>
          )
        }
      </Answer>
    </>
  );
}

const isAboutMemory = ({ signal }: NodeDetail): boolean => signal === 'memory.available';

/** If memory is fine and another signal is in danger, the memory section is folded into one line. */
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

interface LeadProps {
  readonly node: NodeDetail;
  readonly dangers: readonly DangerRow[];
  readonly scope: Scope;
  /** What grew in the last hour, as a sentence. */
  readonly grown: string | null | undefined;
}

function Lead({ node, dangers, scope, grown }: LeadProps) {
  const all = dangers.filter(
    (danger) => danger.workload === null && danger.node === node.node && danger.cluster === node.cluster,
  );
  const currentDangers = all.filter(({ when }) => when !== 'past');
  const further = node.actions.filter(
    ({ command }) => !currentDangers.some(({ step }) => step?.command === command),
  );
  return (
    <>
      {currentDangers.length === 0 && <State node={node} dangers={all} scope={scope} grown={grown} />}
      {currentDangers.map((danger, i) => {
        const queue = dangerQueue(node, danger.kind);
        return (
          <DangerLead key={danger.kind} danger={danger}>
            {queue && <Queue queue={queue} scope={scope} />}
            {i === 0 && <RecentKills node={node} />}
            {i === 0 && <Remarks node={node} scope={scope} />}
          </DangerLead>
        );
      })}
      {node.killedWorkloads?.map(({ namespace, workload: { kind, name }, kills }) => (
        <p key={`${namespace}/${kind}/${name}`} class="card">
          <span>
            <WorkloadLink namespace={namespace} workload={name} workloadKind={kind} cluster={node.cluster} />{' '}
            had {count(kills, 'OOM kill')} on this node in the last hour.
          </span>
        </p>
      ))}
      {scope.at === null && further.length > 0 && (
        <Fold title="If that is not enough" isFolded={currentDangers.some(({ step }) => step !== null)}>
          <Actions actions={further} />
        </Fold>
      )}
    </>
  );
}

/** This card comes first if the node has no current danger, or if the view shows a past time. */
function State({ node, dangers, scope, grown }: LeadProps) {
  const queue = queueLayout(node, node.signal);
  const isCalm = node.state === 'fine' && dangers.length === 0 && !node.outOfMemory && scope.at === null;
  const cause = isAboutMemory(node) ? ((isCalm ? null : grown) ?? node.outsideUse) : null;
  return (
    <section class={`card verdict tone-${node.state}`} aria-label="State">
      <p class="lead">
        <StateChip state={node.state} at={scope.at} /> {node.headline}
      </p>
      {dangers.map((danger) => (
        <RecentEvictions key={danger.kind} danger={danger} />
      ))}
      <RecentKills node={node} />
      {node.culprit !== null && <p>{node.culprit}</p>}
      {cause !== null && (
        <p>
          <strong>{node.state === 'evicting' || node.state === 'tight' ? 'Cause' : 'What grew'}:</strong>{' '}
          {cause}
        </p>
      )}
      {queue && <Queue queue={queue} scope={scope} />}
      <Remarks node={node} scope={scope} />
    </section>
  );
}

function RecentKills({ node: { outOfMemory, cluster, node } }: Pick<LeadProps, 'node'>): ComponentChildren {
  if (outOfMemory === undefined) return null;
  const { kills, lastKillAt } = outOfMemory;
  return (
    <p>
      <strong>It ran out of memory:</strong>{' '}
      <a href={formatAddress(['evictions'], { cluster, search: node, since: '1d' })}>
        {count(kills, 'OOM kill')} in the last hour
      </a>
      , {kills > 1 && 'the last one '}at {lastKillAt.slice(11, 16)} UTC.
    </p>
  );
}

function Remarks({ node, scope }: Pick<LeadProps, 'node' | 'scope'>) {
  const notes = [node.pageCacheNote ?? [], ...node.notes.map(sentence)].flat();
  return (
    <>
      {isLimit(node.danger) && node.danger.pod !== null && (
        <p>
          <PodLink {...node.danger.pod} cluster={node.cluster} at={scope.at} />{' '}
          {scope.at === null ? 'is' : 'was'} <Bytes value={node.danger.distance} /> below its{' '}
          {causeName(node.danger.cause)}.
        </p>
      )}
      {node.orderWarning !== null && <p>{node.orderWarning}</p>}
      {notes.map((note) => (
        <p key={note} class="minor">
          {note}
        </p>
      ))}
    </>
  );
}

function Memory({ node, scope }: Pick<LeadProps, 'node' | 'scope'>) {
  const { thresholdSource } = node;
  const period = usePeriodName();
  const threshold = `Eviction threshold${thresholdSource === null ? '' : `, ${thresholdNames[thresholdSource]}`}`;
  return (
    <>
      <Facts
        facts={{
          [threshold]: node.thresholdBytes === 0 ? 'Off' : <Bytes value={node.thresholdBytes} />,
          Pool: node.pool !== null && (
            <a href={formatAddress(['nodes'], { cluster: node.cluster, pool: node.pool })}>{node.pool}</a>
          ),
          Capacity: <Bytes value={node.capacityBytes} />,
          Allocatable: <Bytes value={node.allocatableBytes} />,
          [`First at ${period} peaks`]: node.history !== null && node.firstAtPeaks !== null && (
            <PodLink {...node.firstAtPeaks} cluster={node.cluster} at={scope.at} />
          ),
        }}
      />
      {node.history !== null && <p>{describeDays(node.history, node.memoryException !== 'threshold_off')}</p>}
    </>
  );
}

function KillOrder({ node, scope }: Pick<LeadProps, 'node' | 'scope'>) {
  return (
    <Card title="Kill order">
      <p class="minor">
        The kernel kills the largest process first, less its request, and Guaranteed pods last. It doesn't
        count the page cache, which is part of a pod's use here. Group and memory rank apply only once the
        kubelet has a memory threshold.
      </p>
      <Table
        label="Kill order"
        columns={killOrderColumns}
        rows={sortBy(node.pods, ({ kernelRank }) => kernelRank).map((pod) => ({
          ...pod,
          node: node.node,
          ...scope,
        }))}
      />
    </Card>
  );
}

function EvictionOrder({ node, address }: { readonly node: NodeDetail; readonly address: Address }) {
  const { path, parameters, scope } = address;
  const isHistoryKnown = useHistoryKnown();
  const period = usePeriodName();
  const basis = (isHistoryKnown && parameters.get('basis')) || 'now';
  const atPeaks = useResource<NodeDetail>(
    'the order',
    basis === 'now' ? undefined : apiPath(path, { ...scope, basis }),
  );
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
              ['now', scope.at === null ? 'With current use' : 'With the use at that time'],
              ['peak', `With ${period} peaks`],
            ]}
            onChange={(next) => replaceParameters(address, { basis: next })}
          />
        )
      }
    >
      <p class="minor">
        Pods over their request first, then the lowest priority, then the most bytes over the request.{' '}
        {node.memoryException === null && node.kernelNote}
      </p>
      {shown && (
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
