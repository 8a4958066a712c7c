/**
 * Before Prometheus is added to the kubelets' answer, this checks that it is current, and reads how its series name nodes and
 * disks.
 */

import { formatDuration } from '../../base/foundation/time.ts';
import { joiningAllQueries } from '../../base/prometheus/together.ts';
import { diskFinder, type FindDisks } from '../../rank/cluster/join/disk-series.ts';
import { type FindNode, nodeFinder } from '../../rank/cluster/join/nodes.ts';
import { witnessPods } from '../../rank/cluster/pods/witness-pods.ts';
import { lagSeconds, storeLagOf, toleratedLagMs } from '../../rank/cluster/problems/store-lag.ts';
import { askNewestState, askNewestUsage } from '../../rank/inputs/ledger/store-time.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { hasRenamedNode, withExportedNode } from '../../rank/inputs/queries/renamed-labels.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { collectInputs } from '../../rank/inputs/refresh/collect.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { SourceError } from '../source.ts';

interface ScrapedNodes {
  /** The scope, with its label names corrected if the scrape has renamed them. */
  readonly scope: QueryScope;
  readonly findNode: FindNode;
  readonly disksOf: FindDisks;
}

/** @throws SourceError if Prometheus is behind, PrometheusError */
export async function readScrapedNodes(nodes: readonly RankedNode[], given: Question): Promise<ScrapedNodes> {
  const question = { ...given, client: joiningAllQueries(given.client) };
  const [scraped] = await Promise.all([readNames(question), requireCurrent(nodes, question)]);
  return scraped;
}

async function readNames(question: Question): Promise<ScrapedNodes> {
  const { scope } = question;
  const { rows } = await collectInputs(
    ['node_info', 'node_names', 'nodefs', 'imagefs', 'renamed_labels'],
    question,
  );
  if (hasRenamedNode(scope, rows.renamed_labels.samples))
    return readNames({ ...question, scope: withExportedNode(scope) });
  const findNode = nodeFinder(rows.node_info, rows.node_names);
  return { scope, findNode, disksOf: diskFinder(rows, findNode, scope.diskPaths) };
}

async function requireCurrent(nodes: readonly RankedNode[], question: Question): Promise<void> {
  const busy = nodes.filter(({ pods }) => pods.length > 0);
  // One kubelet's samples say nothing about the store.
  const witnesses =
    busy.length > 1 ? witnessPods(busy.flatMap(({ pods }) => pods.map(({ pod }) => pod))) : [];
  const [state, usage] = await Promise.all([
    askNewestState(question),
    witnesses.length > 0 ? askNewestUsage(question, undefined, witnesses) : new Map<string, number>(),
  ]);
  const seconds = lagSeconds(storeLagOf(question.timeMs, state, usage));
  const remedy = 'to read it anyway, add --prometheus.service=auto';
  if (seconds === undefined) throw new SourceError("the age of Prometheus' samples is unknown", { remedy });
  if (1000 * seconds > toleratedLagMs)
    throw new SourceError(`Prometheus is ${formatDuration(Math.round(seconds) * 1000)} behind`, { remedy });
}
