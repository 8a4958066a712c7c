import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parameterTable, readParameters } from '../../../src/alerts/classic/parameters.ts';
import { buildRuleFiles } from '../../../src/alerts/classic/rule-files.ts';

const run = (command: string, ...args: string[]) => spawnSync(command, args, { encoding: 'utf8' });
const built = buildRuleFiles(readParameters([]));

test.each(readdirSync('test/alerts/classic').filter((name) => name.endsWith('.yaml')))(
  'promtool passes %s',
  (name) => {
    const { status, stdout, stderr } = run('promtool', 'test', 'rules', `test/alerts/classic/${name}`);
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
    const out = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
    onTestFinished(() => rmSync(out, { recursive: true }));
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
