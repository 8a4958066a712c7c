import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { requireTool } from '../../../../demo/tools.ts';
import { buildRuleFiles } from '../../../../scripts/alerts/classic/rule-files.ts';
import { groupBy } from '../../../../src/base/foundation/maps.ts';
import { parameterTable, readParameters } from '../../../../src/show/alerts/classic/parameters.ts';

const run = (command: string, ...args: string[]) => spawnSync(command, args, { encoding: 'utf8' });
const built = buildRuleFiles(readParameters([]));

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

interface Case {
  readonly alert_rule_test?: readonly { readonly alertname: string }[];
}
interface Group {
  readonly rules: readonly { readonly alert?: string }[];
}

/**
 * Writes the cases of a file again, each without the alerts that it doesn't check. promtool would evaluate all of them at
 * every step. Returns the paths.
 */
function splitByAlerts(file: string): string[] {
  const folder = emptyFolder();
  const { rule_files, tests, ...settings } = parse(readFileSync(file, 'utf8'));
  expect(rule_files).toHaveLength(1);
  const text = readFileSync(join(dirname(file), rule_files[0]), 'utf8');
  expect(text, 'an alert that reads another must be kept with it').not.toContain('ALERTS');
  const groups: Group[] = parse(text).groups;
  const checkedBy = ({ alert_rule_test = [] }: Case) => [
    ...new Set(alert_rule_test.map(({ alertname }) => alertname)),
  ];
  return [...groupBy(tests as Case[], (one) => checkedBy(one).join()).values()].map((cases, index) => {
    const checked = cases.flatMap(checkedBy);
    const kept = groups.map((group) => ({
      ...group,
      rules: group.rules.filter(({ alert }) => alert === undefined || checked.includes(alert)),
    }));
    const [rules, path] = [join(folder, `${index}.rules.json`), join(folder, `${index}.test.json`)];
    writeFileSync(rules, JSON.stringify({ groups: kept }));
    writeFileSync(path, JSON.stringify({ ...settings, rule_files: [rules], tests: cases }));
    return path;
  });
}

test.each(readdirSync('test/show/alerts/classic').filter((name) => name.endsWith('.yaml')))(
  'promtool passes %s',
  (name) => {
    const files = splitByAlerts(`test/show/alerts/classic/${name}`);
    const { status, stdout, stderr } = run(requireTool('promtool'), 'test', 'rules', ...files);
    expect(status, stdout + stderr).toBe(0);
  },
);

test.each(['classic/evictrank.rules.yaml', 'classic/prometheusrule.yaml', 'standalone.rules.yaml'])(
  'alerts/%s matches its source (npm run build:alerts) and the runbook',
  (file) => {
    const text = readFileSync(`alerts/${file}`, 'utf8');
    expect(text).toBe(built.find(({ name }) => file.endsWith(name))?.text);
    const runbook = readFileSync('alerts/classic/RUNBOOK.md', 'utf8');
    for (const [, alert] of text.matchAll(/alert: (\w+)/g)) expect(runbook).toContain(`## ${alert}\n`);
  },
);

test.each(Object.entries(parameterTable))('the parameter %s changes the rules', (name, { schema }) => {
  const value = ['777', '0.77', 'other', 'a="b"', 'https://wiki.example'].find(
    (text) => schema.safeParse(text).success,
  );
  expect(buildRuleFiles(readParameters([`${name}=${value}`]))).not.toEqual(built);
});

describe('npm run build:alerts', () => {
  const build = (...args: string[]) => run(process.execPath, 'scripts/build-alerts.mjs', ...args);

  test('writes rules with --set to --out, and compares them with --check', () => {
    const out = emptyFolder();
    expect(build('--set=peakRatio=1.75', '--out', out).status).toBe(0);
    expect(readFileSync(join(out, 'evictrank.rules.yaml'), 'utf8')).toContain('> 1.75');
    expect(build('--set=peakRatio=2', '--out', out, '--check').status).toBe(1);
    expect(build('--set=peakRatio=1.75', '--out', out, '--check').status).toBe(0);
  });

  test('names every bad parameter', () => {
    expect(build('--set=peak=1', '--set=wasteBytes=much', '--check')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/peak: no such parameter\nwasteBytes: expected/),
    });
  });
});
