import { nodeKey } from '../../src/alerts/promql.ts';
import { maxBy, minBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { yesIsBad } from './look.ts';
import { timeSeries } from './panels.ts';
import { inClusters, nodeValue, onNode, podValue } from './queries.ts';
import { table } from './table.ts';

const noHeadroom = 'Disk headroom is unknown: scrape node-exporter, and check --kubelet.nodefs-path';
const noOrder = 'Unknown without ephemeral_storage_pod_usage. Run kubectl evictrank node NODE';
const assumed = "Unless thresholds and paths are set, the kubelet's defaults are assumed.";

const share = minBy(nodeKey, select(metrics.nodeDiskHeadroomRatio.name, inClusters));
const reported = (condition: string): string =>
  nodeValue(metrics.nodePressure, `condition="${condition}"`, inClusters);

export const clusterDiskPanels = [
  table({
    title: 'Nodes by disk headroom',
    description: `Space left until the nearest eviction threshold. The percentage is of the capacity, and also covers inodes. ${assumed}`,
    noValue: noHeadroom,
    width: 11,
    height: 9,
    sortBy: 'Headroom %',
    columns: {
      Node: { label: 'node', links: links.node },
      DiskPressure: { expr: reported('DiskPressure'), shown: yesIsBad },
      PIDPressure: { expr: reported('PIDPressure'), shown: yesIsBad },
      Headroom: {
        expr: minBy(nodeKey, select(metrics.nodeDiskHeadroom.name, inClusters)),
        unit: 'bytes',
        level: 'headroom',
      },
      'Headroom %': { expr: share, unit: 'percentunit', level: 'headroomShare' },
    },
  }),
  timeSeries({
    title: 'Disk headroom over time',
    isHeadroom: true,
    description:
      'The five nodes with the least headroom of space or inodes at each moment, as a share of the capacity.',
    noValue: noHeadroom,
    width: 13,
    height: 9,
    unit: 'percentunit',
    lines: { '{{cluster}} {{node}}': `bottomk(5, ${share})` },
  }),
];

export const nodeDiskPanels = [
  timeSeries({
    title: 'Disk headroom by signal',
    isHeadroom: true,
    description: `Space and inodes left until each threshold, as a share of the capacity. Below 0 the kubelet deletes unused images, then evicts pods. ${assumed}`,
    noValue: noHeadroom,
    width: 7,
    height: 12,
    unit: 'percentunit',
    lines: {
      '{{cluster}} {{signal}}': maxBy(
        `${nodeKey}, signal`,
        select(metrics.nodeDiskHeadroomRatio.name, onNode),
      ),
    },
  }),
  timeSeries({
    title: 'Disk by pod',
    description:
      'Ephemeral storage of the three largest pods at each moment. The largest is often not evicted first.',
    noValue: noOrder,
    width: 7,
    height: 12,
    unit: 'bytes',
    lines: { '{{cluster}} {{namespace}}/{{pod}}': podValue(metrics.nodeDiskPodUsage, onNode) },
  }),
  table({
    title: 'Next disk evictions',
    description:
      'Pods over their ephemeral-storage request come first, then the lowest priority, then the highest usage minus request.',
    noValue: noOrder,
    width: 10,
    height: 12,
    sortBy: 'Rank',
    columns: {
      Rank: { expr: podValue(metrics.nodeDiskEvictionRank, onNode) },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod', links: links.pod },
    },
  }),
];
