import { readableBytes } from '../../base/foundation/byte-text.ts';
import type { ContainerSpec, PodSpec } from '../../base/kubelet/pod-spec.ts';
import { computeQosClass } from '../../base/kubelet/qos.ts';
import { injectorOf } from '../../explain/sizing/injected-containers.ts';
import { memoryOf } from '../../explain/sizing/memory-amount.ts';
import type { FindingRule } from './findings.ts';

export interface ClassSubject {
  readonly spec: PodSpec | undefined;
  /** Memory requests that the LimitRanges of the namespace give to containers without one. */
  readonly defaultRequestsBytes: readonly number[];
}

/** Findings about a QoS class that the workload's own manifest may not show. */
export const classFindings = {
  injected_class: {
    title: 'class decided by an injected sidecar',
    find: ({ spec }) => {
      if (spec === undefined) return undefined;
      const containers = spec.containers.filter(isOwn);
      const injected = [...spec.containers, ...spec.initContainers].filter((one) => !isOwn(one));
      if (containers.length === 0 || injected.length === 0) return undefined;
      const declaredClass = computeQosClass({
        ...spec,
        containers,
        initContainers: spec.initContainers.filter(isOwn),
      });
      const actual = computeQosClass(spec);
      const names = injected.map(({ name }) => name);
      return (
        declaredClass !== actual && {
          numbers: `${declaredClass} by its own containers, ${actual} with ${names.join(', ')}`,
          remedy:
            declaredClass === 'Guaranteed'
              ? `for Guaranteed, set requests equal to limits in ${[...new Set(names.map(injectorOf))].join(', ')}; their CPU limits can then throttle them`
              : 'set requests for its own containers, which have none',
        }
      );
    },
  },
  limit_range_class: {
    title: 'request matches a LimitRange default',
    find: ({ spec, defaultRequestsBytes }) => {
      for (const { name, requests, limits } of spec?.containers ?? []) {
        const requestBytes = memoryOf(requests);
        const limitBytes = memoryOf(limits) ?? 0;
        if (requestBytes === undefined || requestBytes >= limitBytes) continue;
        if (!defaultRequestsBytes.includes(requestBytes)) continue;
        return {
          numbers: `Burstable: container ${name} requests ${readableBytes(requestBytes)}, the default of a LimitRange, below its limit of ${readableBytes(limitBytes)}`,
          remedy: 'if its manifest has no request, set one that covers its peak',
        };
      }
      return undefined;
    },
  },
} as const satisfies Record<string, FindingRule<ClassSubject>>;

function isOwn({ name }: ContainerSpec): boolean {
  return injectorOf(name) === undefined;
}
