import { effectiveRequest, type InitRequest } from '../kubelet/request.ts';

/** A pod's requests of one resource, as kube-state-metrics shows them. */
export interface RequestSeries {
  /** The sum of the containers. */
  readonly containers: number | undefined;
  /** In any order, because no metric has it. */
  readonly inits: readonly InitRequest[];
  readonly overhead?: number | undefined;
}

/**
 * The request that the kubelet ranks by. Sidecars are assumed to start first, as in service meshes, which gives the highest
 * possible value. `alerts/classic/standalone-rules.ts` says the same in PromQL.
 */
export function requestFromSeries(series: RequestSeries): number {
  return requestInOrder(series, 'first');
}

/** True if the request is lower when the sidecars start last. */
export function dependsOnInitOrder(series: RequestSeries): boolean {
  return series.inits.length > 1 && requestInOrder(series, 'first') !== requestInOrder(series, 'last');
}

function requestInOrder({ containers, inits, overhead }: RequestSeries, sidecars: 'first' | 'last'): number {
  const sign = sidecars === 'first' ? -1 : 1;
  const initContainers =
    inits.length < 2 ? inits : inits.toSorted((a, b) => sign * (Number(a.isSidecar) - Number(b.isSidecar)));
  return effectiveRequest({ containers: [containers], initContainers, overhead });
}
