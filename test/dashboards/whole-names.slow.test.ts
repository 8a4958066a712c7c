/** Long names in the tables, as Grafana's own code shows them. */
import type { Field } from '@grafana/data';
import { expect, test } from 'vitest';
import { podTableTitle } from '../../dashboards/source/pod-tables.ts';
import { buildOrdinaryCluster } from '../ordinary/cluster.ts';
import { nameStyles } from '../ordinary/node-names.ts';
import { framesFor } from './frames.ts';
import { boards, grafana, panelOf, panelsOf } from './shown.ts';

test.each(nameStyles)(
  'the main table shows whole names for %s, except that nodes of GKE keep their end',
  async (style) => {
    const { pods } = buildOrdinaryCluster({ nowMs: 0, style });
    const panel = panelOf('workloads.json', podTableTitle);
    const series = pods.map(({ namespace, name, node = '' }) => ({
      metric: { namespace, pod: name, node },
      samples: [[0, 1] as const],
    }));
    const answers = panel.targets.map((target) => ({ target, series }));
    const [frame] = await framesFor(grafana, panel, { answers, theme: grafana.createTheme() });
    for (const label of ['node', 'pod'] as const) {
      const { values, display, config } = (frame?.fields ?? []).find(
        ({ name }) => name === label,
      ) as Field<string>;
      const shown = values.map((name) => display?.(name).text ?? name);
      expect(new Set(shown).size).toBe(new Set(values).size);
      if (style === 'gke' && label === 'node') expect(shown.filter(({ length }) => length > 30)).toEqual([]);
      else expect(shown).toEqual(values);
      expect(values).toEqual(series.map(({ metric }) => metric[label]));
      expect(config.links?.[0]?.url).toMatch(/(var-node=|\/pods\/.*\/)\$\{__value\.raw\}/);
    }
  },
);

test('no link reads the shown text of a shortened column', () => {
  for (const { fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
    const overrides = fieldConfig.overrides.map((one) => JSON.stringify(one));
    for (const shortened of overrides.filter((one) => one.includes('"type":"regex"')))
      expect(overrides.join()).not.toContain(`fields[\\"${JSON.parse(shortened).matcher.options}\\"]`);
  }
});
