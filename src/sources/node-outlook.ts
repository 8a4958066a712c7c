/** Adds to the nodes of a snapshot what one moment doesn't show: growth, alerts that fire, and the last days. */
import { joinKey } from '../cluster/keys.ts';
import { type InputProblem, problem } from '../cluster/problem.ts';
import { describeError } from '../foundation/errors.ts';
import { askSamples, type Question } from '../inputs/ask-in-parts.ts';
import { series } from '../inputs/scope.ts';
import { isCanceled, PrometheusError } from '../prometheus/failures.ts';
import { groupBy, oneOf } from '../prometheus/promql.ts';
import { nodeAlertNames } from '../ranking/firing-alerts.ts';
import { withSignalRows } from '../ranking/signal-rows.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import type { NodeDaysKeeper } from './node-days-keeper.ts';
import { readGrowth } from './node-growth.ts';
import { keyOfNode, type NodesQuestion } from './node-usage.ts';

/** A query that fails is reported as a problem. The refresh doesn't fail. */
export async function withOutlook(
  snapshot: Snapshot,
  backend: Pick<NodesQuestion, 'client' | 'scope' | 'findNode'>,
  days: NodeDaysKeeper | undefined,
): Promise<Snapshot> {
  const question = { ...backend, nodes: snapshot.nodes, timeMs: snapshot.evaluatedAtMs };
  const problems: InputProblem[] = [...snapshot.problems];
  const report = (what: string, cost: string) => (error: unknown) => {
    if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
    const message = `The query for ${what} failed: ${describeError(error)}. ${cost}`;
    const remedy = 'see the error of the backend; the query is retried';
    problems.push(problem('input_failed', { subject: 'nodes', message, remedy }));
    return undefined;
  };
  const [growths, firing] = await Promise.all([
    readGrowth(question).catch(report('the growth of nodes', 'Only their current headroom counts.')),
    readFiring(question).catch(report('alerts', 'A node may be shown as fine while its alert fires.')),
    days?.update(question).catch(report('the daily peaks of nodes', 'Some days are unknown.')),
  ]);
  const nodes = snapshot.nodes.map((ranked) => {
    const growth = growths?.get(ranked);
    const alerts = firing?.size
      ? nodeAlertNames.filter((name) => firing.has(joinKey(keyOfNode(ranked), name)))
      : [];
    const alerted = alerts.length === 0 ? ranked : { ...ranked, alerts };
    const known = growth === undefined ? alerted : withSignalRows({ ...alerted, growth });
    return days?.withDays(known, question.timeMs) ?? known;
  });
  return Object.freeze({ ...snapshot, nodes: Object.freeze(nodes), problems: Object.freeze(problems) });
}

/** Keys of cluster, node and alert. The labels are those of evictrank's own metrics. */
async function readFiring(question: Question): Promise<ReadonlySet<string>> {
  const { scope } = question;
  const firing = series(scope, 'ALERTS', oneOf('alertname', nodeAlertNames), 'alertstate="firing"');
  const samples = await askSamples('node_alerts', groupBy('cluster, node, alertname', firing), question);
  return new Set(
    samples.map(({ labels }) =>
      joinKey(scope.labels.ksm.cluster && labels.cluster, labels.node, labels.alertname),
    ),
  );
}
