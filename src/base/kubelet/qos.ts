import { formatQuantity, type Quantity } from '../foundation/quantity.ts';
import { hasPodLevelResources, listContainers, type PodSpec, type Resources } from './pod-spec.ts';
import { withApiDefaults } from './request.ts';

/** `status.qosClass` of a pod (pkg/apis/core/types.go). */
export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/** Only these determine the class, not ephemeral storage or extended resources. */
const QOS_RESOURCES = ['cpu', 'memory'] as const;
type QosResource = (typeof QOS_RESOURCES)[number];

/** Resources that determine the class: the pod-level ones (without a container) if set, else those of every container. */
interface Decider {
  readonly container: string | undefined;
  readonly resources: Resources;
}

function decidersOf(spec: PodSpec): readonly Decider[] {
  if (hasPodLevelResources(spec)) return [{ container: undefined, resources: spec.resources }];
  return listContainers(spec).map(({ container }) => ({ container: container.name, resources: container }));
}

/** Zero counts as unset. */
function isSet(quantity: Quantity | undefined): quantity is Quantity {
  return quantity !== undefined && quantity.nanos > 0n;
}

/**
 * The QoS class of a spec (`ComputePodQOS` in pkg/apis/core/v1/helper/qos/qos.go). Ephemeral containers don't count. If
 * the spec doesn't come from the API server, call `withApiDefaults` first.
 *
 * This compares the sums over all containers. Newer versions compare each container, with the same result: no request
 * can exceed its limit, so the sums are equal only if all pairs are.
 */
export function computeQosClass(spec: PodSpec): QosClass {
  const deciders = decidersOf(spec).map(({ resources }) => resources);
  const sums = (side: keyof Resources) =>
    QOS_RESOURCES.map((resource) =>
      deciders
        .map((one) => one[side]?.[resource])
        .filter(isSet)
        .reduce((sum, { nanos }) => sum + nanos, 0n),
    );
  const [requests, limits] = [sums('requests'), sums('limits')];
  if ([...requests, ...limits].every((sum) => sum === 0n)) return 'BestEffort';
  const isLimited = deciders.every(({ limits: deciderLimits }) =>
    QOS_RESOURCES.every((name) => isSet(deciderLimits?.[name])),
  );
  return isLimited && requests.every((sum, index) => sum === limits[index]) ? 'Guaranteed' : 'Burstable';
}

const SUMMARIES: Readonly<Record<QosClass, string>> = {
  Guaranteed: 'Every cpu and memory limit is set, and every request equals its limit.',
  Burstable:
    'Some cpu or memory request or limit is set, but not every limit is set and equal to its request.',
  BestEffort: 'No cpu or memory request or limit is set.',
};

/**
 * Explains the QoS class that a spec gets in a cluster, after the API server's defaults. The pod becomes Guaranteed
 * once every finding is fixed.
 */
export function explainQosClass(spec: PodSpec) {
  const defaulted = withApiDefaults(spec);
  const qosClass = computeQosClass(defaulted);
  const findings = qosClass === 'Guaranteed' ? [] : decidersOf(defaulted).flatMap(findObstacles);
  return { qosClass, summary: SUMMARIES[qosClass], findings };
}

/** Explains why `status.qosClass` differs from the computed class; undefined if they are equal. */
export function explainReportedClass(computed: QosClass, reported: QosClass): string | undefined {
  if (computed === reported) return undefined;
  return (
    `Kubernetes reports ${reported}, but the spec gives ${computed}: the class is set at admission, ` +
    'and an in-place resize does not change it.'
  );
}

/** A reason why the pod is not Guaranteed. */
interface QosFinding {
  readonly container: string | undefined;
  /** undefined: both cpu and memory. */
  readonly resource: QosResource | undefined;
  readonly reason: string;
  readonly remedy: string;
}

function findObstacles({ container, resources: { requests, limits } }: Decider): readonly QosFinding[] {
  const name = container ?? 'the pod level';
  if (QOS_RESOURCES.every((resource) => !isSet(requests?.[resource]) && !isSet(limits?.[resource]))) {
    const reason = `${name} has no cpu or memory request or limit`;
    const remedy = `${name}: set cpu and memory limits, and each request equal to its limit`;
    return [{ container, resource: undefined, reason, remedy }];
  }
  return QOS_RESOURCES.flatMap((resource) => {
    const obstacle = findObstacle(resource, requests?.[resource], limits?.[resource]);
    if (obstacle === undefined) return [];
    const [reason, remedy] = obstacle.map((text) => `${name}: ${text}`) as [string, string];
    return [{ container, resource, reason, remedy }];
  });
}

function findObstacle(
  resource: QosResource,
  request: Quantity | undefined,
  limit: Quantity | undefined,
): readonly [reason: string, remedy: string] | undefined {
  const requestText = request === undefined ? '0' : formatQuantity(request);
  if (!isSet(limit)) {
    return isSet(request)
      ? [
          `${resource} request ${requestText}, but no limit`,
          `set the ${resource} limit to the request, ${requestText}`,
        ]
      : [`no ${resource} request or limit`, `set a ${resource} limit and an equal request`];
  }
  if (request?.nanos === limit.nanos) return undefined;
  const limitText = formatQuantity(limit);
  const orLimit = isSet(request) ? `, or the limit to the request, ${requestText}` : '';
  return [
    `${resource} limit ${limitText} ≠ request ${requestText}`,
    `set the ${resource} request to the limit, ${limitText}${orLimit}`,
  ];
}
