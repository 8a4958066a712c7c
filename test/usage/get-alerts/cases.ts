/** Series that make an alert fire, and the one change each that keeps it silent. */
export interface AlertCase {
  readonly alert: string;
  /** `metric{labels} value`, one a line. A single value lasts for two hours; others are promtool's notation, by the minute. */
  readonly series: string;
  /** Minute at which it fires; silent the minute before. */
  readonly firesAt: number;
  /** Labels of the alert, in addition to its severity. */
  readonly labels: Readonly<Record<string, string>>;
  /** Reason → text to replace in the series. */
  readonly silentIf: Readonly<Record<string, readonly [text: string, by: string]>>;
}

const MiB = 2 ** 20;
const pod = 'namespace="shop",pod="api-1",node="n1"';
const workload = { namespace: 'shop', workload_kind: 'Deployment', workload: 'api' };
const headroom = (signal: string, value: string | number): string =>
  `evictrank_node_eviction_headroom_bytes{node="n1",signal="${signal}"} ${value}`;
const owner = 'namespace="shop",workload_kind="Deployment",workload="api"';
const target = 'node="n1",instance="10.0.0.1:10250",job="kubelet"';

/** Replica a is out of memory. Its refreshes fail, and so do those of replica b, which has newer data. */
const replicas = `evictrank_node_eviction_headroom_bytes{node="n1",instance="a"} -100
evictrank_node_eviction_headroom_bytes{node="n1",instance="b"} 900
evictrank_node_complete{node="n1",instance="a"} 1
evictrank_cluster_up{instance="a"} 0
evictrank_cluster_up{instance="b"} 0`;

export const alertCases: readonly AlertCase[] = [
  {
    alert: 'EvictrankNodeUnderMemoryPressure',
    series: `${headroom('memory.available', 900 * MiB)}
${headroom('allocatableMemory.available', -100)}`,
    firesAt: 2,
    labels: { node: 'n1' },
    silentIf: { 'both signals are at their thresholds or above': ['-100', '0'] },
  },
  {
    alert: 'EvictrankNodeUnderMemoryPressure',
    series: replicas,
    firesAt: 2,
    labels: { node: 'n1' },
    silentIf: { 'the other replica has new data': ['"b"} 0', '"b"} 1'] },
  },
  {
    alert: 'EvictrankNodeUnderMemoryPressure',
    // The node fell silent while it was short of memory.
    series: 'evictrank_node_hung{node="n1"} 1',
    firesAt: 2,
    labels: { node: 'n1' },
    silentIf: {},
  },
  {
    alert: 'EvictrankNodeNearEviction',
    series: `${headroom('memory.available', 900 * MiB)}
${headroom('allocatableMemory.available', 300 * MiB)}
evictrank_node_near_eviction{node="n1"} 1
evictrank_node_warning_due{node="n1",signal="memory.available"} 0x14 1x105 stale`,
    firesAt: 15,
    labels: { node: 'n1' },
    silentIf: {
      'the node is not near an eviction': ['"n1"} 1', '"n1"} 0'],
      'it lasts only ten minutes, as after a single step': ['"n1"} 1', '"n1"} 1x10 0x110'],
      'the node evicts already': [`${300 * MiB}`, '-1'],
    },
  },
  {
    alert: 'EvictrankPodsEvicted',
    series:
      'evictrank_node_recent_evictions{node="n1",pods="shop/a"} 1x2 stale\nevictrank_node_recent_evictions{node="n1",pods="shop/b, shop/a"} _x3 2x12 stale',
    firesAt: 5,
    labels: { node: 'n1' },
    silentIf: {},
  },
  {
    alert: 'EvictrankPodsEvicted',
    // The series of a signal begins with its first eviction.
    series: `up{${target}} 1
kubelet_evictions{eviction_signal="memory.available",${target}} _x30 1x90 stale
evictrank_node_pressure_duration_seconds{node="n1"} _x30 0+60x2 stale`,
    firesAt: 35,
    labels: { node: 'n1' },
    silentIf: {
      'the kubelet was not scraped before, so the evictions may be old': [
        `${target}} 1`,
        `${target}} _x30 1x90`,
      ],
      'the counter did not change': ['_x30 1x90', '1x120'],
      'the node is still out of memory, which is an alert of its own': ['60x2', '60x9'],
    },
  },
  {
    alert: 'EvictrankPodsEvicted',
    // The node is only in `instance`.
    series: `up{instance="n1:10250",job="kubelet"} 1
kubelet_evictions{eviction_signal="allocatableMemory.available",instance="n1:10250",job="kubelet"} 9x29 10x90 stale`,
    firesAt: 35,
    labels: { node: 'n1' },
    silentIf: { 'the kubelet did not count': ['9x29 10x90', '9x120'] },
  },
  {
    alert: 'EvictrankPodsEvicted',
    // Google's collector subtracts the first sample of a counter.
    series: `up{${target}} 1
kubelet_evictions{eviction_signal="memory.available",${target}} _x30 0x90 stale`,
    firesAt: 35,
    labels: { node: 'n1' },
    silentIf: { 'the series is not new': ['_x30 0x90', '0x120'] },
  },
  ...['nodefs.available', 'emptydirfs.limit'].map((signal) => ({
    alert: 'EvictrankPodsEvicted',
    series: `up{${target}} 1
kubelet_evictions{eviction_signal="${signal}",${target}} _x30 1x90 stale`,
    firesAt: 35,
    labels: { node: 'n1' },
    silentIf: {},
  })),
  {
    alert: 'EvictrankContainerNearingLimit',
    series: `evictrank_container_limit_time_left_seconds{${pod},container="app"} 480
evictrank_cluster_up 1`,
    firesAt: 2,
    labels: { namespace: 'shop', pod: 'api-1', container: 'app' },
    silentIf: {
      'the container is near its limit, but not growing': ['time_left_seconds', 'distance_bytes'],
      'it grows for one refresh only': ['} 480', '} 480 stale'],
      'it runs in kube-system': ['"shop"', '"kube-system"'],
    },
  },
  {
    alert: 'EvictrankNodeUnderDiskPressure',
    series: 'evictrank_node_pressure{node="n1",condition="DiskPressure"} 1',
    firesAt: 2,
    labels: { node: 'n1' },
    silentIf: { 'the node reports none': ['} 1', '} 0'], 'memory is short': ['Disk', 'Memory'] },
  },
  {
    alert: 'EvictrankNodeNearDiskEviction',
    series: `evictrank_node_disk_headroom_ratio{node="n1",signal="nodefs.inodesFree"} 0.04
evictrank_node_disk_near_eviction{node="n1",signal="nodefs.inodesFree"} 1
evictrank_node_warning_due{node="n1",signal="nodefs.inodesFree"} 0x14 1x105 stale
evictrank_node_pressure{node="n1",condition="DiskPressure"} 0x120 stale`,
    firesAt: 15,
    labels: { node: 'n1' },
    silentIf: {
      'the disk is not near an eviction': ['Free"} 1', 'Free"} 0'],
      'it lasts only ten minutes, as after one image was pulled': ['Free"} 1', 'Free"} 1x10 0x110'],
      'an assumed threshold is passed without pressure': ['} 0.04', '} -0.01'],
      'the node is under pressure already': ['} 0x120', '} 1x120'],
    },
  },
  {
    alert: 'EvictrankWorkloadFarBelowRequest',
    series: `evictrank_workload_memory_request_bytes{${owner}} ${1000 * MiB}
evictrank_workload_memory_peak_bytes{${owner}} ${300 * MiB}
evictrank_workload_advised_request_bytes{${owner}} ${488 * MiB}
evictrank_workload_memory_peak_request_ratio{${owner}} 0.3
evictrank_workload_replicas{${owner}} 99
evictrank_workload_window_coverage_ratio{${owner}} 0.98`,
    firesAt: 60,
    labels: workload,
    silentIf: {
      'the peak is half of the request': [`${300 * MiB}`, `${500 * MiB}`],
      'it used most of an earlier request': ['} 0.3', '} 0.9'],
      'hours of the window are missing': ['} 0.98', '} 0.97'],
      'the coverage is unknown': ['window_coverage', 'other'],
      'only 1 GiB would be freed': ['} 99', '} 2'],
      'only 64 MiB per pod would be freed': [`${488 * MiB}`, `${936 * MiB}`],
      'the review recommends this request': [`${488 * MiB}`, `${1000 * MiB}`],
      'the plan advises nothing': ['advised_request', 'other'],
      'it belongs to the platform': ['"shop"', '"kube-system"'],
    },
  },
  {
    alert: 'EvictrankWorkloadOverRequest',
    series: `evictrank_workload_memory_peak_bytes{${owner}} ${1500 * MiB}
evictrank_workload_memory_request_bytes{${owner}} ${1000 * MiB}
evictrank_workload_memory_peak_request_ratio{${owner}} 1.5
evictrank_workload_lasting_peaks_ratio{${owner}} 0.5`,
    firesAt: 30,
    labels: workload,
    silentIf: {
      'the peak is 10% above the request': ['} 1.5', '} 1.1'],
      'it is above the request in a quarter of the hours': ['} 0.5', '} 0.25'],
      'it belongs to the platform': ['"shop"', '"kube-system"'],
    },
  },
  {
    alert: 'EvictrankWorkloadOomKilled',
    series: `evictrank_workload_recent_oom_kills{${owner},pod="api-1"} _x20 1x14 stale`,
    firesAt: 20,
    labels: workload,
    silentIf: { 'it belongs to the platform': ['"shop"', '"kube-system"'] },
  },
  {
    alert: 'EvictrankNoSpareNode',
    series: 'evictrank_spare_nodes 0',
    firesAt: 60,
    labels: {},
    silentIf: { 'one node can be lost': [' 0', ' 1'] },
  },
  {
    alert: 'EvictrankRestarting',
    series: 'evictrank_advised_memory_limit_bytes _x5 805306368x20 stale',
    firesAt: 5,
    labels: {},
    silentIf: { 'the extras run': ['advised_memory_limit_bytes', 'cluster_up'] },
  },
  {
    alert: 'EvictrankRestarting',
    series: 'evictrank_build_info{job="e"} 1\nprocess_start_time_seconds{job="e"} 1x5 2x5 3x5 4x5 5x5 stale',
    firesAt: 24,
    labels: {},
    silentIf: {
      'it is another program': ['seconds{job="e"}', 'seconds{job="db"}'],
      'it stays up': ['4x5 5x5', '4x11'],
    },
  },
  {
    alert: 'EvictrankStale',
    series: 'evictrank_source_up 0',
    firesAt: 10,
    labels: {},
    silentIf: { 'the last refresh succeeded': [' 0', ' 1'] },
  },
  {
    alert: 'EvictrankStale',
    // promtool begins at the epoch.
    series: 'evictrank_source_up 1\nevictrank_last_refresh_timestamp_seconds 0x119 stale',
    firesAt: 77,
    labels: {},
    silentIf: { 'refreshes are an hour apart': ['0x119', '0x59 3600x59'] },
  },
  {
    alert: 'EvictrankNodesNotRanked',
    series: 'evictrank_node_complete{node="n1"} 0\nevictrank_node_complete{node="n2"} 0',
    firesAt: 15,
    labels: {},
    silentIf: { 'all have data': ['} 0', '} 1'] },
  },
  {
    alert: 'EvictrankInputsDisagree',
    series: 'evictrank_input_problems{kind="sources_disagree"} 1',
    firesAt: 15,
    labels: {},
    silentIf: {
      'the sources agree': ['} 1', '} 0'],
      'an input is only empty': ['sources_disagree', 'input_empty'],
    },
  },
  {
    alert: 'EvictrankInputsIncomplete',
    series: 'evictrank_input_problems{kind="input_empty"} 2\nevictrank_window_coverage_ratio 1',
    firesAt: 120,
    labels: {},
    silentIf: {
      'there are none': ['} 2', '} 0'],
      'EvictrankNodesNotRanked reports them': ['input_empty', 'node_without_usage'],
      'a kubelet has no memory threshold': ['input_empty', 'threshold_off'],
      'a node runs Windows': ['input_empty', 'platform_unsupported'],
    },
  },
  {
    alert: 'EvictrankInputsIncomplete',
    series: 'evictrank_window_coverage_ratio 0.89',
    firesAt: 120,
    labels: {},
    silentIf: { 'nearly all of the window is read': ['0.89', '0.9'] },
  },
  {
    alert: 'EvictrankLabelsRenamed',
    series: 'evictrank_pod_info{exported_namespace="shop",namespace="monitoring",job="pods"} 1',
    firesAt: 10,
    labels: { job: 'pods' },
    silentIf: { 'labels are honored': ['exported_namespace="shop",', ''] },
  },
];
