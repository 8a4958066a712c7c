/** Hidden variables for the links between dashboards. Grafana has no conditions in links, so Prometheus evaluates them. */
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  TextBoxVariableBuilder,
  VariableHide,
  type VariableModel,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { select } from '../../src/base/prometheus/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { hiddenList } from './hidden-lists.ts';
import { labeled } from './queries.ts';

const range = labeled('vector(1)', 'text', `&\${${'__url_time_range'}}`);
const served = (matcher: string): string => select(metrics.clusterUp.name, matcher);

/** @param from the start of the dashboard's own time range. */
export function linkVariables(from: string): readonly Builder<VariableModel>[] {
  return [
    // The menu of dashboards always passes the time range on. This goes with it, and tells whether the user chose it.
    new TextBoxVariableBuilder('default_from')
      .hide(VariableHide.HideVariable)
      .defaultValue(from)
      .current({ selected: true, text: from, value: from }),
    // Empty unless the user chose a time range, so that a link opens its target's own.
    hiddenList(
      'chosen_range',
      `label_replace(${range}, "text", "", "text", "&from=$default_from&to=now(&.*)?")`,
      'text',
    ),
    // Follows a row's cluster. If no series has that label, the picker would otherwise show an empty chip.
    hiddenList(
      'any_cluster',
      labeled(`${served('cluster=""')} unless on () ${served('cluster!=""')}`, 'text', 'All'),
      'text',
    ),
  ];
}
