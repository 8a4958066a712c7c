import { aboutPods, inputTable, ksm } from '../queries/source.ts';

/** The ResourceQuotas and LimitRanges of namespaces. Queried only when a new request may be advised, not at every refresh. */
export const boundInputs = inputTable(
  { ...aboutPods, identity: ['namespace'] },
  {
    quotas: {
      fact: 'quotas',
      sources: [
        ksm(
          'kube_resourcequota',
          ['cluster', 'namespace', 'resourcequota', 'resource', 'type'],
          'resource=~"memory|requests.memory|limits.memory"',
        ),
      ],
    },
    limit_maxima: {
      fact: 'limit_ranges',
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
