/** Reads the earlier hours of a few workloads with the ledger's own queries, so that they can be judged like the window's. */

import pLimit from 'p-limit';
import { finishInBackground } from '../../base/foundation/background.ts';
import { compareText } from '../../base/foundation/text.ts';
import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher, quoteRegex } from '../../base/prometheus/promql.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { possibleFamilyOf } from '../../rank/cluster/workloads/run-family.ts';
import { findKills } from '../../rank/inputs/incidents/kill-series.ts';
import {
  askInPeriods,
  chunksOf,
  fewNamesBytes,
  type Question,
} from '../../rank/inputs/queries/ask-in-parts.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import { type NamesInNamespace, namesLookup } from '../../rank/inputs/workloads/named-peaks.ts';
import { type EarlierTemplate, hourlyKillOf, joinTemplates } from '../../rank/ledger/earlier-templates.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { killsByTemplate, recordKills } from '../../rank/ledger/kills.ts';
import { createLedger, type Ledger, minAgeHours, type Template } from '../../rank/ledger/ledger.ts';
import { ownerOfTemplate } from '../../rank/ledger/workloads.ts';
import { readUsage } from '../ledger/read-usage.ts';
import { hoursFor, type Part } from '../ledger/selection.ts';

export interface SoughtHours extends NamesInNamespace {
  /** About how many pods run at once. */
  readonly pods: number;
  /** False if no series of these pods names an OOM kill. */
  readonly mayHaveKills: boolean;
}

export interface HoursSearch extends Question {
  readonly usage: UsageSource;
  readonly hours: HourRange;
}

/** Managed stores limit the range of a query. */
const weekHours = 168 - minAgeHours;
/** The answers about this many pods are small enough to read all their weeks at once. */
const maxPodsSideBySide = 200;

/** Returns the templates of the pods that had each of these names. @throws PrometheusError */
export async function readEarlierHours<Sought extends SoughtHours>(
  wanted: readonly Sought[],
  search: HoursSearch,
): Promise<ReadonlyMap<Sought, readonly EarlierTemplate[]>> {
  const found = new Map<Sought, readonly EarlierTemplate[]>();
  for (const some of batchesOf(wanted)) {
    const pods = some.reduce((sum, one) => sum + one.pods, 0);
    const ranges = rangesOf(hoursIn(search.hours), Math.min(weekHours, hoursFor(pods)));
    const parts = await pLimit(pods > maxPodsSideBySide ? 1 : ranges.length || 1).map(ranges, (range) =>
      // The ranges overlap, because a pod seems new in the first hours of a read.
      askInPeriods(range, ({ first, last }) =>
        readRange(some, { ...search, hours: { first: first - minAgeHours, last } }),
      ),
    );
    const weeks = parts.flat();
    for (const one of some)
      found.set(
        one,
        joinTemplates(
          weeks.flatMap((week) => week.get(one) ?? []),
          search.hours,
        ),
      );
  }
  return found;
}

/** The names of one batch end alike, and fit into one query. */
function batchesOf<Sought extends SoughtHours>(wanted: readonly Sought[]): Sought[][] {
  return [...Map.groupBy(wanted, ({ end }) => end)].flatMap(([end, alike]) => {
    const byText = Map.groupBy(alike, ({ namespace, prefix }) => `${namespace}/${prefix}`);
    return chunksOf([...byText.keys()].sort(compareText), fewNamesBytes - end.length).map((texts) =>
      texts.flatMap((text) => byText.get(text) ?? []),
    );
  });
}

function partOf(wanted: readonly SoughtHours[]): Part {
  const prefixes = new Set(wanted.map(({ prefix }) => quoteRegex(prefix)));
  return {
    namespaces: [...new Set(wanted.map(({ namespace }) => namespace))],
    pods: (label) => [labelMatcher(label, '=~', `(?:${[...prefixes].join('|')})${wanted[0]?.end}`)],
  };
}

async function readRange<Sought extends SoughtHours>(
  wanted: readonly Sought[],
  search: HoursSearch,
): Promise<ReadonlyMap<Sought, readonly EarlierTemplate[]>> {
  const { hours, scope } = search;
  const client = forHistory(search.client);
  const ledger = createLedger((hours.last - hours.first) * hourMs);
  const withLock = pLimit(1);
  const suspects = wanted.filter(({ mayHaveKills }) => mayHaveKills);
  const period = {
    sinceMs: (hours.first - 1) * hourMs,
    timeMs: Math.min(search.timeMs, hours.last * hourMs),
  };
  const [kills] = await Promise.all([
    suspects.length > 0 &&
      findKills({ client, scope, ...period, exactSinceMs: period.timeMs, ...partOf(suspects) }),
    readUsage(
      {
        ...search,
        client,
        ledger,
        running: new Set(),
        isLongLived: false,
        change: (steps) =>
          withLock(() => {
            const started = steps();
            return started && finishInBackground(started);
          }),
      },
      partOf(wanted),
    ),
  ]);
  if (kills) recordKills(ledger, { afterMs: 0, untilMs: 0 }, kills.steps);
  return templatesByName(ledger, wanted, hours);
}

function templatesByName<Sought extends SoughtHours>(
  ledger: Ledger,
  wanted: readonly Sought[],
  hours: HourRange,
): ReadonlyMap<Sought, readonly EarlierTemplate[]> {
  const namesOf = namesLookup(wanted);
  const templates = new Map<Sought, Set<Template>>();
  for (const [key, { lives }] of ledger.pods) {
    const [, namespace, name] = key.split(joinKey('', ''));
    for (const one of namesOf(namespace, name))
      for (const { template } of lives.flatMap(({ specs }) => specs))
        templates.getOrInsertComputed(one, () => new Set<Template>()).add(template);
  }
  const kills = killsByTemplate(ledger, -Infinity);
  function detached(template: Template): EarlierTemplate {
    const { spec } = template;
    const { kind, name } = ownerOfTemplate(ledger, template);
    return {
      ...template,
      // Thousands of runs with generated names share one template.
      spec: { ...spec, creator: possibleFamilyOf(spec.creator) ?? spec.creator },
      owner: { kind, name },
      kills: (kills.get(template) ?? []).map(hourlyKillOf),
    };
  }
  return new Map(
    templates.entries().map(([one, own]) => [one, joinTemplates([...own].map(detached), hours)]),
  );
}
