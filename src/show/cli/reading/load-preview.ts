/** Reads what `alerts --preview` needs: with `--namespace` only those namespaces, unless the others can change the answer. */

import { mayCutsCompete } from '../../../plan/review/new-requests.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { groupPods } from '../../../rank/ranking/workload-pods.ts';
import { readNeededNodes } from '../../../sources/load.ts';
import { previewTableExtras, ratioAlertExtras } from '../../../sources/refresher/extra-list.ts';
import type { Needs, PrometheusSource, SourceContext } from '../../../sources/source.ts';
import { modesOf } from '../../alerts/default-lines.ts';
import { previewAlerts } from '../../alerts/preview.ts';
import type { RuleSettings } from '../../alerts/promql.ts';
import { givenSettings, type Tuning } from '../../alerts/tuning.ts';
import { overRequestAlert } from '../../alerts/workload-alerts.ts';

interface PreviewQuestion {
  readonly settings: RuleSettings;
  readonly tuning: Tuning;
  /** False for JSON and YAML, which include the advised request increases. Those depend on the plan for all workloads. */
  readonly isTable: boolean;
}

/** @throws SourceError, PrometheusError, UnusableInputsError */
export async function loadPreview(
  source: PrometheusSource,
  question: PreviewQuestion,
  context: SourceContext,
): Promise<Snapshot> {
  const { namespaces } = question.settings;
  const extras = question.isTable ? previewTableExtras : ratioAlertExtras;
  const read = async (needs: Needs): Promise<Snapshot> =>
    (await readNeededNodes(source, context, { needsWindow: true, extras, ...needs })).snapshot;
  if (namespaces.length > 0 && question.isTable && !needsPeakRanks(question.tuning)) {
    const isAbout = ({ namespace }: Pod): boolean => namespaces.includes(namespace);
    const snapshot = await read({ subject: { namespaces }, isAbout });
    if (!dependsOnOtherCuts(snapshot, question)) return snapshot;
  }
  return read({});
}

function needsPeakRanks({ overrides, teams }: Tuning): boolean {
  return [overrides, ...teams.map((team) => team.overrides)].some(
    (given) => modesOf(givenSettings(overRequestAlert, [given])).exposed,
  );
}

/**
 * An alert about unused memory fires only if the request can safely be lowered. That may depend on the requests that are lowered
 * in other namespaces on the same nodes.
 */
function dependsOnOtherCuts(snapshot: Snapshot, { settings, tuning }: PreviewQuestion): boolean {
  const podsOf = groupPods(snapshot.nodes);
  const cutPods = new Set(
    previewAlerts(snapshot, settings, tuning)
      .flatMap(({ alerts }) => alerts.filter(({ reason }) => reason === 'unused'))
      .flatMap(
        ({ cluster, namespace, workloadKind: kind, workload: name }) =>
          podsOf.get(workloadKeyText({ cluster, namespace, kind, name })) ?? [],
      ),
  );
  for (const { workload, recommendedRequestBytes = Infinity, requestBytes = 0 } of snapshot.workloads) {
    const key = workloadKeyText(workload);
    if (recommendedRequestBytes < requestBytes && snapshot.plan?.get(key)?.status === 'unsafe')
      for (const ranked of podsOf.get(key) ?? []) cutPods.add(ranked);
  }
  return snapshot.nodes.some(
    (node) => node.pods.some((ranked) => cutPods.has(ranked)) && mayCutsCompete(node),
  );
}
