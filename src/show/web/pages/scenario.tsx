import type { SimulationRequest } from '../../answers/simulation.ts';
import { type Address, formatAddress, replaceParameters } from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { CopyButton } from '../parts/fields.tsx';

const amounts = [
  ['extra-pod-usage', 'More memory used by pods', '888Mi'],
  ['extra-node-usage', 'More used by system services', '2Gi'],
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

export function ScenarioForm({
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
export function requestBody(node: string, parameters: URLSearchParams): string {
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

/** Returns a command for a shell. It omits empty options, and `cluster`, which the command line doesn't have. */
function commandLine(command: string, options: readonly (readonly [string, string])[]): string {
  const given = options.filter(([name, value]) => name !== 'cluster' && value !== '');
  return [`evictrank ${command}`, ...given.map(([name, value]) => `--${name} ${shellWord(value)}`)].join(' ');
}

function shellWord(text: string): string {
  return /^[\w./,=:%-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
