import { nodeKey } from '../../src/alerts/promql.ts';
import { maxBy, minBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { timeSeries } from './panels.ts';
import { onNode, podValue } from './queries.ts';
import { table } from './table.ts';

const noHeadroom = 'Unknown: scrape node-exporter, and check --kubelet.nodefs-path';
const noOrder =
  'Needs ephemeral_storage_pod_usage from the exporter k8s-ephemeral-storage-metrics, and a node with one filesystem. Or run kubectl evictrank node NODE';
const assumed = "Unless thresholds and paths are set, the kubelet's defaults are assumed.";

/** Of the nearest threshold for space or inodes, as a share of the capacity. */
export const diskShareOf = (matchers: string): string =>
  minBy(nodeKey, select(metrics.nodeDiskHeadroomRatio.name, matchers));

export const diskHeadroomOfNode = timeSeries({
  title: 'Disk headroom over time',
  isHeadroom: true,
  description: `Space or inodes left until the nearest threshold, as a share of the capacity. Below 0 the kubelet deletes unused images, then evicts pods. ${assumed}`,
  noValue: noHeadroom,
  width: 6,
  height: 8,
  unit: 'percentunit',
  lines: { '{{cluster}} Disk': diskShareOf(onNode) },
});

export const diskByPod = timeSeries({
  title: 'Disk by pod',
  description: 'Ephemeral storage of the largest pods. The largest is often not evicted first.',
  noValue: noOrder,
  width: 12,
  height: 8,
  unit: 'bytes',
  leading: { legend: '{{cluster}} {{namespace}}/{{pod}}', expr: podValue(metrics.nodeDiskPodUsage, onNode) },
});

const bySignal = ({ name }: { readonly name: string }): string =>
  maxBy(`${nodeKey}, signal`, select(name, onNode));

export const nodeDiskTables = [
  table({
    title: 'Disk signals',
    description: `Space and inodes left until each threshold. ${assumed}`,
    noValue: noHeadroom,
    width: 12,
    height: 6,
    sortBy: 'Of capacity',
    columns: {
      Signal: { label: 'signal' },
      'Of capacity': {
        expr: bySignal(metrics.nodeDiskHeadroomRatio),
        unit: 'percentunit',
        level: 'headroomShare',
      },
      Headroom: { expr: bySignal(metrics.nodeDiskHeadroom), unit: 'bytes', level: 'headroom', pixels: 120 },
    },
  }),
  table({
    title: 'Next disk evictions',
    description:
      'Pods over their ephemeral-storage request come first, then the lowest priority, then the highest usage minus request. With --metrics.compact, this lists the first pod and those at risk.',
    noValue: noOrder,
    width: 12,
    height: 6,
    sortBy: 'Rank',
    columns: {
      Rank: { expr: podValue(metrics.nodeDiskEvictionRank, onNode) },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod', links: links.pod },
    },
  }),
];
