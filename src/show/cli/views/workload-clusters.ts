/** One workload in several clusters, side by side. */

import { sortBy } from '../../../base/foundation/sort.ts';
import { tallyOf, tallyText } from '../../../base/foundation/tally.ts';
import { summaryOfPod } from '../../../explain/advice/remedies/covering-request.ts';
import { requestRatioText, workloadRatio } from '../../../explain/advice/words/ratio-wording.ts';
import { kubectl } from '../../../explain/commands/spelling.ts';
import { podVerdict } from '../../../explain/dangers/pod-verdict.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { periodName } from '../../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { busierFields, planFields } from '../../answers/workloads/plan.ts';
import { clustersLead, shortStepText } from '../../answers/workloads/workload-lead.ts';
import { workloadFigures } from '../../answers/workloads/workloads.ts';
import { field, screenText, stepLines } from '../terminal/screen.ts';
import { type Column, mebibytes, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

interface ClustersFacts {
  /** The name has the form `namespace/name`. */
  readonly name: string;
  readonly summaries: readonly WorkloadSummary[];
  readonly snapshot: Snapshot;
}

export function clustersText({ name, summaries, snapshot }: ClustersFacts, layout: Layout): string {
  const rows = sortBy(summaries, ({ peakBytes = 0 }) => peakBytes, { isDescending: true }).map((summary) => {
    const entry = snapshot.plan?.get(workloadKeyText(summary.workload));
    return {
      ...workloadFigures(summary, snapshot),
      ...planFields(entry),
      ...busierFields(entry),
      ratio: workloadRatio(summary).ratio,
      summary,
    };
  });
  type Row = (typeof rows)[number];
  const names = new Set(summaries.map(({ workload }) => `${workload.kind}/${workload.name}`));
  const ifSeveralNames: Column<Row> = {
    title: 'WORKLOAD',
    text: ({ summary: { workload } }) => `${workload.kind}/${workload.name}`,
  };
  const kills: Column<Row> = {
    title: 'OOM KILLS',
    shortTitle: 'KILLS',
    align: 'right',
    text: ({ oomKills }) => tallyText(tallyOf(oomKills)),
  };
  const columns: readonly Column<Row>[] = [
    { title: 'CLUSTER', isName: true, text: ({ summary }) => summary.workload.cluster || '(none)' },
    ...(names.size > 1 ? [ifSeveralNames] : []),
    { title: 'REQUEST', align: 'right', text: ({ requestBytes }) => mebibytes(requestBytes) },
    {
      title: `${periodName(snapshot)} PEAK`,
      shortTitle: 'PEAK',
      align: 'right',
      text: ({ peakBytes }) => mebibytes(peakBytes),
    },
    { title: 'RATIO', align: 'right', text: requestRatioText },
    ...(rows.some(({ oomKills }) => oomKills) ? [kills] : []),
    { title: 'STEP', text: shortStepText },
  ];
  const urgent = urgentPod(summaries, snapshot);
  const first =
    rows.find(({ summary }) => summary === urgent?.summary) ??
    rows.find(({ oomKills }) => oomKills) ??
    rows[0];
  const command = kubectl(
    ['evictrank', fullName({ cluster: first?.summary.workload.cluster, name })],
    snapshot,
  );
  const [verdict, consequence] = clustersLead(name, rows);
  return screenText(
    [...wrap(`${verdict}.`, layout).map(layout.colors.bold), ...wrap(consequence, layout)],
    table(columns, rows, layout),
    field('danger', urgent?.text, layout),
    stepLines('do', { command, effect: 'shows its week and its step in one cluster' }, layout),
  );
}

interface UrgentPod {
  readonly summary: WorkloadSummary;
  readonly text: string;
}

/** The week's figures don't show that a pod is being evicted or killed now. */
function urgentPod(summaries: readonly WorkloadSummary[], snapshot: Snapshot): UrgentPod | undefined {
  const urgent = snapshot.nodes.flatMap((node) =>
    node.pods.flatMap((ranked) => {
      const summary = summaryOfPod(ranked, snapshot);
      if (summary === undefined || !summaries.includes(summary)) return [];
      const { level, danger, word, reason } = podVerdict({ node, ranked }, summary, snapshot);
      if (level === 'safe' || danger === undefined) return [];
      const { cluster, namespace, name } = ranked.pod;
      return {
        summary,
        level,
        text: `${fullName({ cluster, name: `${namespace}/${name}` })}, ${word}: ${reason}`,
      };
    }),
  );
  return urgent.find(({ level }) => level === 'bad') ?? urgent[0];
}
