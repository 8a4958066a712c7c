import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { podKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { column } from './columns.ts';
import { inNamespaces } from './queries.ts';
import { table } from './table.ts';

const containerValue = ({ name }: { readonly name: string }): string =>
  maxBy(`${podKey}, container`, select(name, inNamespaces));

export const limitPanel = table({
  title: 'Containers near their memory limit',
  description:
    "Containers above 90% of their limit, or growing into it. Page cache doesn't count, because the kernel frees it before it kills. Only growing containers have a time left.",
  noValue: "No container is near its limit, cAdvisor's series of containers are missing",
  width: 24,
  height: 6,
  sortBy: 'Of limit',
  descending: true,
  columns: {
    ...column.pod,
    Container: { label: 'container' },
    'Of limit': { expr: containerValue(metrics.containerLimitRatio), unit: 'percentunit', pixels: 96 },
    ...column.node,
    'Killed after': { expr: containerValue(metrics.containerLimitDistance), unit: 'bytes' },
    'Time left': { expr: containerValue(metrics.containerLimitTimeLeft), unit: 's', pixels: 80 },
  },
});
