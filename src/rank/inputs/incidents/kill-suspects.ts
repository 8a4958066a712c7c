/** Finds the few pods that show a kill, so that no query counts the kills of all containers. */

import { formatDuration, hourMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { groupBy, oneOf, withLabel } from '../../../base/prometheus/promql.ts';
import {
  askInParts,
  askList,
  chunksOf,
  fewNamesBytes,
  historySplits,
  type Question,
  type Splits,
} from '../queries/ask-in-parts.ts';
import { onKubelets } from '../queries/host-name.ts';
import { askHours } from '../queries/hours.ts';
import { lengthOf, type Period, piecesOf, scrapesApartMs } from '../queries/periods.ts';
import type { LabelKeys, QueryScope } from '../queries/scope.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';
import type { KillNodeFinder, NodePeriod } from './kill-nodes.ts';
import { type Search, searches } from './kill-queries.ts';

export interface SuspectQuestion extends Question, Period {
  /** Undefined = all namespaces. */
  readonly namespaces?: readonly string[] | undefined;
  /** Returns matchers that restrict the search to some pods. It receives the label that holds the pod's name. */
  readonly pods?: ((label: string) => readonly string[]) | undefined;
  /** Set this only for a search of the whole cluster. For a few pods, it would cost more than it saves. */
  readonly findNodes?: KillNodeFinder | undefined;
  /**
   * Reads cAdvisor's counters only at each full hour, which costs about a hundredth. That misses the kill of a child process if
   * its container ended within the same hour.
   */
  readonly samplesCounters?: boolean;
}

interface Suspects {
  readonly search: Search;
  readonly names: string[];
}

export const keysOf = ({ labels }: QueryScope, { sign }: Search): LabelKeys =>
  sign === 'counted' ? labels.cadvisor : labels.ksm;

export const inNamespace = ({ namespaces }: SuspectQuestion, keys: LabelKeys): string =>
  namespaces === undefined ? '' : oneOf(keys.namespace, namespaces);

/** A period up to this length is searched in a single query, without `findNodes`, because alerts wait for the last hours. */
const shortPieceMs = 3 * hourMs;

const ofCounters = searches.filter(({ sign }) => sign === 'counted');
const ofStatuses = searches.filter(({ sign }) => sign !== 'counted');

/** @throws PrometheusError */
export async function findSuspects(question: SuspectQuestion): Promise<Suspects[]> {
  const { scope, timeMs, findNodes } = question;
  const splits = historySplits();
  let found: readonly Sample[] = [];
  const add = async (
    some: readonly Search[],
    period: Period,
    parts: readonly NodePeriod[] = [period],
  ): Promise<void> => {
    found = found.concat(await askSuspects(some, parts, { ...question, ...period }, splits));
  };
  const isOfFewPods = question.pods !== undefined && findNodes === undefined;
  if (question.samplesCounters) {
    for (const piece of piecesOf(question)) await add(ofStatuses, piece);
    return suspectsIn(found.concat(await sampleCounters(question)), scope);
  }
  const pieces = isOfFewPods ? [question] : piecesOf(question);
  // The series of nodes are few, so two pieces share their queries.
  for (let i = 0; i < pieces.length; i += 2) {
    const pair = pieces.slice(i, i + 2);
    const span = { sinceMs: (pair.at(-1) as Period).sinceMs, timeMs: (pair[0] as Period).timeMs };
    const parts = span.timeMs - span.sinceMs > shortPieceMs ? await findNodes?.(span) : undefined;
    for (const piece of pair) await add(parts === undefined ? searches : ofStatuses, piece);
    if (parts === undefined) continue;
    const lastScrapes = span.timeMs === timeMs ? [{ sinceMs: timeMs - scrapesApartMs, timeMs }] : [];
    for (const some of batchesOf([...parts, ...lastScrapes])) await add(ofCounters, span, some);
  }
  return suspectsIn(found, scope);
}

/** Groups the parts, so that each query stays below the 16 KiB of VictoriaMetrics. A name may be sent with and without its domain. */
function batchesOf(parts: readonly NodePeriod[]): NodePeriod[][] {
  const batches: NodePeriod[][] = [];
  let bytes = Infinity;
  for (const part of parts) {
    for (const nodes of part.nodes ? chunksOf(part.nodes) : [undefined]) {
      const partBytes = fewNamesBytes / 2 + 2 * (nodes?.join().length ?? 0);
      if (bytes + partBytes > 12 * fewNamesBytes) {
        batches.push([]);
        bytes = 0;
      }
      bytes += partBytes;
      batches.at(-1)?.push({ ...part, nodes });
    }
  }
  return batches;
}

async function sampleCounters(question: SuspectQuestion): Promise<Sample[]> {
  const { scope, sinceMs, timeMs, pods = () => [] } = question;
  const keys = scope.labels.cadvisor;
  const text = (narrowed: QueryScope): string =>
    ofCounters
      .flatMap((search) =>
        search
          .suspects(narrowed, [inNamespace(question, keys), ...pods(keys.pod)])
          .map((selector) =>
            withLabel('search', String(searches.indexOf(search)), groupBy([keys.pod], `${selector} > 0`)),
          ),
      )
      .join(' or ');
  const hours = { first: Math.floor(sinceMs / hourMs) + 1, last: Math.floor(timeMs / hourMs) };
  const query = { id: 'oom_kill_history', exporter: 'cadvisor', allowsDownsampled: true, text } as const;
  return (await askHours(query, { ...question, hours })).map(({ labels }) => ({ labels, value: 1 }));
}

function suspectsIn(found: readonly Sample[], scope: QueryScope): Suspects[] {
  return searches.map((search, i) => {
    const searchRows = found.filter(({ labels }) => labels.search === String(i));
    return { search, names: valuesOf(searchRows, keysOf(scope, search).pod) };
  });
}

/** The searches of both exporters share one query if their pod labels have the same name, because it is split by that label. */
async function askSuspects(
  some: readonly Search[],
  periods: readonly NodePeriod[],
  question: SuspectQuestion,
  splits: Splits,
): Promise<Sample[]> {
  const { scope, pods = () => [] } = question;
  const askFor =
    (label: string) =>
    (part: readonly string[]): Promise<readonly Sample[]> => {
      const queries = some.flatMap((search) => {
        const keys = keysOf(scope, search);
        if (keys.pod !== label) return [];
        const any = periods
          .flatMap((period) => {
            const agoMs = question.timeMs - period.timeMs;
            const range = `[${lengthOf(period)}]${agoMs > 0 ? ` offset ${formatDuration(agoMs)}` : ''}`;
            const onNodes = period.nodes ? onKubelets(keys.node, period.nodes) : '';
            return search
              .suspects(scope, [inNamespace(question, keys), onNodes, ...pods(label), ...part])
              .map((selector) => `max_over_time(${selector}${range}) > 0`);
          })
          .join(' or ');
        return withLabel('search', String(searches.indexOf(search)), groupBy([label], any));
      });
      return askList('oom_kill_history', queries.join(' or '), question);
    };
  const labels = [...new Set(some.map((search) => keysOf(scope, search).pod))];
  return (await Promise.all(labels.map((label) => askInParts(label, askFor(label), splits)))).flat();
}
