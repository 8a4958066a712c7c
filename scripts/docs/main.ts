import { readFileSync, writeFileSync } from 'node:fs';
import { collectors } from '../../src/show/check/collectors.ts';
import { filesWithAddresses, fillAddresses } from './address.ts';
import { chartSettings, chartSettingsFile } from './chart-settings.ts';
import { fillTables } from './tables.ts';

/** Files whose tables come from the code. */
const files = [
  'README.md',
  'docs/reference/commands.md',
  'docs/reference/metrics.md',
  'docs/reference/settings.md',
  'docs/reference/inputs.md',
  'docs/reference/input-tables.md',
  'deploy/helm/evictrank/README.md',
  'docs/reference/api.md',
];

for (const file of files) update(file, fillTables);
// For `helm --values`.
update('deploy/collectors/kube-prometheus-stack.values.yaml', () =>
  collectors.kubePrometheusStack.settings(),
);
update(chartSettingsFile, chartSettings);
for (const file of filesWithAddresses()) {
  update(file, fillAddresses);
}

function update(file: string, change: (text: string) => string): void {
  const before = readFileSync(file, 'utf8');
  const after = change(before);
  if (after === before) return;
  writeFileSync(file, after);
  process.stdout.write(`${file} updated\n`);
}
