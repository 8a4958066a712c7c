// Writes the rule files in alerts/. Exit codes: 0 done, 1 a file differs or can't be written, 2 bad usage.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { chartTemplate } from './alerts/chart-template.ts';
import { copyToChart } from './chart-files.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

const command = new Command('build:alerts')
  .description('Write the rule files and the PrometheusRule manifests.')
  .option('--out <DIRECTORY>', 'directory to write to', join(root, 'alerts'))
  .option('--check', 'write nothing; fail if a file differs')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
const { out, check } = command.parse().opts();

for (const { name, text } of allFiles()) (check ? compare : write)(join(out, name), text);
if (out === join(root, 'alerts')) {
  // The demo's first dashboard counts the ratio alerts, so they can't wait five minutes for an evaluation.
  const demoRules = printed('--team-label=team').replace('interval: 5m', 'interval: 15s');
  (check ? compare : write)(join(root, 'deploy/compose/demo.rules.yaml'), demoRules);
}
if (!check && out === join(root, 'alerts')) copyToChart('alerts');

function printed(...args) {
  return execFileSync(process.execPath, [join(root, 'dist/main.js'), 'alerts', ...args], {
    encoding: 'utf8',
  });
}

function allFiles() {
  return Object.entries({
    'evictrank.rules.yaml': printed(),
    'recording.rules.yaml': printed('--output=recording'),
    'prometheusrule.yaml': printed('--output=prometheusrule'),
    // The chart replaces both names with the namespaces from its values.
    'team-prometheusrule.yaml': printed(
      '--output=prometheusrule',
      '--namespace=TEAM',
      '--namespace=NAMESPACES',
    ),
    'chart-template.json': chartTemplate(),
  }).map(([name, text]) => ({ name, text }));
}

function compare(path, text) {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  console.error(`${path} differs from what src/show/alerts builds: run the command without --check`);
  process.exitCode = 1;
}

function write(path, text) {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  } catch (error) {
    console.error(`Cannot write ${path}: ${error.message} (choose another directory with --out)`);
    process.exit(1);
  }
}
