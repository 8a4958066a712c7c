import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { diskNode } from '../../../demo/cluster/disk-incident.ts';

const withLabel = (name: string, value: string) => `label_replace(vector(1), "${name}", "${value}", "", "")`;

/** Expressions for the alerts that the demo doesn't raise, so that their texts and links can be followed too. */
const forced: Readonly<Record<string, string>> = {
  EvictrankNodeNearDiskEviction: `0.02 * ${withLabel('node', diskNode)}`,
  EvictrankPodsEvicted: withLabel('node', caseNodes.underPressure),
  EvictrankNoSpareNode: 'vector(0)',
  EvictrankAbsent: 'vector(1)',
  EvictrankClusterAbsent: withLabel('cluster', 'north'),
  EvictrankRestarting: 'vector(4)',
  EvictrankStale: 'vector(0)',
  EvictrankInputsDisagree: 'vector(1)',
  EvictrankLabelsRenamed: withLabel('job', 'evictrank'),
};

export function rulesIn(file: string): { alert: string; expr: string; annotations: object }[] {
  return parse(readFileSync(file, 'utf8')).groups.flatMap(({ rules }: { rules: object[] }) => rules);
}

/** Writes the rules again with the label `forced: PREFIX`. They read evictrank's metrics with that prefix. */
export function prefixedAlerts(file: string, prefix: string, folder: string): void {
  const rules = rulesIn(file).map((rule) => ({ ...rule, labels: { forced: prefix } }));
  const text = JSON.stringify({ groups: [{ name: prefix, rules }] }, (_, value) =>
    typeof value === 'string' ? value.replaceAll(/\bevictrank_/g, `${prefix}_evictrank_`) : value,
  );
  writeFileSync(join(folder, `${prefix}.yaml`), text);
}

/** Writes these alerts with the label `forced`. Returns the path. */
export function forcedAlerts(file: string, folder: string): string {
  const rules = rulesIn(file).flatMap(({ alert, annotations }) =>
    alert in forced ? { alert, expr: forced[alert], labels: { forced: 'true' }, annotations } : [],
  );
  const path = join(folder, 'forced.yaml');
  writeFileSync(path, stringify({ groups: [{ name: 'forced', rules }] }));
  return path;
}
