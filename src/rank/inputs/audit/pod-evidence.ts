/** Sends the audit's queries about pods: for all pods in a resync, and otherwise only for suspicious ones. */
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { groupBy, oneOf } from '../../../base/prometheus/promql.ts';
import {
  askByName,
  askInParts,
  askSamples,
  chunksOf,
  fewNamesBytes,
  maxObjectsByName,
  type Question,
} from '../queries/ask-in-parts.ts';
import { onKubelets } from '../queries/host-name.ts';
import { type LabelKeys, narrow, type QueryScope } from '../queries/scope.ts';
import { containerSeries, type UsageSource, usageKeys } from '../queries/usage-sources.ts';
import type { PodEvidence } from '../refresh/audit-answers.ts';
import type { CollectedInputs } from '../refresh/collect.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';
import { auditQueries, earlierSeconds } from './audit-queries.ts';
import { findSuspects } from './audit-suspects.ts';

/** Unexplained memory below this is normal on any node: kernel memory and page cache of deleted pods. */
export const minUnexplainedBytes = 256 * mebibyte;

type Rows = Promise<readonly Sample[]>;
/** Turns a failure into an empty answer, and records it. */
export type Attempt = (rows: Rows) => Rows;
/** Each list of matchers selects the pods of one query. */
type Parts = readonly (readonly string[])[];

interface Comparison {
  readonly inputs: CollectedInputs;
  readonly question: Question;
  readonly source: UsageSource;
  readonly node: string | undefined;
  readonly attempt: Attempt;
  /** The evidence of the last refresh; undefined in a resync. */
  readonly earlier: PodEvidence | undefined;
}

type Query = (queries: ReturnType<typeof auditQueries>) => string;

export async function collectPodEvidence(comparison: Comparison): Promise<PodEvidence> {
  const { inputs, question, source, node, attempt, earlier } = comparison;
  const { scope, timeMs } = question;
  const { ksm, cadvisor } = scope.labels;
  const allParts = await podParts(comparison);

  function aboutPods(id: string, query: Query, parts: Parts, atMs = timeMs): Rows {
    const ask = (matchers: readonly string[]): Rows => {
      const renamed = matchers.map((matcher) => cadvisor.pod + matcher.slice(ksm.pod.length));
      const scopes = { whole: scope, ksm: narrow(scope, matchers), cadvisor: narrow(scope, renamed) };
      return askSamples(id, query(auditQueries(scopes, source)), { ...question, timeMs: atMs });
    };
    const answers = parts.map((part) => askInParts(ksm.pod, (more) => ask([...part, ...more])));
    return attempt(Promise.all(answers).then((all) => all.flat()));
  }

  function unexplainedAt(atMs: number): Rows {
    const nodeScope = narrow(scope, node === undefined ? [] : [onKubelets(cadvisor.node, [node])]);
    const { unexplained } = auditQueries({ whole: scope, ksm: scope, cadvisor: nodeScope }, source);
    return attempt(askSamples('audit_unexplained', unexplained, { ...question, timeMs: atMs }));
  }

  /** Runs the checks from the cheapest to the costliest, and stops at the first that finds nothing. The proof runs last. */
  async function proven(id: string, kind: 'gone' | 'twoUsages', parts: Parts): Rows {
    const { signs } = auditQueries({ whole: scope, ksm: scope, cadvisor: scope }, source)[kind];
    for (const i of signs.keys()) {
      if ((await aboutPods(id, (queries) => queries[kind].signs[i] ?? '', parts)).length === 0) return [];
    }
    return aboutPods(id, (queries) => queries[kind].proof, parts);
  }

  /** Keeps the rows that also existed a few minutes ago, each with the smaller of its two values. */
  async function lasting(now: readonly Sample[], askAt: (atMs: number) => Rows): Rows {
    if (now.length === 0) return [];
    const keyOf = ({ labels }: Sample): string => Object.entries(labels).sort().join();
    const before = new Map(
      (await askAt(timeMs - 1000 * earlierSeconds)).map((row) => [keyOf(row), row.value]),
    );
    return now.flatMap((row) => {
      const value = before.get(keyOf(row));
      return value === undefined ? [] : [{ labels: row.labels, value: Math.min(value, row.value) }];
    });
  }

  async function compareKubelets(): Promise<Pick<PodEvidence, 'comparesNodes' | 'unexplained' | 'strays'>> {
    const askStrays = (comparesNodes: boolean): Rows =>
      aboutPods(
        'audit_strays',
        ({ strays }) => strays(comparesNodes),
        partsFor(earlier?.strays, suspects?.unlisted),
      );
    if (earlier !== undefined) {
      const { comparesNodes, unexplained } = earlier;
      return { comparesNodes, unexplained, strays: await askStrays(comparesNodes) };
    }
    const kubelets = await unexplainedAt(timeMs);
    // If kubelets don't name their nodes as kube-state-metrics does, every pod would be a stray.
    const nodes = new Set(valuesOf(inputs.rows.node_info.samples, ksm.node));
    const comparesNodes =
      kubelets.every(({ labels }) => labels[ksm.node]) &&
      kubelets.some(({ labels }) => nodes.has(labels[ksm.node] ?? ''));
    const large = kubelets.filter(({ value }) => value > minUnexplainedBytes);
    const [unexplained, strays] = await Promise.all([
      lasting(large, unexplainedAt),
      askStrays(comparesNodes),
    ]);
    return { comparesNodes, unexplained, strays };
  }

  /**
   * Selects the suspected pods and those that had a contradiction last time, or all pods if this is a resync or they are many.
   */
  function partsFor(found: readonly Sample[] | undefined, suspected: readonly string[] = []): Parts {
    const names = new Set([...valuesOf(found ?? [], ksm.pod), ...suspected]);
    return found === undefined || names.size > maxObjectsByName ? allParts : partsNaming(names, ksm);
  }

  const suspects = earlier && findSuspects(inputs);
  // A pod that is known to have no kubelet stats needs no new query until it has usage.
  const suspected = new Set(suspects?.unmeasured);
  const known = (earlier?.withoutStats ?? []).filter(({ labels }) => suspected.has(labels[ksm.pod] ?? ''));
  for (const name of valuesOf(known, ksm.pod)) suspected.delete(name);
  const ofAmbiguous = partsFor(earlier?.ambiguous);
  const requestsAt = (atMs: number): Rows =>
    aboutPods('audit_requests', ({ twoRequests }) => twoRequests, ofAmbiguous, atMs);
  const [compared, gone, withoutUsage, ...ambiguous] = await Promise.all([
    compareKubelets(),
    proven('audit_gone', 'gone', allParts),
    aboutPods(
      'audit_unmeasured',
      ({ unmeasured }) => unmeasured,
      partsFor(earlier?.unmeasured, [...suspected]),
    ),
    proven('audit_usages', 'twoUsages', ofAmbiguous),
    requestsAt(timeMs).then((now) => lasting(now, requestsAt)),
    aboutPods(
      'audit_nodes',
      ({ twoNodes }) => twoNodes,
      partsFor([], [...namesListedTwice(inputs.rows.pod_created)]),
    ),
  ]);
  const unmeasured = await attempt(withLostSeries(withoutUsage, comparison));
  const lost = new Set(unmeasured);
  const queriedPods = new Set(valuesOf(withoutUsage, ksm.pod));
  const withoutStats = [
    ...known.filter(({ labels }) => !queriedPods.has(labels[ksm.pod] ?? '')),
    ...withoutUsage.filter((row) => !lost.has(row)),
  ];
  return { ...compared, gone, unmeasured, withoutStats, ambiguous: ambiguous.flat() };
}

function namesListedTwice({ samples, keys }: CollectedInputs['rows']['pod_created']): ReadonlySet<string> {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const { labels } of samples) {
    const name = labels[keys.pod] ?? '';
    const key = [labels[keys.cluster ?? ''], labels[keys.namespace], name].join();
    if (seen.has(key)) twice.add(name);
    seen.add(key);
  }
  return twice;
}

/**
 * Returns the pods whose usage series were lost, as opposed to pods for which the kubelet has no stats and which it evicts first.
 * Series count as lost if the pod has or had some, if its whole namespace has none, or if very many pods lack them.
 */
async function withLostSeries(pods: readonly Sample[], { question, source }: Comparison): Rows {
  if (pods.length > maxObjectsByName) return pods;
  const { scope } = question;
  const { ksm, cadvisor } = scope.labels;
  const find = (label: 'namespace' | 'pod', query: (narrowed: QueryScope) => string): Rows =>
    askByName(valuesOf(pods, ksm[label]), (names) =>
      askSamples('audit_lost', query(narrow(scope, [oneOf(cadvisor[label], names)])), question),
    );
  const found = await Promise.all([
    find('namespace', (narrowed) =>
      groupBy([cadvisor.cluster, cadvisor.namespace], source.selector(narrowed)),
    ),
    find('pod', (narrowed) =>
      groupBy(
        usageKeys(narrowed),
        `last_over_time(${source.selector(narrowed)}[1d]) or ${containerSeries(narrowed)}`,
      ),
    ),
  ]);
  const keyOf = ({ labels }: Sample, keys: LabelKeys, pod = labels[keys.pod]): string =>
    [keys.cluster && labels[keys.cluster], labels[keys.namespace], pod].join();
  const seen = new Set(found.flat().map((row) => keyOf(row, cadvisor)));
  return pods.filter((row) => seen.has(keyOf(row, ksm)) || !seen.has(keyOf(row, ksm, '')));
}

/** Matchers that together select the pods in question: all, or those that either source has on the node. */
async function podParts({ inputs, question, source, node, attempt }: Comparison): Promise<Parts> {
  if (node === undefined) return [[]];
  const { ksm, cadvisor } = question.scope.labels;
  const usage = source.selector(narrow(question.scope, [onKubelets(cadvisor.node, [node])]));
  const measured = await attempt(askSamples('audit_pods', groupBy(cadvisor.pod, usage), question));
  const names = new Set([
    ...valuesOf(inputs.rows.pods.samples, ksm.pod),
    ...valuesOf(measured, cadvisor.pod),
  ]);
  return partsNaming(names, ksm);
}

function partsNaming(names: ReadonlySet<string>, ksm: LabelKeys): Parts {
  return chunksOf([...names], fewNamesBytes).map((chunk) => [oneOf(ksm.pod, chunk)]);
}
