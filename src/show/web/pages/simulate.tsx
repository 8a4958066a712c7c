import { useRef } from 'preact/hooks';
import { count } from '../../../base/foundation/words.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import type { Simulation } from '../../answers/simulation.ts';
import { type Address, apiPath, formatAddress, replaceParameters, viewAddress } from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { Absent, Card, Notice, PageHead, Result } from '../parts/layout.tsx';
import { GroupChip, PodLink } from '../parts/names.tsx';
import { Queue } from '../parts/queue.tsx';
import { simulatedQueue } from '../parts/queue-layout.ts';
import { bytesColumn, type Column, Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { UsageSlider } from '../parts/usage-slider.tsx';
import { ProblemError, useResource } from '../service.tsx';
import { requestBody, ScenarioForm } from './scenario.tsx';

/** What the kubelet would evict with other memory usage or settings. The address has the options of `evictrank simulate`. */
export function SimulatePage({ address }: { readonly address: Address }) {
  const { path, parameters, scope } = address;
  const [, node = ''] = path;
  const detail = useResource<NodeDetail>(apiPath(['nodes', node], scope)).data;
  const { data, error } = useResource<Simulation>(
    apiPath(['simulations'], { at: scope.at }),
    requestBody(node, parameters),
  );
  const scene = `${node} ${scope.cluster} ${scope.at}`;
  const last = useRef<{ readonly scene: string; readonly data: Simulation }>(undefined);
  if (data !== undefined) last.current = { scene, data };
  // The result stays while the next one loads, and after a typing error.
  const isTypingError = error instanceof ProblemError && error.problem.status === 400;
  const shown =
    data ??
    ((error === undefined || isTypingError) && last.current?.scene === scene ? last.current.data : undefined);
  const queue = detail && shown && simulatedQueue(detail, shown);
  return (
    <>
      <PageHead
        title={`Simulate ${node}`}
        trail={[
          ['Nodes', viewAddress('nodes', scope)],
          [node, formatAddress(['nodes', node], scope)],
        ]}
      >
        <TimePicker address={address} />
      </PageHead>
      {parameters.get('basis') === 'peak' && (
        <Notice tone="warning">
          This simulation starts from current usage, not from peaks. To simulate a peak, set the usage of the
          pod below.
        </Notice>
      )}
      {(shown === undefined || isTypingError) && <Absent error={error} what="simulation" />}
      {shown !== undefined && (
        <>
          {isTypingError && <p>The last result, without the new values:</p>}
          <Result lead={resultOf(shown)} notes={shown.notes}>
            <div class="simulated">
              {queue && <Queue queue={queue} scope={scope} />}
              {detail?.capacityBytes && (
                <UsageSlider
                  value={parameters.get('extra-pod-usage')}
                  mostBytes={Math.max(0, detail.headroomBytes ?? 0) + detail.capacityBytes / 3}
                  isBusy={data === undefined && error === undefined}
                  onChange={(value) => replaceParameters(address, { 'extra-pod-usage': value })}
                />
              )}
            </div>
          </Result>
        </>
      )}
      <ScenarioForm
        key={parameters.toString()}
        address={address}
        podNames={detail?.pods.map(({ namespace, pod }) => `${namespace}/${pod}`) ?? []}
      />
      {shown !== undefined && (
        <Card title="Eviction order">
          <Table
            label="Eviction order"
            columns={columns}
            rows={[...shown.evictions, ...shown.survivors].map((pod) => ({ ...pod, cluster: scope.cluster }))}
          />
        </Card>
      )}
    </>
  );
}

function resultOf({ evictions, headroomBytes, thresholdBytes }: Simulation): string {
  if (thresholdBytes === 0 && headroomBytes < 0)
    return 'The kubelet evicts nothing. The node runs out of memory.';
  const evicted = evictions.length === 0 ? 'nothing' : count(evictions.length, 'pod');
  const end =
    headroomBytes < 0 ? 'still under pressure' : `left with ${bytesText(headroomBytes)} of headroom`;
  return `The kubelet evicts ${evicted}. The node is ${end}.`;
}

type SimulatedPod = Simulation['survivors'][number] &
  Partial<Simulation['evictions'][number]> & { readonly cluster: string | null };

const columns: readonly Column<SimulatedPod>[] = [
  {
    label: 'Pod',
    kind: 'name',
    cell: (pod) =>
      pod.isCertain === undefined ? (
        <PodLink {...pod} />
      ) : (
        <del>
          <PodLink {...pod} />
        </del>
      ),
  },
  {
    label: 'Outcome',
    value: ({ isCertain }) =>
      isCertain === undefined ? 'stays' : isCertain ? 'evicted' : 'evicted if still needed',
  },
  { label: 'Group', cell: ({ group }) => <GroupChip group={group} /> },
  bytesColumn('Headroom before', ({ headroomBeforeBytes }) => headroomBeforeBytes),
  bytesColumn('Headroom after', ({ headroomAfterBytes }) => headroomAfterBytes),
];
