import { nearestName } from '../../../explain/advice/names/nearest-name.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';
import { type Address, replaceParameters } from '../address.ts';

/** Shown if the namespace in the address has no pods, so that an empty list is not mistaken for good news. */
export function UnknownNamespace({
  address,
  workloads,
}: {
  readonly address: Address;
  readonly workloads: readonly WorkloadRow[];
}) {
  const wanted = address.parameters.get('namespace');
  const names = new Set(workloads.map(({ namespace }) => namespace));
  if (!wanted || names.has(wanted)) return null;
  const nearest = nearestName(wanted, [...names]);
  return (
    <p class="notice tone-warning" role="alert">
      No pods found in namespace {wanted}.{' '}
      <button
        type="button"
        class="button"
        onClick={() => replaceParameters(address, { namespace: nearest ?? '' })}
      >
        Show {nearest ?? 'all namespaces'}
      </button>
    </p>
  );
}
