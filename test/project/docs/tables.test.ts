import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { filesWithAddresses, fillAddresses } from '../../../scripts/docs/address.ts';
import { docTables, fillTables } from '../../../scripts/docs/tables.ts';
import { collectors } from '../../../src/show/check/collectors.ts';

const homes: Readonly<Record<string, string>> = {
  unpublished: 'README.md',
  commands: 'docs/reference/commands.md',
  metrics: 'docs/reference/metrics.md',
  options: 'docs/reference/settings.md',
  inputs: 'docs/reference/input-tables.md',
  collectors: 'docs/reference/inputs.md',
  extras: 'docs/reference/input-tables.md',
  schedule: 'docs/reference/input-tables.md',
  review_inputs: 'docs/reference/input-tables.md',
  values: 'deploy/helm/evictrank/README.md',
  operations: 'docs/reference/api.md',
};

describe('the docs', () => {
  it('include every table', () => {
    expect(new Set(Object.keys(homes))).toEqual(new Set(Object.keys(docTables)));
  });

  it.each(Object.entries(homes))(
    'show the table of %s as generated from the code (npm run build:docs)',
    (name, file) => {
      const text = readFileSync(file, 'utf8');
      expect(text).toContain(`<!-- table: ${name} -->`);
      expect(fillTables(text)).toBe(text);
    },
  );

  it('include the values for kube-prometheus-stack that check prints (npm run build:docs)', () => {
    const file = readFileSync('deploy/collectors/kube-prometheus-stack.values.yaml', 'utf8');
    expect(file).toBe(collectors.kubePrometheusStack.settings());
  });

  it('use the owner from package.json in every address (npm run build:docs)', () => {
    const files = filesWithAddresses();
    expect(files).toEqual(expect.arrayContaining(['CONTRIBUTING.md', 'deploy/helm/evictrank/values.yaml']));
    for (const file of files) {
      const text = readFileSync(file, 'utf8');
      expect(fillAddresses(text), file).toBe(text);
    }
  });

  it('have no outdated or unknown tables', () => {
    expect(fillTables('<!-- table: metrics -->\nold\n<!-- end -->')).toContain(
      'evictrank_pod_eviction_risk_rank',
    );
    expect(() => fillTables('<!-- table: nothing -->\n<!-- end -->')).toThrow('unknown table "nothing"');
  });
});
