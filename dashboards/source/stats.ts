import {
  BigValueColorMode,
  BigValueGraphMode,
  BigValueJustifyMode,
  BigValueTextMode,
  ReduceDataOptionsBuilder,
  VizOrientation,
  VizTextDisplayOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { fillOf, mappings, type Shown, thresholds, type Worded } from './look.ts';
import { common, type PanelSpec, query, refIdAt } from './panels.ts';
import { labeled } from './queries.ts';

interface Stat extends Omit<PanelSpec, 'height'> {
  readonly height?: number;
  readonly expr: string;
  /** Name of each series, if there is more than one. */
  readonly legend?: string;
  readonly shown?: Worded;
}

function emptyStat(spec: Omit<Stat, 'expr'>): StatBuilder {
  return (
    common(new StatBuilder(), { height: 4, ...spec })
      .graphMode(BigValueGraphMode.None)
      .colorMode(BigValueColorMode.Value)
      .justifyMode(BigValueJustifyMode.Center)
      // Names above the values, because next to them they become too small to read.
      .wideLayout(false)
      .reduceOptions(new ReduceDataOptionsBuilder().calcs(['lastNotNull']).values(false).fields(''))
  );
}

/** One number, or one per series, at the end of the time range. */
export function stat({ expr, legend, shown, ...spec }: Stat): StatBuilder {
  const panel = emptyStat(spec).withTarget(
    query('A', expr)
      .instant()
      // Grafana shows this name only if there are several values.
      .legendFormat(legend ?? '{{cluster}}'),
  );
  if (legend !== undefined) panel.textMode(BigValueTextMode.ValueAndName);
  return shown === undefined ? panel : panel.mappings(mappings(shown));
}

/** The sum over all steps of the time range. */
export function rangeTotal({ expr, ...spec }: Stat): StatBuilder {
  return emptyStat(spec)
    .withTarget(query('A', expr).range())
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(['sum']).values(false).fields(''));
}

interface Named {
  /** It may hold labels: `{{pod}}`. */
  readonly name: string;
  readonly expr: string;
}

type Several<Value> = Omit<Stat, 'expr'> & { readonly values: readonly Value[] };

/** The numbers of several queries, each with its name. */
export function statRow({ values, ...spec }: Several<Named>): StatBuilder {
  const panel = emptyStat(spec).textMode(BigValueTextMode.ValueAndName).orientation(VizOrientation.Vertical);
  for (const [i, { name, expr }] of values.entries())
    panel.withTarget(query(refIdAt(i), expr).instant().legendFormat(name));
  return panel;
}

/** A tile with a text for each query that has an answer. */
export function tileRow({ values, ...spec }: Several<Named & Shown[string]>): StatBuilder {
  const numbered = values.map(({ name, expr }, i) => ({ name, expr: `0 * (${expr}) + ${i}` }));
  return statRow({ ...spec, values: numbered })
    .mappings(mappings(filled(Object.fromEntries(values.entries()))))
    .colorMode(BigValueColorMode.BackgroundSolid)
    .thresholds(thresholds('plain', fillOf));
}

const filled = (shown: Worded): Shown =>
  Object.fromEntries(
    Object.entries(shown).map(([value, { text, color = 'text' }]) => [value, { text, color: fillOf(color) }]),
  );

/** Its color fills the panel. */
export function tile({ shown, ...spec }: Stat): StatBuilder {
  return stat({ ...spec, ...(shown && { shown: filled(shown) }) })
    .colorMode(BigValueColorMode.BackgroundSolid)
    .thresholds(thresholds(spec.level ?? 'plain', fillOf));
}

export const textSizes = (namePixels: number, valuePixels: number): VizTextDisplayOptionsBuilder =>
  new VizTextDisplayOptionsBuilder().titleSize(namePixels).valueSize(valuePixels);

/** A tile for each series, one below the other, in the order of the query. */
export function tileList(spec: Stat): StatBuilder {
  return tile(spec)
    .justifyMode(BigValueJustifyMode.Auto)
    .orientation(VizOrientation.Horizontal)
    .text(textSizes(13, 16));
}

/** The value of a label. Grafana does not show `noValue` in this mode, so a series has that text. */
export function nameStat({
  label,
  ...spec
}: Stat & { readonly label: string; readonly noValue: string }): StatBuilder {
  const expr = `${spec.expr} or on () ${labeled('vector(1)', label, spec.noValue)}`;
  return stat({ ...spec, expr, legend: `{{cluster}} {{${label}}}` })
    .textMode(BigValueTextMode.Name)
    .text(textSizes(20, 20));
}
