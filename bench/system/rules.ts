import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { hourMs } from '../../demo/cluster/units.ts';
import { endMs } from './cluster.ts';
import { durationMs } from './duration.ts';
import { ask, cpuSecondsFor } from './prometheus-cpu.ts';

interface RuleFile {
  readonly groups: readonly {
    readonly interval?: string;
    readonly rules: readonly { readonly expr: string }[];
  }[];
}

/** That of kube-prometheus-stack. */
const defaultInterval = '30s';
const maxEvaluations = 5;

/** The CPU seconds of Prometheus for an hour of a file in `alerts/`: each group's expressions, at its interval. */
export async function measureRules(url: string, file: string): Promise<number> {
  const { groups } = parse(
    readFileSync(new URL(`../../alerts/${file}`, import.meta.url), 'utf8'),
  ) as RuleFile;
  let seconds = 0;
  for (const { interval = defaultInterval, rules } of groups) {
    const perHour = hourMs / durationMs(interval);
    const evaluate = async (): Promise<void> => {
      for (const { expr } of rules) await ask(url, { query: expr, times: { time: endMs / 1000 } });
    };
    seconds += perHour * (await cpuSecondsFor(url, evaluate, Math.min(perHour, maxEvaluations)));
  }
  return seconds;
}
