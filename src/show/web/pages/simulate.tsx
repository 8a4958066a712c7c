import { useRef } from 'preact/hooks';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count } from '../../../base/foundation/words.ts';
import { isRankOpen } from '../../../base/kubelet/place.ts';
import { describeFirstKill } from '../../../explain/advice/simulation/kernel-outcome.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import type { ProblemDetails } from '../../answers/schema.ts';
import type { Simulation } from '../../answers/simulation.ts';
import {
  type Address,
  apiPath,
  formatAddress,
  replaceParameters,
  type Scope,
  viewAddress,
} from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { Card, Notice, PageHead, Result } from '../parts/layout.tsx';
import { GroupChip, PodLink } from '../parts/names.tsx';
import { Queue } from '../parts/queue.tsx';
import { simulatedQueue } from '../parts/queue-layout.ts';
import { bytesColumn, type Column, Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { UsageSlider } from '../parts/usage-slider.tsx';
import { ProblemError, useResource } from '../service.tsx';
import { readPodParameter, requestBody, ScenarioForm } from './scenario.tsx';

/** What the kubelet would evict with other memory usage or settings. The address has the options of `evictrank simulate`. */
export function SimulatePage({ address }: { readonly address: Address }) {
  const { path, parameters, scope } = address;
  const [, node = ''] = path;
  const detail = useResource<NodeDetail>('the node', apiPath(['nodes', node], scope)).data;
  const { data, error } = useResource<Simulation>(
    'the simulation',
    apiPath(['simulations'], { at: scope.at }),
    { body: requestBody(node, parameters), isExplained: (failure) => refusalIn(failure) !== undefined },
  );
  const scene = `${node} ${scope.cluster} ${scope.at}`;
  const last = useRef<{ readonly scene: string; readonly data: Simulation }>(undefined);
  if (data !== undefined) last.current = { scene, data };
  // The result stays while the next one loads, so that the slider can be dragged.
  if (error !== undefined) last.current = undefined;
  const shown = data ?? (last.current?.scene === scene ? last.current.data : undefined);
  const refusal = refusalIn(error);
  const changedPod = readPodParameter(parameters.get('pod') ?? '').name;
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
      {shown !== undefined && (
        <Result
          lead={[...shown.podOutcomes, resultOf(shown)].join(' ')}
          notes={shown.notes}
          isOutdated={data === undefined}
        >
          <div class="simulated">
            {queue && <Queue key={changedPod} queue={queue} scope={scope} subject={changedPod} />}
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
      )}
      <ScenarioForm
        refusal={refusal}
        address={address}
        at={scope.at ?? detail?.evaluatedAt}
        podNames={detail?.pods.map(({ namespace, pod }) => `${namespace}/${pod}`) ?? []}
      />
      {shown?.thresholdBytes === 0 && <KillOrder simulation={shown} scope={scope} />}
      {shown !== undefined && shown.thresholdBytes > 0 && (
        <Card title="Eviction order">
          <Table
            label="Eviction order"
            columns={columns}
            rows={[...shown.evictions, ...shown.survivors].map((pod) => ({
              ...pod,
              ...scope,
              isKilled: shown.oomKills.some((one) => one.namespace === pod.namespace && one.pod === pod.pod),
            }))}
          />
        </Card>
      )}
    </>
  );
}

function KillOrder({ simulation, scope }: { readonly simulation: Simulation; readonly scope: Scope }) {
  return (
    <Card title="Kill order">
      <Table
        label="Kill order"
        columns={killColumns}
        rows={sortBy(simulation.survivors, ({ kernelRank }) => kernelRank).map((pod) => ({
          ...pod,
          ...scope,
        }))}
      />
    </Card>
  );
}

const killColumns: readonly Column<Simulation['survivors'][number] & Scope>[] = [
  { label: '#', kind: 'number', value: ({ kernelRank }) => kernelRank },
  { label: 'Pod', kind: 'name', cell: (pod) => <PodLink {...pod} /> },
  bytesColumn('Used', ({ usageBytes }) => usageBytes),
  bytesColumn('Request', ({ requestBytes }) => requestBytes),
];

function refusalIn(error: Error | undefined): ProblemDetails | undefined {
  return error instanceof ProblemError && error.problem.title === 'Bad body' ? error.problem : undefined;
}

function resultOf({ evictions, headroomBytes, thresholdBytes, oomLikely, firstKilled }: Simulation): string {
  if (thresholdBytes === 0)
    return oomLikely
      ? `The node runs out of memory. ${describeFirstKill(firstKilled)}`
      : `The node is left with ${bytesText(headroomBytes)} until an OOM kill.`;
  const evicted = evictions.length === 0 ? 'nothing' : count(evictions.length, 'pod');
  const end =
    headroomBytes < 0 ? 'still under pressure' : `left with ${bytesText(headroomBytes)} of headroom`;
  return `The kubelet evicts ${evicted} for memory. The node is ${end}.`;
}

type SimulatedPod = Omit<Simulation['survivors'][number], 'kernelRank'> &
  Partial<Simulation['evictions'][number]> &
  Scope & { readonly isKilled: boolean };

function outcomeOf({ isCertain, isKilled, ...place }: SimulatedPod): string {
  if (isCertain !== undefined) return isCertain ? 'evicted' : 'evicted if still needed';
  if (isKilled) return 'OOM-killed at its limit';
  return isRankOpen(place) ? 'unknown' : 'stays';
}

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
  { label: 'Outcome', value: outcomeOf },
  { label: 'Group', cell: ({ group }) => <GroupChip group={group} /> },
  bytesColumn('Headroom before', ({ headroomBeforeBytes }) => headroomBeforeBytes),
  bytesColumn('Headroom after', ({ headroomAfterBytes }) => headroomAfterBytes),
];
