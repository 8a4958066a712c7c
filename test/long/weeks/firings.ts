/** Lets promtool evaluate the printed ratio alert over a week of scrapes, with its wait and its hold. */
import { parse } from 'yaml';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { failedChecks, inputSeries } from '../../show/alerts/timeline.ts';
import type { Calendar } from './calendar.ts';

/** One alert, as Alertmanager tells them apart: by its labels. */
export interface Firing {
  readonly workload: string | undefined;
  readonly team: string | undefined;
  readonly firstMs: number;
  readonly lastMs: number;
  /** How often it began to fire. */
  readonly starts: number;
}

interface RuleFile {
  readonly groups: readonly {
    readonly rules: readonly { readonly alert?: string; readonly expr: string }[];
  }[];
}

/** As long as the wait of the rule. */
const intervalMinutes = 30;
const interval = `${intervalMinutes}m`;
const firing = 'ALERTS{alertstate="firing"}';

const questions = {
  first: `min_over_time(timestamp(${firing})[8d:${interval}])`,
  last: `max_over_time(timestamp(${firing})[8d:${interval}])`,
  starts: `count_over_time((${firing} unless ${firing} offset ${interval})[8d:${interval}])`,
} as const;

/** @param scrapes one for each refresh, which is served until the next. */
export function firingsOf(
  ruleFile: string,
  scrapes: readonly string[],
  { startMs, endMs, refreshMs }: Calendar,
): Firing[] {
  const rules = (parse(ruleFile) as RuleFile).groups
    .flatMap((group) => group.rules)
    .filter(({ alert }) => alert === 'EvictrankWorkloadOverRequest')
    // The texts run queries at each evaluation.
    .map((rule) => ({ ...rule, annotations: {} }));
  const series = inputSeries(
    scrapes,
    rules.map(({ expr }) => expr).join('\n'),
    refreshMs / minuteMs / intervalMinutes,
  );
  const checks = Object.entries(questions).map(([name, expr]) => ({
    expr: `label_replace(${expr}, "_question", "${name}", "", "")`,
    eval_time: `${(endMs - startMs) / minuteMs}m`,
  }));
  const output = failedChecks({ rules, interval, series, checks });
  const answersTo = (name: keyof typeof questions): Map<string, number> => {
    const samples = output.matchAll(new RegExp(`\\{_question="${name}", (.*?)\\} ([^\\s,]+)`, 'g'));
    return new Map([...samples].map(([, labels = '', value]) => [labels, Number(value)]));
  };
  const [first, last] = [answersTo('first'), answersTo('last')];
  return [...answersTo('starts')].map(([labels, starts]) => ({
    workload: /\bworkload="(.*?)"/.exec(labels)?.[1],
    team: /\bteam="(.*?)"/.exec(labels)?.[1],
    firstMs: startMs + 1000 * Number(first.get(labels)),
    lastMs: startMs + 1000 * Number(last.get(labels)),
    starts,
  }));
}
