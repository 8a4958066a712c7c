import {
  TooltipDisplayMode,
  VisibilityMode,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import { FieldColorBuilder, FieldColorModeId } from '@grafana/grafana-foundation-sdk/dashboard';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/statushistory';
import type { DataLink } from './links.ts';
import { common, hoursOfWeek, legendLine, minStep, type PanelSpec, query, refIdAt } from './panels.ts';

interface StatusHistory extends PanelSpec {
  readonly queries: readonly { readonly legend: string; readonly expr: string }[];
  readonly links: readonly DataLink[];
}

/** A row for each series and a cell for each step, in the color of its level. */
export function statusHistory({ queries, links, ...spec }: StatusHistory): PanelBuilder {
  const panel = common(new PanelBuilder(), spec)
    // Grafana draws nothing if a cell would be narrower than two pixels.
    .maxDataPoints(hoursOfWeek)
    .interval(minStep)
    .colorScheme(new FieldColorBuilder().mode(FieldColorModeId.Thresholds))
    .showValue(VisibilityMode.Never)
    .rowHeight(0.8)
    .colWidth(1)
    .lineWidth(0)
    .fillOpacity(100)
    .legend(legendLine())
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Single))
    // This drops empty answers, for which Grafana would show its own text instead of `noValue`.
    .withTransformation({ id: 'filterFieldsByName', options: { include: { pattern: '.*' } } })
    .overrideByFieldType('number', [{ id: 'links', value: links }]);
  for (const [i, { legend, expr }] of queries.entries())
    panel.withTarget(query(refIdAt(i), expr).range().legendFormat(legend));
  // With the builder's default, Grafana shows a pager even for one page.
  delete panel.build().options.perPage;
  return panel;
}
