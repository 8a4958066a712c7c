import { PanelBuilder as BarGaugeBuilder } from '@grafana/grafana-foundation-sdk/bargauge';
import {
  BarAlignment,
  BarGaugeDisplayMode,
  BarGaugeNamePlacement,
  GraphDrawStyle,
  GraphThresholdsStyleConfigBuilder,
  GraphThresholdsStyleMode,
  LegendDisplayMode,
  LegendPlacement,
  ReduceDataOptionsBuilder,
  SortOrder,
  StackingConfigBuilder,
  StackingMode,
  TooltipDisplayMode,
  VisibilityMode,
  VizLegendOptionsBuilder,
  VizOrientation,
  VizTextDisplayOptionsBuilder,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import {
  type DynamicConfigValue,
  FieldColorBuilder,
  FieldColorModeId,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder, PromQueryFormat } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries';
import { colors, type Level, lineColors, type Shown, thresholds } from './look.ts';

export const datasource = { type: 'prometheus', uid: `\${${'datasource'}}` } as const;

export const week = '7d';
/** No series has the length of the data, so the descriptions say it. */
export const theWindow = 'the window (7 days by default, or less if Prometheus has less data)';
/** Points for a week. Grafana would ask for one per pixel. */
export const hoursOfWeek = 7 * 24;
/** A shorter step may have no scrape. */
export const minStep = '2m';

/** Fields of every panel. */
export interface PanelSpec {
  /** Unique in its dashboard, because the panel's id and the links to it depend on it. */
  readonly title: string;
  readonly description: string;
  /** Shown instead of "No data": why the panel may be empty. Stats and bars shrink it to one line, so keep it short there. */
  readonly noValue?: string;
  /** Columns of the 24 of the grid. */
  readonly width: number;
  /** Grid rows of 38 px. */
  readonly height: number;
  readonly unit?: string;
  readonly decimals?: number;
  readonly level?: Level;
}

/** The part that the builders of all kinds of panels have in common. */
interface CommonBuilder {
  title(text: string): unknown;
  description(text: string): unknown;
  noValue(text: string): unknown;
  datasource(reference: typeof datasource): unknown;
  span(columns: number): unknown;
  height(rows: number): unknown;
  unit(unit: string): unknown;
  decimals(count: number): unknown;
  thresholds(steps: ReturnType<typeof thresholds>): unknown;
}

/** For bytes, Grafana chooses three digits, much like the web UI. */
export function decimalsOf(unit = 'none'): number | undefined {
  if (unit === 'bytes') return undefined;
  return unit === 'none' ? 0 : 1;
}

export function common<Builder extends CommonBuilder>(panel: Builder, spec: PanelSpec): Builder {
  panel.title(spec.title);
  panel.description(spec.description);
  panel.noValue(spec.noValue ?? 'No data from evictrank');
  panel.datasource(datasource);
  panel.span(spec.width);
  panel.height(spec.height);
  panel.unit(spec.unit ?? 'none');
  const decimals = spec.decimals ?? decimalsOf(spec.unit);
  if (decimals !== undefined) panel.decimals(decimals);
  panel.thresholds(thresholds(spec.level ?? 'plain'));
  return panel;
}

export const refIdAt = (index: number): string => String.fromCharCode(65 + index);

export function query(refId: string, expr: string): DataqueryBuilder {
  return new DataqueryBuilder().refId(refId).expr(expr);
}

/** A query at the end of the time range, one row per series. */
export function tableQuery(refId: string, expr: string): DataqueryBuilder {
  return query(refId, expr).instant().format(PromQueryFormat.Table);
}

export function fixedColor(color: string): DynamicConfigValue {
  return { id: 'color', value: { mode: 'fixed', fixedColor: color } };
}

/** The names under a graph, in one line. */
export const legendLine = (...calcs: readonly string[]): VizLegendOptionsBuilder =>
  new VizLegendOptionsBuilder()
    .displayMode(LegendDisplayMode.List)
    .placement(LegendPlacement.Bottom)
    .showLegend(true)
    .calcs([...calcs]);

/** Colors and display names of series with known names. */
function namedSeries(shown: Shown = {}): (readonly [name: string, look: DynamicConfigValue[]])[] {
  return Object.entries(shown).map(([name, { text, color }]) => [
    name,
    [{ id: 'displayName', value: text }, { id: 'noValue', value: '–' }, fixedColor(color)],
  ]);
}

interface Leading {
  readonly legend: string;
  readonly expr: string;
  /** One value for each series, which is cheaper than its highest one. */
  readonly orderedBy?: string;
}

interface TimeSeries extends PanelSpec {
  /** Legend → query; a legend may hold labels: `{{node}}`. */
  readonly lines?: Readonly<Record<string, string>>;
  /** Of this query, only the series with the highest values in the time range are drawn; of a headroom, the lowest. */
  readonly leading?: Leading;
  readonly style?: 'line' | 'area' | 'bars';
  /** Series name → look. */
  readonly shown?: Shown;
  /** End of a series name → color, for names that start with their cluster. */
  readonly colorsByEnding?: Readonly<Record<string, string>>;
  /** Low values are the dangerous ones: the legend starts with them, the axis includes 0, and below it is red. */
  readonly isHeadroom?: boolean;
}

interface Line {
  readonly legend: string;
  readonly expr: string;
  readonly color?: string;
}

/**
 * One query for each place, because Grafana can give a color to a query, but has no palette without red and green.
 * A place is a value, which tied series share: `topk` may break a tie differently in each query.
 */
function leadingLines({ legend, expr, orderedBy }: Leading, isLowest: boolean): Line[] {
  const [pick, extreme, last] = isLowest ? ['bottomk', 'min', 'max'] : ['topk', 'max', 'min'];
  const first = (count: number): string =>
    `${pick}(${count}, ${orderedBy ?? `${extreme}_over_time((${expr})[$__range:$__interval] @ end())`})`;
  const valueAt = (place: number): string => `scalar(${last}(${first(place)}))`;
  return lineColors.map((color, before) => ({
    legend,
    expr: `(${expr}) and ${first(lineColors.length)} == ${valueAt(before + 1)}${before === 0 ? '' : ` != ${valueAt(before)}`}`,
    color,
  }));
}

/** Lines, stacked areas or stacked bars over the time range. */
export function timeSeries({
  lines = {},
  leading,
  style = 'line',
  shown,
  colorsByEnding = {},
  isHeadroom = false,
  ...spec
}: TimeSeries): TimeSeriesBuilder {
  // In a narrow panel, a second figure would cut off the names of pods.
  const extremes = isHeadroom ? ['min'] : spec.width <= 12 ? [] : ['max'];
  const panel = common(new TimeSeriesBuilder(), isHeadroom ? { ...spec, level: 'belowThreshold' } : spec)
    .colorScheme(new FieldColorBuilder().mode(FieldColorModeId.Shades).fixedColor(colors.within))
    .lineWidth(style === 'area' ? 0 : 2)
    .fillOpacity(style === 'line' ? 0 : 70)
    // A line of one point would be invisible.
    .showPoints(style === 'line' ? VisibilityMode.Auto : VisibilityMode.Never)
    .pointSize(4)
    .legend(
      new VizLegendOptionsBuilder()
        .displayMode(LegendDisplayMode.Table)
        .placement(spec.width > 12 ? LegendPlacement.Right : LegendPlacement.Bottom)
        .showLegend(true)
        .calcs(style === 'bars' ? ['sum'] : ['lastNotNull', ...extremes])
        .sortBy(style === 'bars' ? 'Total' : 'Last *')
        .sortDesc(!isHeadroom),
    )
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending));
  if (style !== 'line')
    panel.stacking(new StackingConfigBuilder().mode(StackingMode.Normal).group('A')).min(0);
  panel.axisSoftMin(0);
  if (isHeadroom)
    panel.thresholdsStyle(new GraphThresholdsStyleConfigBuilder().mode(GraphThresholdsStyleMode.Area));
  if (style === 'bars')
    panel.drawStyle(GraphDrawStyle.Bars).barAlignment(BarAlignment.After).lineWidth(0).fillOpacity(100);
  const all: readonly Line[] = [
    ...(leading === undefined ? [] : leadingLines(leading, isHeadroom)),
    ...Object.entries(lines).map(([legend, expr]) => ({ legend, expr })),
  ];
  for (const [i, { legend, expr, color }] of all.entries()) {
    const refId = refIdAt(i);
    const target = query(refId, expr).range().legendFormat(legend);
    if (color !== undefined) panel.overrideByQuery(refId, [fixedColor(color)]);
    panel.withTarget(target);
  }
  for (const [name, look] of namedSeries(shown)) panel.overrideByName(name, look);
  for (const [ending, color] of Object.entries(colorsByEnding))
    panel.overrideByRegexp(`.*${ending}`, [fixedColor(color)]);
  return panel;
}

interface SinceInstall extends PanelSpec {
  readonly lines: Readonly<Record<string, { readonly expr: string; readonly color: string }>>;
}

/** A week of evictrank's own series. With `inStep`, it has a point from the first scrape on. */
export function sinceInstall({ lines, description, ...spec }: SinceInstall): TimeSeriesBuilder {
  const entries = Object.entries(lines);
  return timeSeries({
    ...spec,
    description: `${description} The graph begins when evictrank was installed.`,
    noValue: 'The graph begins when evictrank is first scraped',
    lines: Object.fromEntries(entries.map(([name, { expr }]) => [name, expr])),
    shown: Object.fromEntries(entries.map(([name, { color }]) => [name, { text: name, color }])),
  })
    .maxDataPoints(hoursOfWeek)
    .interval(minStep)
    .showPoints(VisibilityMode.Always)
    .legend(legendLine());
}

interface BarGauge extends PanelSpec {
  /** By name, from the top. A name may hold labels: `{{pod}}`. */
  readonly bars: Readonly<Record<string, { readonly expr: string; readonly color: string }>>;
}

/** One bar per series, at the end of the time range. */
export function barGauge({ bars, ...spec }: BarGauge): BarGaugeBuilder {
  const panel = common(new BarGaugeBuilder(), spec)
    .orientation(VizOrientation.Horizontal)
    .displayMode(BarGaugeDisplayMode.Basic)
    .namePlacement(BarGaugeNamePlacement.Left)
    .text(new VizTextDisplayOptionsBuilder().titleSize(12).valueSize(18))
    .min(0)
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(['lastNotNull']).values(false).fields(''));
  for (const [i, [name, { expr, color }]] of Object.entries(bars).entries()) {
    const refId = refIdAt(i);
    panel.withTarget(query(refId, expr).instant().legendFormat(name));
    panel.overrideByQuery(refId, [fixedColor(color)]);
  }
  return panel;
}
