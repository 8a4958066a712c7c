/**
 * How many pods ran at once in each hour. Each template stores the number of its controller, and that of its possible family,
 * so the highest among a workload's templates is the workload's own. Most numbers are 1, which is not stored.
 */

import type { Steps } from '../../base/foundation/steps.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import { joinKey, podKey } from '../cluster/names/keys.ts';
import { possibleFamilyOf } from '../cluster/workloads/run-family.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import type { ColumnName } from '../inputs/ledger/ledger-columns.ts';
import { instantBits } from '../inputs/ledger/running-instants.ts';
import type { HourlySeries } from '../inputs/queries/hours.ts';
import type { LabelKeys } from '../inputs/queries/scope.ts';
import { containersText } from './families.ts';
import { higherHours, listHours, peakAt, raise } from './hour-rows.ts';
import { isService, type Ledger, type Template, templateAt } from './ledger.ts';
import { requestOfSpec } from './pod-peaks.ts';
import { livesIn, type PeakAnswers } from './record-peaks.ts';
import type { RunningKeys } from './running-keys.ts';

/** The pods that are counted together. Both lists have an entry for each hour. */
interface Group {
  readonly column: ColumnName;
  readonly templates: Set<Template>;
  /** The number of pods that ran for the whole hour. */
  readonly whole: number[];
  /** The number of other pods at each instant. */
  readonly atInstants: (number[] | undefined)[];
}

/** A large cluster is read in parts, which split its workloads. So the pods are tallied first, and recorded after the last part. */
export interface PodTally {
  readonly hours: HourRange;
  readonly groups: Map<string, Group>;
}

function groupsOf({ groups }: PodTally, template: Template): readonly Group[] {
  const { spec } = template;
  const creator = { cluster: spec.cluster, namespace: spec.namespace, ...spec.creator };
  const family = isService(template) ? undefined : possibleFamilyOf(creator);
  function join(column: ColumnName, key: string): Group {
    const group = groups.getOrInsertComputed(joinKey(column, key), () => ({
      column,
      templates: new Set<Template>(),
      whole: [],
      atInstants: [],
    }));
    group.templates.add(template);
    return group;
  }
  // An operator's roles differ in their containers, and the families of one name in their requests.
  const own = join('pods', joinKey(workloadKeyText(creator), spec.stem && containersText(template)));
  return family ? [own, join('runs', joinKey(workloadKeyText(family), `${requestOfSpec(spec)}`))] : [own];
}

interface CountAnswers extends PeakAnswers {
  /** The answer to `runningInstants`, and its labels. */
  readonly instants: readonly HourlySeries[];
  readonly instantKeys: LabelKeys;
  readonly running: RunningKeys;
}

/** Other work gets a turn after this many pods, which take about 20 ms. */
const podsAtOnce = 2_000;

/** Adds the pods of one part. Their peaks must be recorded first. */
export function* tallyPods({ pods }: Ledger, tally: PodTally, answers: CountAnswers): Steps<void> {
  const instantsOf = Map.groupBy(answers.instants, (series) => podKey(series, answers.instantKeys) ?? '');
  const known = new Map<Template, readonly Group[]>();
  for (const [index, series] of answers.podPeaks.entries()) {
    if (index % podsAtOnce === 0) yield;
    const key = podKey(series, answers.keys) ?? '';
    const named = pods.get(key);
    const bitsByHour = new Map(
      instantsOf.get(key)?.flatMap(({ hours, values }) => hours.map((hour, i) => [hour, values[i] ?? 0])),
    );
    for (const hour of series.hours) {
      const life = named && livesIn(named, hour).at(-1);
      const template = life && templateAt(life, hour);
      if (!life || !template) continue;
      const [at, bits] = [hour - tally.hours.first, bitsByHour.get(hour)];
      // A pod without an answer ran for the whole hour, unless it came and went between two instants.
      const isWhole = bits === undefined && ((life.lastMeasuredHour ?? 0) > hour || answers.running.has(key));
      for (const group of known.getOrInsertComputed(template, () => groupsOf(tally, template))) {
        if (isWhole) group.whole[at] = (group.whole[at] ?? 0) + 1;
        if (bits) group.atInstants[at] = withBits(group.atInstants[at], bits);
      }
    }
  }
}

function withBits(counts: readonly number[] | undefined, bits: number): number[] {
  return Array.from({ length: instantBits }, (_, bit) => (counts?.[bit] ?? 0) + ((bits >> bit) & 1));
}

export function recordPodCounts({ rows }: Ledger, { hours, groups }: PodTally): void {
  for (const { column, templates, whole, atInstants } of groups.values()) {
    // A replica overlaps the one that it replaces, so the number of a service must hold at two instants.
    const place = [...templates].every(isService) ? -2 : -1;
    for (let hour = hours.first; hour <= hours.last; hour++) {
      const others = atInstants[hour - hours.first]?.sort((a, b) => a - b).at(place) ?? 0;
      const pods = (whole[hour - hours.first] ?? 0) + others;
      for (const template of pods > 1 ? templates : []) {
        if (!template.podPeaks || Number.isNaN(peakAt(template.podPeaks, hour))) continue;
        template.writes++;
        raise(template.columns.getOrInsertComputed(column, rows.take), hour, pods);
      }
    }
  }
}

/**
 * Returns the most pods at once in each hour of the window, oldest first.
 * @param measured the workload's hourly peaks.
 */
export function podCountsOf(
  templates: readonly Template[],
  { measured, window, isFamily }: { measured: readonly number[]; window: HourRange; isFamily: boolean },
): number[] {
  const names: readonly ColumnName[] = isFamily ? ['pods', 'runs'] : ['pods'];
  return templates
    .flatMap(({ columns }) => names.flatMap((name) => columns.get(name) ?? []))
    .reduce(
      (counts, row) => higherHours(counts, listHours(row, window)),
      measured.map((bytes) => Number(bytes >= 0)),
    );
}
