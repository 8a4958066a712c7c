import { useRef } from 'preact/hooks';
import { count } from '../../advice/wording.ts';
import type { NodeDetail } from '../../answers/nodes.ts';
import type { Simulation, SimulationRequest } from '../../answers/simulation.ts';
import { type Address, apiPath, formatAddress, replaceParameters, viewAddress } from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { CopyButton } from '../parts/fields.tsx';
import { Absent, Card, Notice, PageHead, Result } from '../parts/layout.tsx';
import { GroupChip, PodLink } from '../parts/names.tsx';
import { bytesColumn, type Column, Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { ProblemError, useResource } from '../service.tsx';
import { aheadBy } from './pod-columns.tsx';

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
  // A typing error does not remove the result before it.
  const isTypingError = error instanceof ProblemError && error.problem.status === 400;
  const shown = data ?? (isTypingError && last.current?.scene === scene ? last.current.data : undefined);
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
      {data === undefined && <Absent error={error} what="simulation" />}
      {shown !== undefined && (
        <>
          {data === undefined && <p>The last result, without the new values:</p>}
          <Result lead={resultOf(shown)} notes={shown.notes} />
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

const amounts = [
  ['extra-pod-usage', 'More memory used by pods', '888Mi'],
  ['extra-node-usage', 'More memory used outside pods', '2Gi'],
  ['threshold', 'Eviction threshold', '100Mi, 5% or off'],
  ['minimum-reclaim', 'Minimum reclaim', '500Mi'],
] as const;

const podFields = [
  ['priority', 'Priority'],
  ['request', 'Request'],
  ['usage', 'Usage'],
] as const;

type PodChange = { readonly name: string } & {
  readonly [Field in (typeof podFields)[number][0]]?: string | undefined;
};

function ScenarioForm({
  address,
  podNames,
}: {
  readonly address: Address;
  readonly podNames: readonly string[];
}) {
  const { path, parameters, scope } = address;
  const simulate = (form: HTMLFormElement) => {
    const given = new FormData(form);
    const texts = (name: string) => given.getAll(name).map((value) => String(value).trim());
    const [priorities, requests, usages] = podFields.map(([name]) => texts(name));
    replaceParameters(address, {
      ...Object.fromEntries(amounts.map(([name]) => [name, texts(name)])),
      pod: texts('pod').map((name, i) =>
        name === ''
          ? ''
          : podParameter({ name, priority: priorities?.[i], request: requests?.[i], usage: usages?.[i] }),
      ),
    });
  };
  const changes: readonly PodChange[] = [...parameters.getAll('pod').map(readPodParameter), { name: '' }];
  return (
    <form
      class="card"
      onSubmit={(event) => {
        event.preventDefault();
        simulate(event.currentTarget);
      }}
    >
      <div class="scenario__fields">
        {amounts.map(([name, label, example]) => (
          <TextField key={name} name={name} label={label} value={parameters.get(name)} example={example} />
        ))}
      </div>
      {changes.map((change) => (
        <fieldset key={change.name} class="scenario__fields">
          <legend class="only-read">Changed pod {change.name}</legend>
          <label class="field">
            Pod with other values
            <select name="pod">
              <option value="">none</option>
              {[...new Set([change.name, ...podNames])].filter(Boolean).map((name) => (
                <option key={name} selected={name === change.name}>
                  {name}
                </option>
              ))}
            </select>
          </label>
          {podFields.map(([name, label]) => (
            <TextField key={name} name={name} label={label} value={change[name]} example="as it is" />
          ))}
        </fieldset>
      ))}
      <div class="toolbar">
        <button type="submit" class="button button--main">
          Simulate
        </button>
        <a class="button" href={formatAddress(path, scope)}>
          Reset
        </a>
        <CopyButton
          label="Copy command"
          text={commandLine('simulate', [['node', path[1] ?? ''], ...parameters])}
        />
      </div>
    </form>
  );
}

function TextField({
  name,
  label,
  value,
  example,
}: Readonly<Record<'name' | 'label' | 'example', string>> & { readonly value: string | null | undefined }) {
  const whole = { type: 'number', min: -2_147_483_648, max: 2_147_483_647 } as const;
  const isPlainBytes = name !== 'priority' && /^-?\d+$/.test(value ?? '');
  return (
    <label class="field">
      <span>
        {label}
        {isPlainBytes && <strong> = {bytesText(Number(value))}</strong>}
      </span>
      <input
        name={name}
        {...(name === 'priority' ? whole : {})}
        defaultValue={value ?? ''}
        placeholder={example}
        autocomplete="off"
        maxLength={64}
      />
    </label>
  );
}

/** `prod/api-7d9f,priority=-1000`, as in the option `--pod`. */
export function podParameter({ name, ...fields }: PodChange): string {
  const set = Object.entries(fields).filter(([, value]) => value !== undefined && value !== '');
  return [name, ...set.map(([field, value]) => `${field}=${value}`)].join(',');
}

function readPodParameter(text: string): PodChange {
  const [name = '', ...fields] = text.split(',');
  return { ...Object.fromEntries(fields.map((field) => field.split('='))), name };
}

/** Sends quantities as typed: the API parses them and reports errors. */
function requestBody(node: string, parameters: URLSearchParams): string {
  const given = (name: string) => parameters.get(name) ?? undefined;
  const body: SimulationRequest = {
    node,
    cluster: given('cluster'),
    extraPodUsageBytes: given('extra-pod-usage'),
    extraNodeUsageBytes: given('extra-node-usage'),
    threshold: given('threshold'),
    minimumReclaim: given('minimum-reclaim'),
    pods: parameters.getAll('pod').map((text) => {
      const { name, priority, request: requestBytes, usage: usageBytes } = readPodParameter(text);
      const [namespace = '', pod = ''] = name.split('/');
      return {
        namespace,
        pod,
        priority: priority === undefined ? undefined : Number(priority),
        requestBytes,
        usageBytes,
      };
    }),
  };
  return JSON.stringify(body);
}

/** To be run by a shell. Empty options are omitted, and `cluster`, which the command line doesn't have. */
export function commandLine(command: string, options: readonly (readonly [string, string])[]): string {
  const given = options.filter(([name, value]) => name !== 'cluster' && value !== '');
  return [`evictrank ${command}`, ...given.map(([name, value]) => `--${name} ${shellWord(value)}`)].join(' ');
}

function shellWord(text: string): string {
  return /^[\w./,=:%-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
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
  { label: 'Ahead by', cell: aheadBy },
  bytesColumn('Headroom before', ({ headroomBeforeBytes }) => headroomBeforeBytes),
  bytesColumn('Headroom after', ({ headroomAfterBytes }) => headroomAfterBytes),
];
