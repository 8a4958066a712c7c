/** Every sample of a node and its pods around an eviction, at the time when it was taken. */
import type { Series } from '../../../base/prometheus/client.ts';
import { maxBy, oneOf, withLabel } from '../../../base/prometheus/promql.ts';
import { rangeUntil } from '../../../base/prometheus/range-until.ts';
import { askByName, type Question } from '../queries/ask-in-parts.ts';
import { onKubelets } from '../queries/host-name.ts';
import { inCluster, narrow } from '../queries/scope.ts';
import { podUsageSources } from '../queries/usage-sources.ts';
import { atScrapes } from './eviction-period.ts';

export interface UsageSample {
  readonly atMs: number;
  readonly bytes: number;
}

/** The samples are sorted oldest first. */
export interface CloseSamples {
  readonly node: readonly UsageSample[];
  /** By `namespace/name`. */
  readonly pods: ReadonlyMap<string, readonly UsageSample[]>;
}

interface Surroundings {
  readonly cluster: string | undefined;
  readonly node: string;
  readonly pods: readonly string[];
  readonly afterMs: number;
  readonly beforeMs: number;
}

const marginMs = 150_000;
/** Limits the period that is read, because an eviction in a long gap of the data would otherwise need too many points. */
const longestMs = 15 * 60_000;
/** Short enough to see every scrape. */
const stepMs = 5000;

/** The kubelet's two endpoints are scraped at different times, so both are read. @throws PrometheusError */
export async function collectCloseSamples(
  { cluster, node, pods, afterMs, beforeMs }: Surroundings,
  question: Question,
): Promise<CloseSamples> {
  const scope = inCluster(question.scope, cluster);
  const keys = scope.labels.cadvisor;
  const endMs = Math.min(question.timeMs, beforeMs + marginMs, afterMs + longestMs);
  const period = { id: 'node_hour', startMs: afterMs - marginMs, endMs, stepMs };
  const look = (vectors: readonly string[]): Promise<readonly Series[]> => {
    const parts = vectors.map((one, i) =>
      withLabel('source', `${i}`, maxBy([keys.namespace, keys.pod, 'id'], one)),
    );
    return rangeUntil(question.client, { ...period, query: parts.join(' or ') });
  };
  const read = async (selectors: readonly string[]): Promise<readonly Series[]> =>
    atScrapes(...(await Promise.all([look(selectors), look(selectors.map((one) => `timestamp(${one})`))])));
  const sources = podUsageSources.slice(0, 2);
  const [ofNode, ofPods] = await Promise.all([
    read(sources.map(({ nodeSelector }) => nodeSelector(narrow(scope, [onKubelets(keys.node, [node])])))),
    askByName(pods, (some) =>
      read(sources.map(({ selector }) => selector(narrow(scope, [oneOf(keys.pod, some)])))),
    ),
  ]);
  const byName = Map.groupBy(ofPods, ({ labels }) => `${labels[keys.namespace]}/${labels[keys.pod]}`);
  return {
    node: samplesIn(ofNode),
    pods: new Map([...byName].map(([name, podRows]) => [name, samplesIn(podRows)])),
  };
}

function samplesIn(all: readonly Series[]): readonly UsageSample[] {
  return all
    .flatMap(({ timesMs, values }) => timesMs.map((atMs, i) => ({ atMs, bytes: values[i] ?? 0 })))
    .sort((a, b) => a.atMs - b.atMs);
}
