import type { DataFrame, DataTransformerInfo, Field, GrafanaTheme2 } from '@grafana/data';
import { withoutEmptyTable } from '../../dashboards/source/table.ts';
import type { Answer, Panel } from './store.ts';

type Grafana = typeof import('@grafana/data');

/** As `transformDFToTable` in grafana/grafana packages/grafana-prometheus/src/result_transformer.ts. */
function tableFrame({ FieldType }: Grafana, { target, series }: Answer, queries: number): DataFrame {
  const field = (name: string, type: Field['type'], values: unknown[]): Field => ({
    name,
    type,
    config: {},
    values,
  });
  const labels = [...new Set(series.flatMap(({ metric }) => Object.keys(metric)))];
  return {
    refId: target.refId,
    length: series.length,
    fields: [
      field(
        'Time',
        FieldType.time,
        series.map(({ samples }) => (samples[0]?.[0] ?? 0) * 1000),
      ),
      ...labels.map((label) =>
        field(
          label,
          FieldType.string,
          series.map(({ metric }) => metric[label] ?? ''),
        ),
      ),
      field(
        queries > 1 ? `Value #${target.refId}` : 'Value',
        FieldType.number,
        series.map(({ samples }) => samples[0]?.[1]),
      ),
    ],
  };
}

function seriesFrames({ FieldType }: Grafana, { target, series, stepSeconds }: Answer): DataFrame[] {
  return series.map(({ metric, samples }) => {
    const name = (target.legendFormat ?? '')
      .replace(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? '')
      .trim();
    return {
      refId: target.refId,
      name,
      length: samples.length,
      fields: [
        {
          name: 'Time',
          type: FieldType.time,
          // From it, graphs know where samples are missing.
          config: stepSeconds === undefined ? {} : { interval: 1000 * stepSeconds },
          values: samples.map(([seconds]) => seconds * 1000),
        },
        {
          name: 'Value',
          type: FieldType.number,
          config: { displayNameFromDS: name },
          labels: metric,
          values: samples.map(([, value]) => value),
        },
      ],
    };
  });
}

/**
 * The data that Grafana passes to a panel: transformed, with units, names, mappings and thresholds applied by its own
 * code.
 */
export async function framesFor(
  grafana: Grafana,
  panel: Panel,
  { answers, theme }: { readonly answers: readonly Answer[]; readonly theme: GrafanaTheme2 },
): Promise<DataFrame[]> {
  const frames = answers.flatMap((answer) =>
    answer.target.format === 'table'
      ? [tableFrame(grafana, answer, answers.length)]
      : seriesFrames(grafana, answer),
  );
  const transformers = new Map<string, DataTransformerInfo>(
    Object.values(grafana.standardTransformers).map((one) => [one.id, one]),
  );
  let stream = grafana.transformDataFrame([], frames);
  for (const { id, options } of panel.transformations ?? []) {
    // Only the server has this one, which changes no row.
    if (id === withoutEmptyTable.id) continue;
    const transformer = transformers.get(id);
    if (transformer === undefined) throw new Error(`Grafana has no transformation ${id}`);
    stream = transformer.operator(
      { ...transformer.defaultOptions, ...options },
      { interpolate: (text) => text },
    )(stream);
  }
  const data = await new Promise<DataFrame[]>((next, error) => void stream.subscribe({ next, error }));
  const { defaults, overrides } = panel.fieldConfig;
  // Grafana's core registers the properties; its package only defines how they are applied.
  const ids = new Set([
    ...Object.keys(defaults).filter((id) => id !== 'custom'),
    ...Object.keys((defaults.custom as object | undefined) ?? {}).map((id) => `custom.${id}`),
    ...overrides.flatMap(({ properties }) => properties.map(({ id }) => id)),
  ]);
  const registry = new grafana.FieldConfigOptionsRegistry(() =>
    [...ids].map((id) => ({
      id,
      path: id.replace(/^custom\./, ''),
      name: id,
      isCustom: id.startsWith('custom.'),
      editor: () => null,
      override: () => null,
      process: (value: unknown) => value,
      shouldApply: () => true,
    })),
  );
  const looked = grafana.applyFieldOverrides({
    data,
    fieldConfig: panel.fieldConfig as unknown as Parameters<Grafana['applyFieldOverrides']>[0]['fieldConfig'],
    fieldConfigRegistry: registry,
    replaceVariables: (text) => text,
    theme,
    timeZone: 'utc',
  });
  grafana.cacheFieldDisplayNames(looked);
  return looked;
}
