// The chart has copies of the rules and dashboards, because Flux and git on Windows drop symbolic links.
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const chartReads = /(\.json|prometheusrule\.yaml)$/;

/** Replaces the chart's copy of `alerts` or `dashboards`. */
export function copyToChart(folder) {
  const copy = join(root, 'deploy/helm/evictrank/files', folder);
  rmSync(copy, { recursive: true, force: true });
  for (const name of readdirSync(join(root, folder), { recursive: true })) {
    if (chartReads.test(name)) cpSync(join(root, folder, name), join(copy, name));
  }
}
