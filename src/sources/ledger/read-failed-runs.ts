/** Keeps the window's runs that failed for an unknown reason. Only namespaces with runs are searched, and each hour once. */

import { oneOf } from '../../base/prometheus/promql.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { askLacksEndReasons } from '../../rank/inputs/incidents/failed-runs.ts';
import { chunksOf } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import { type FailedRun, isService, windowAt } from '../../rank/ledger/ledger.ts';
import { findFailedRuns } from './failed-runs.ts';
import { completeHours, type LedgerReading, type ReadTarget } from './reading.ts';
import { minHours, scopeOfPart } from './selection.ts';

/** @throws PrometheusError */
export async function readFailedRuns(reading: LedgerReading, target: ReadTarget): Promise<void> {
  const { ledger, scope, change } = reading;
  const timeMs = target.evaluatedAtMs;
  const window = windowAt(ledger, timeMs);
  const { runs: known = [], searchedHours = new Map<string, number>() } = ledger.failures ?? {};
  const ofRuns = [...ledger.templates.values()].filter(
    (template) => !isService(template) && template.spec.creator.kind !== 'Node',
  );
  const namespaces = [...new Set(ofRuns.map(({ spec }) => spec.namespace))];
  const firstHourOf = (namespace: string): number =>
    Math.min(window.last, Math.max(window.first, searchedHours.get(namespace) ?? 0));
  const parts = target.selection.partsFor(minHours).filter(({ isOnlyPeaks }) => !isOnlyPeaks);
  const runs: FailedRun[] = [];
  for (const [hour, due] of Map.groupBy(namespaces, (namespace) => String(firstHourOf(namespace)))) {
    const question = { ...reading, timeMs, hours: { first: Number(hour), last: window.last } };
    if (!(await askLacksEndReasons(question))) continue;
    for (const part of parts) {
      for (const some of chunksOf(due)) {
        const ofPods = narrow(scopeOfPart(scope, 'ksm', part), [oneOf(scope.labels.ksm.namespace, some)]);
        runs.push(...(await findFailedRuns(question, ofPods)));
      }
    }
  }
  const earlier = known.filter(
    ({ namespace, hour }) => hour >= window.first && hour < firstHourOf(namespace),
  );
  const byPod = new Map(
    earlier.concat(runs).map((run) => [joinKey(run.cluster, run.namespace, run.name), run]),
  );
  const { last } = completeHours(reading, target);
  await change(() => {
    ledger.failures = {
      runs: [...byPod.values()],
      searchedHours: new Map(namespaces.map((namespace) => [namespace, last])),
    };
  });
}
