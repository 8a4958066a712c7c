import { options } from '../../src/base/config/options.ts';

export const chartSettingsFile = 'deploy/helm/evictrank/files/settings.yaml';

/** The names that the chart accepts in `config`. */
export function chartSettings(): string {
  const lines = Object.values(options).map(({ flag }) => `- ${flag}\n`);
  return `# The settings of the service. Written by \`npm run build:docs\`.\n${lines.sort().join('')}`;
}
