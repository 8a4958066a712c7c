import type { RequestListener } from 'node:http';

/** Responds to every request with this. */
export const json =
  (body: unknown): RequestListener =>
  (_request, response) => {
    response.setHeader('Content-Type', 'application/json');
    response.end(JSON.stringify(body));
  };

export const matrix = (result: unknown) => ({ status: 'success', data: { resultType: 'matrix', result } });

export const vector = (result: unknown) => ({ status: 'success', data: { resultType: 'vector', result } });

/** Measurements of the small cluster in bytes, formatted as in Prometheus' JSON. */
export interface WireValues {
  /** Usage of pod x. Pod y uses 100. */
  readonly usage?: string;
  readonly request?: string;
  readonly capacity?: string;
  readonly workingSet?: string;
  /** Number of additional pods like y. */
  readonly morePods?: number;
}

/** One node with two or more pods. `change` can replace the labels of their series. */
export function smallCluster(
  change: (metric: Record<string, string>, query: string) => Record<string, string> = (m) => m,
  {
    usage = '300',
    request = '200',
    capacity = '1000000000',
    workingSet = '500',
    morePods = 0,
  }: WireValues = {},
) {
  const names = ['x', 'y', ...Array.from({ length: morePods }, (_, i) => `z-${i}`)];
  const rows = (query: string): [Record<string, string>, string][] => {
    // No pod has pod-level resources, and no node has huge pages.
    if (/ unless |hugepages/.test(query)) return [];
    // The check of the history finds nothing new.
    if (query.startsWith('sum by () (')) return [];
    // The audit finds no contradiction.
    if (/exported_node| or 0 \* group|^group\(| != min by |cluster_name/.test(query)) return [];
    const pod = (name: string, more: Record<string, string> = {}) => ({
      namespace: 'a',
      pod: name,
      uid: `u-${name}`,
      ...more,
    });
    if (query.includes('kube_pod_info') && !/kube_pod_(created|start_time)|exported_pod/.test(query)) {
      return names.map((name) => [pod(name, { node: 'n1' }), '1']);
    }
    if (query.includes('kube_pod_status_phase')) {
      return names.map((name) => [pod(name, { phase: 'Running' }), '1']);
    }
    if (query.includes('pod_memory_working_set_bytes')) {
      return names.map((name) => [{ namespace: 'a', pod: name }, name === 'x' ? usage : '100']);
    }
    if (query.includes('kube_pod_container_resource_requests')) {
      return names.map((name) => [pod(name), request]);
    }
    if (query.includes('capacity')) return [[{ node: 'n1' }, capacity]];
    if (query.includes('node_memory_working_set_bytes')) return [[{ node: 'n1' }, workingSet]];
    return [];
  };
  const listener: RequestListener = (request, response) => {
    let form = '';
    request.on('data', (chunk: Buffer) => {
      form += chunk.toString();
    });
    request.on('end', () => {
      const {
        query: whole = '',
        time = '',
        start,
        end,
        step,
      } = Object.fromEntries(new URLSearchParams(form));
      const [query = '', witness] = whole.split(
        / or (?=label_replace\(group\(max_over_time\(kube_pod_info.*"evictrank_witness")/,
      );
      // The store has no lag.
      const series: { metric: Record<string, string>; value: string }[] =
        /^max by \((?:cluster, .*?)?\) \(timestamp\(/.test(query)
          ? [{ metric: {}, value: time }]
          : rows(query).map(([metric, value]) => ({ metric: change(metric, query), value }));
      if (witness !== undefined) series.push({ metric: { evictrank_witness: 'true' }, value: '1' });
      const times = timesOf(Number(start), Number(end), Number(step));
      const answer = request.url?.includes('query_range')
        ? matrix(series.map(({ metric, value }) => ({ metric, values: times.map((time) => [time, value]) })))
        : vector(series.map(({ metric, value }) => ({ metric, value: [1_700_000_000, value] })));
      json(answer)(request, response);
    });
  };
  return listener;
}

function timesOf(start: number, end: number, step: number): number[] {
  const times: number[] = [];
  for (let time = start; time <= end; time += step) times.push(time);
  return times;
}
