/** Evaluates rules over time with promtool, with their waits and holds. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { requireTool } from '../../../demo/tools.ts';
import type { ServedSnapshot } from '../../../src/explain/dangers/alert-state.ts';
import { createPodChooser } from '../../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { TextWriter } from '../../../src/show/service/metrics/text-writer.ts';

/** What the service exports for each snapshot; nothing while it is down. */
export function scrapesOf(served: readonly (ServedSnapshot | undefined)[], isCompact = false): string[] {
  const choosePods = isCompact ? createPodChooser() : undefined;
  const own = 'evictrank_build_info 1\nevictrank_cluster_up 1\n';
  const writer = new TextWriter({ reusesPieces: true });
  return served.map((one) =>
    one ? own + Array.from(renderSnapshot(one, 0, [], choosePods, writer), String).join('') : '',
  );
}

/**
 * The series whose names are in the expressions. promtool would spend most of its time on loading the others.
 * @param repeats for how many steps each scrape is served.
 */
export function inputSeries(scrapes: readonly string[], expressions: string, repeats = 1): object[] {
  const words = new Set(expressions.match(/[\w:]+/g));
  if (words.has('__name__')) throw new Error('a rule selects series by __name__, so it may need all of them');
  const found = new Map<string, string[]>();
  for (const [step, text] of scrapes.entries()) {
    for (const [, series = '', name = '', value = ''] of text.matchAll(/^(([\w:]+).*) (\S+)$/gm)) {
      if (!words.has(name)) continue;
      const values = found.get(series) ?? scrapes.map(() => 'stale');
      values[step] = value;
      found.set(series, values);
    }
  }
  return [...found].map(([series, values]) => ({
    series,
    values: values.flatMap((value) => Array(repeats).fill(value)).join(' '),
  }));
}

export interface RuleTest {
  readonly rules: readonly object[];
  readonly interval: string;
  readonly series: readonly object[];
  readonly checks: readonly object[];
}

/** What promtool prints, which includes the result of each failed check. */
export function failedChecks({ rules, interval, series, checks }: RuleTest): string {
  const files = {
    'rules.json': { groups: [{ name: 'one', rules }] },
    'test.json': {
      rule_files: ['rules.json'],
      evaluation_interval: interval,
      tests: [{ interval, input_series: series, promql_expr_test: checks }],
    },
  };
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-timeline-'));
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder, name), JSON.stringify(content));
  const { status, stdout, stderr } = spawnSync(requireTool('promtool'), [
    'test',
    'rules',
    join(folder, 'test.json'),
  ]);
  rmSync(folder, { recursive: true });
  const output = `${stdout}${stderr}`;
  if (status !== 0 && !output.includes('got: {')) throw new Error(output);
  return output;
}

/** By the content of the test. The default and the compact metrics often give a rule the same series. */
const results = new Map<string, readonly number[]>();

function failedSteps(test: RuleTest): readonly number[] {
  const key = JSON.stringify(test);
  const steps =
    results.get(key) ?? [...failedChecks(test).matchAll(/got: \{\} (\S+)/g)].map(([, step]) => Number(step));
  results.set(key, steps);
  return steps;
}

/** The first and the last step of each period in which the alert fires. */
export function firingSteps(
  rules: string,
  alert: string,
  scrapes: readonly string[],
  stepMinutes = 1,
): number[][] {
  const all: { alert: string; expr: string }[] = parse(rules).groups.flatMap(
    (group: { rules: unknown[] }) => group.rules,
  );
  const chosen = all.filter((rule) => rule.alert === alert);
  if (chosen.length === 0) throw new Error(`the rules have no alert ${alert}`);
  const series = inputSeries(scrapes, chosen.map(({ expr }) => expr).join('\n'));
  const interval = `${stepMinutes}m`;
  // promtool prints results only for a failed check, so each step claims that nothing fires.
  const checks = scrapes.map((_, step) => ({
    expr: `count(ALERTS{alertstate="firing"}) * 0 + ${step}`,
    eval_time: `${step * stepMinutes}m`,
  }));
  const steps = failedSteps({ rules: chosen, interval, series, checks });
  const lasts = steps.filter((step) => !steps.includes(step + 1));
  return steps.filter((step) => !steps.includes(step - 1)).map((first, i) => [first, lasts[i] as number]);
}
