import { aboutPods, inputTable, ksm } from '../queries/source.ts';

/** The ResourceQuotas and LimitRanges of namespaces. Queried only when a new request may be advised, not at every refresh. */
export const boundInputs = inputTable(
  { ...aboutPods, identity: ['namespace'] },
  {
    quotas: {
      cost: 'A raise that exceeds a ResourceQuota is not reported.',
      sources: [
        ksm(
          'kube_resourcequota',
          ['cluster', 'namespace', 'resourcequota', 'resource', 'type'],
          'resource=~"memory|requests.memory|limits.memory"',
        ),
      ],
    },
    limit_maxima: {
      cost: 'A request that a LimitRange refuses is not reported.',
      sources: [
        ksm(
          'kube_limitrange',
          ['cluster', 'namespace', 'limitrange', 'type', 'constraint'],
          'resource="memory"',
        ),
      ],
    },
  },
);
