/** Evaluates rules over time with promtool, with their waits and holds. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { ServedSnapshot } from '../../src/dangers/alert-state.ts';
import { createPodChooser } from '../../src/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';

/** What the service exports for each snapshot; nothing while it is down. */
export function scrapesOf(served: readonly (ServedSnapshot | undefined)[], isCompact = false): string[] {
  const choosePods = isCompact ? createPodChooser() : undefined;
  const own = 'evictrank_build_info 1\nevictrank_cluster_up 1\n';
  return served.map((one) => (one ? own + [...renderSnapshot(one, 0, [], choosePods)].join('') : ''));
}

function inputSeries(scrapes: readonly string[]): object[] {
  const found = new Map<string, string[]>();
  for (const [step, text] of scrapes.entries()) {
    for (const [, series = '', value = ''] of text.matchAll(/^(\w.*) (\S+)$/gm)) {
      const values = found.get(series) ?? scrapes.map(() => 'stale');
      values[step] = value;
      found.set(series, values);
    }
  }
  return [...found].map(([series, values]) => ({ series, values: values.join(' ') }));
}

/** The first and the last step of each period in which the alert fires. */
export function firingSteps(
  rules: string,
  alert: string,
  scrapes: readonly string[],
  stepMinutes = 1,
): number[][] {
  const all: { alert: string }[] = parse(rules).groups.flatMap((group: { rules: unknown[] }) => group.rules);
  const interval = `${stepMinutes}m`;
  // promtool prints results only for a failed check, so each step claims that nothing fires.
  const checks = scrapes.map((_, step) => ({
    expr: `count(ALERTS{alertstate="firing"}) * 0 + ${step}`,
    eval_time: `${step * stepMinutes}m`,
  }));
  const files = {
    'rules.json': { groups: [{ name: 'one', rules: all.filter((rule) => rule.alert === alert) }] },
    'test.json': {
      rule_files: ['rules.json'],
      evaluation_interval: interval,
      tests: [{ interval, input_series: inputSeries(scrapes), promql_expr_test: checks }],
    },
  };
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-timeline-'));
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder, name), JSON.stringify(content));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', join(folder, 'test.json')]);
  rmSync(folder, { recursive: true });
  const output = `${stdout}${stderr}`;
  const steps = [...output.matchAll(/got: \{\} (\S+)/g)].map(([, step]) => Number(step));
  if (status !== 0 && steps.length === 0) throw new Error(output);
  const lasts = steps.filter((step) => !steps.includes(step + 1));
  return steps.filter((step) => !steps.includes(step - 1)).map((first, i) => [first, lasts[i] as number]);
}
