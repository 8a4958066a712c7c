import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { splitPodChange } from '../../../explain/advice/simulation/scenario.ts';
import { shellWord } from '../../../explain/commands/spelling.ts';
import type { ProblemDetails } from '../../answers/schema.ts';
import type { SimulationRequest } from '../../answers/simulation.ts';
import {
  type Address,
  formatAddress,
  parseAddress,
  replaceParameters,
  type Scope,
  withParameters,
} from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { CopyButton } from '../parts/fields.tsx';
import { fieldErrorText } from '../parts/layout.tsx';

/** A field is named by its path in the API's request, because the API's errors name that path. */
const amounts = [
  {
    field: 'extraPodUsageBytes',
    parameter: 'extra-pod-usage',
    label: 'More memory used by pods',
    example: 'e.g. 888Mi',
  },
  {
    field: 'extraNodeUsageBytes',
    parameter: 'extra-node-usage',
    label: 'More used by system services',
    example: 'e.g. 2Gi',
  },
  { field: 'threshold', parameter: 'threshold', label: 'Eviction threshold', example: 'e.g. 5% or off' },
  { field: 'minimumReclaim', parameter: 'minimum-reclaim', label: 'Minimum reclaim', example: 'e.g. 500Mi' },
] as const;

const podFields = [
  { field: 'priority', key: 'priority', label: 'Priority' },
  { field: 'requestBytes', key: 'request', label: 'Request' },
  { field: 'usageBytes', key: 'usage', label: 'Usage' },
] as const;

export type PodChange = { readonly name: string } & {
  readonly [Key in (typeof podFields)[number]['key']]?: string | undefined;
};

type TextsByField = Readonly<Record<string, string>>;

interface FormProps {
  readonly address: Address;
  readonly podNames: readonly string[];
  /** Why the API refused the values in the address. */
  readonly refusal: ProblemDetails | undefined;
  /** The time of the data that is simulated. */
  readonly at: string | undefined;
}

/** The address has the values that were sent. What was typed since then stays until it is sent, or the form is reset. */
export function ScenarioForm({ address, podNames, refusal, at }: FormProps): JSX.Element {
  const { path, parameters, scope } = address;
  const changes = parameters.getAll('pod').map(readPodParameter);
  const rows = [...changes, undefined].map((_, i) => `pods.${i}`);
  const sent = sentTexts(parameters, changes);
  const [typed, setTyped] = useState<TextsByField>({});
  // biome-ignore lint/correctness/useExhaustiveDependencies: the slider replaces the text of its own field
  useEffect(() => setTyped(({ extraPodUsageBytes: _, ...others }) => others), [sent.extraPodUsageBytes]);
  const texts = { ...sent, ...typed };
  const errors = errorsIn(refusal, sent);
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => {
    if (refusal !== undefined) form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
  }, [refusal]);
  const typedAddress = (more: Scope): string =>
    withParameters(address, { ...parametersOf(texts, rows), ...more });
  const control = (name: string): Control => ({
    name,
    value: texts[name] ?? '',
    onInput: ({ currentTarget: { value } }) => setTyped((before) => ({ ...before, [name]: value })),
  });
  return (
    <form
      ref={form}
      class="card"
      onSubmit={(event) => {
        event.preventDefault();
        replaceParameters(address, parametersOf(texts, rows));
        setTyped({});
      }}
    >
      <div class="scenario__fields">
        {amounts.map(({ field, label, example }) => (
          <TextField
            key={field}
            label={label}
            example={example}
            control={control(field)}
            error={errors[field]}
          />
        ))}
      </div>
      {rows.map((row) => (
        <fieldset key={row} class="scenario__fields">
          <legend class="only-read">Changed pod {texts[`${row}.pod`]}</legend>
          <PodField
            control={control(`${row}.pod`)}
            podNames={podNames}
            isNeeded={podFields.some(({ field }) => texts[`${row}.${field}`]?.trim())}
          />
          {podFields.map(({ field, label }) => (
            <TextField
              key={field}
              label={label}
              example="as it is"
              control={control(`${row}.${field}`)}
              error={errors[`${row}.${field}`]}
            />
          ))}
        </fieldset>
      ))}
      <FieldError id="scenario-error">{errors['']}</FieldError>
      <div class="toolbar">
        <button type="submit" class="button button--main">
          Simulate
        </button>
        <a class="button" href={formatAddress(path, scope)} onClick={() => setTyped({})}>
          Reset
        </a>
        <CopyButton
          label="Copy command"
          text={commandLine(path[1] ?? '', parseAddress(typedAddress({})).parameters)}
        />
        <CopyButton
          label="Copy link to this moment"
          text={new URL(typedAddress({ at }), location.href).href}
        />
      </div>
    </form>
  );
}

function sentTexts(parameters: URLSearchParams, changes: readonly PodChange[]): TextsByField {
  return Object.fromEntries([
    ...amounts.map(({ field, parameter }) => [field, parameters.get(parameter) ?? '']),
    ...changes.flatMap((change, i) => [
      [`pods.${i}.pod`, change.name],
      ...podFields.map(({ field, key }) => [`pods.${i}.${field}`, change[key] ?? '']),
    ]),
  ]);
}

function parametersOf(texts: TextsByField, rows: readonly string[]): Record<string, string | string[]> {
  const text = (field: string): string => texts[field]?.trim() ?? '';
  const valuesOf = (row: string) => podFields.map(({ field, key }) => [key, text(`${row}.${field}`)]);
  return {
    ...Object.fromEntries(amounts.map(({ field, parameter }) => [parameter, text(field)])),
    pod: rows.map((row) => podParameter({ name: text(`${row}.pod`), ...Object.fromEntries(valuesOf(row)) })),
  };
}

/** Assigns each of the API's errors to its text field. Any other error has the empty name. */
function errorsIn(refusal: ProblemDetails | undefined, sent: TextsByField): TextsByField {
  if (refusal === undefined) return {};
  const { errors = [{ field: '', message: refusal.detail }] } = refusal;
  return Object.fromEntries(
    errors.map((error) =>
      Object.hasOwn(sent, error.field) && !error.field.endsWith('.pod')
        ? [error.field, error.message]
        : ['', fieldErrorText(error)],
    ),
  );
}

interface Control {
  readonly name: string;
  readonly value: string;
  readonly onInput: (event: { readonly currentTarget: { readonly value: string } }) => void;
}

interface PodFieldProps {
  readonly control: Control;
  readonly podNames: readonly string[];
  /** The browser then refuses to send the form without a pod. */
  readonly isNeeded: boolean;
}

function PodField({ control, podNames, isNeeded }: PodFieldProps): JSX.Element {
  return (
    <label class="field scenario__pod">
      Pod with other values
      <select {...control} required={isNeeded}>
        <option value="">none</option>
        {[...new Set([...podNames, control.value])].filter(Boolean).map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}

interface TextFieldProps {
  readonly label: string;
  readonly example: string;
  readonly control: Control;
  readonly error: string | undefined;
}

function TextField({ label, example, control, error }: TextFieldProps): JSX.Element {
  const isPriority = control.name.endsWith('priority');
  const isPlainBytes = !isPriority && /^-?\d+(\.\d+)?$/.test(control.value);
  const errorId = `${control.name}-error`;
  return (
    <div class="field tone-failed">
      <label for={control.name}>
        {label}
        {isPlainBytes && <strong> = {bytesText(Number(control.value))}</strong>}
      </label>
      <input
        {...control}
        id={control.name}
        placeholder={example}
        autocomplete="off"
        maxLength={64}
        {...(error !== undefined && { 'aria-invalid': true, 'aria-describedby': errorId })}
      />
      <FieldError id={errorId}>{error}</FieldError>
    </div>
  );
}

function FieldError({
  id,
  children,
}: {
  readonly id: string;
  readonly children: string | undefined;
}): ComponentChildren {
  return (
    children && (
      <p id={id} class="alarming tone-failed" role="alert">
        {children}
      </p>
    )
  );
}

/** `prod/api-7d9f,priority=-1000`, as in the option `--pod`. */
export function podParameter({ name, ...fields }: PodChange): string {
  const set = Object.entries(fields).filter(([, value]) => value !== undefined && value !== '');
  return [name, ...set.map(([field, value]) => `${field}=${value}`)].join(',');
}

export function readPodParameter(text: string): PodChange {
  const [name = '', ...fields] = splitPodChange(text);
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
        priority: priority === undefined ? undefined : wholeNumberOf(priority),
        requestBytes,
        usageBytes,
      };
    }),
  };
  return JSON.stringify(body);
}

/** The API refuses NaN. `Number` alone would read `1.000` as 1. */
function wholeNumberOf(text: string): number {
  return /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
}

/** Omits `cluster`, which the command line doesn't have, and pods without a change, which it refuses. */
function commandLine(node: string, parameters: URLSearchParams): string {
  const options = [['node', node] as const, ...parameters].filter(
    ([name, value]) => name !== 'cluster' && (name !== 'pod' || value.includes('=')),
  );
  return ['evictrank simulate', ...options.map(([name, value]) => `--${name} ${shellWord(value)}`)].join(' ');
}
