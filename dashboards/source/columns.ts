/** The columns that several tables have. Each has one name, unit and width, and the name is that of the web UI. */

import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { links } from './links.ts';
import { colors, evictedNow, groups, noRequest, ratioNames, statuses, workloadGroups } from './look.ts';
import { rankNames } from './ranks.ts';
import type { Columns, ValueColumn } from './table.ts';

const namespace = { label: 'namespace', isFiltered: false } as const;
/** The names of pods are longer, and need the room. */
const podNamespace: Columns = { Namespace: { ...namespace, pixels: 120 } };

/** The amount is exact, so that it can be compared with a manifest. */
export function inMebibytes(vector: string): ValueColumn {
  return { expr: `(${vector}) / ${mebibyte}`, unit: 'suffix:Mi', decimals: 0 };
}

/** The argument is the query for the value or label. */
export const column = {
  workload: {
    Workload: { label: 'workload', links: links.workload, isFiltered: false },
    Namespace: namespace,
  },
  pod: { Pod: { label: 'pod', links: links.pod }, ...podNamespace },
  evictedPod: { Pod: { label: 'pod', links: links.eviction }, ...podNamespace },
  killedPod: { Pod: { label: 'pod', links: links.kill }, ...podNamespace },
  node: { Node: { label: 'node', links: links.node } },
  ratio: (expr) => ({
    'Peak / request': {
      expr,
      unit: 'percentunit',
      decimals: 0,
      level: 'ofRequest',
      shown: ratioNames,
      pixels: 100,
    },
  }),
  qosClass: (from) => ({ 'QoS class': { label: 'qos_class', from, pixels: 98, isFiltered: false } }),
  group: (from) => ({ Group: { label: 'group', from, shown: groups, pixels: 118, isFiltered: false } }),
  groupNow: (from) => ({
    'Group now': { label: 'group', from, shown: workloadGroups, pixels: 118, isFiltered: false },
  }),
  memoryRank: (expr) => ({ 'Memory rank': { expr, shown: rankNames, pixels: 96 } }),
  earliestRank: (expr) => ({ 'Earliest rank': { expr, shown: rankNames, pixels: 88 } }),
  peak: (bytes) => ({ Peak: { ...inMebibytes(bytes), pixels: 78 } }),
  request: (bytes) => ({ Request: { ...inMebibytes(bytes), shown: noRequest, pixels: 78 } }),
  newRequest: (bytes) => ({ 'New request': inMebibytes(bytes) }),
  status: (from) => ({
    Status: {
      label: 'status',
      from,
      shown: { ...statuses, running_pods: { text: 'Running pods only', color: colors.neutral } },
      pixels: 136,
    },
  }),
  evictedAfter: (expr) => ({
    'Evicted after': { expr, unit: 'bytes', level: 'headroom', shown: evictedNow, pixels: 125 },
  }),
} as const satisfies Record<string, Columns | ((query: string) => Columns)>;
