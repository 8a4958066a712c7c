import { effectiveRequest, type InitRequest } from '../../../base/kubelet/request.ts';

export interface NamedInitRequest extends InitRequest {
  readonly name?: string | undefined;
}

/** A pod's requests of one resource, as kube-state-metrics shows them. */
export interface RequestSeries {
  /** The sum of the containers. */
  readonly containers: number | undefined;
  /** The init containers in arbitrary order, because no metric shows their real order. */
  readonly inits: readonly NamedInitRequest[];
  readonly overhead?: number | undefined;
}

type SidecarPlace = 'first' | 'last';

/** The injector of a mesh puts its containers before those of the template: first its setup, then its proxy. */
const ofMesh = /^(istio|linkerd|kuma|consul)-/;

/**
 * The order in which init containers start. Outside a mesh it is unknown, and sidecars are assumed to start first, which
 * gives the highest possible request. `alerts/standalone.rules.yaml` assumes that for all of them, in PromQL.
 */
export function inStartOrder<Init extends Pick<NamedInitRequest, 'name' | 'isSidecar'>>(
  inits: readonly Init[],
  sidecars: SidecarPlace = 'first',
): readonly Init[] {
  function placeOf({ name = '', isSidecar }: Init): number {
    if (ofMesh.test(name)) return isSidecar ? 1 : 0;
    return isSidecar === (sidecars === 'first') ? 2 : 3;
  }
  return inits.length < 2 ? inits : inits.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/** The request that the kubelet ranks by. */
export function requestFromSeries(series: RequestSeries): number {
  return requestInOrder(series, 'first');
}

/** True if the request is lower when the sidecars start last. */
export function dependsOnInitOrder(series: RequestSeries): boolean {
  return series.inits.length > 1 && requestInOrder(series, 'first') !== requestInOrder(series, 'last');
}

function requestInOrder({ containers, inits, overhead }: RequestSeries, sidecars: SidecarPlace): number {
  return effectiveRequest({
    containers: [containers],
    initContainers: inStartOrder(inits, sidecars),
    overhead,
  });
}
