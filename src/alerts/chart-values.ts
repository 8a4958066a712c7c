/** Reads the chart's values as flags of `evictrank alerts`, which checks them. */
import { z } from 'zod';
import { environmentName, parseSecretYaml } from '../config/load.ts';
import { UsageError } from '../foundation/errors.ts';

const names = z.array(z.string()).nullish();
const alertSettings = z
  .record(z.string(), z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])))
  .nullish();

const valuesSchema = z.object({
  teamLabel: z.string().nullish(),
  externalUrl: z.string().nullish(),
  config: z.record(z.string(), z.unknown()).nullish(),
  prometheusRule: z
    .strictObject({
      enabled: z.unknown().optional(),
      labels: z.unknown().optional(),
      runbookUrl: z.unknown().optional(),
      classic: z.literal(false, 'only the default alerts are supported').nullish(),
      manifest: z.literal('', 'only the default alerts are supported').nullish(),
      namespaces: names,
      excludeNamespaces: names,
      alerts: alertSettings,
      teams: z.record(z.string(), z.strictObject({ namespaces: names, alerts: alertSettings })).nullish(),
      alertLabels: z.record(z.string(), z.string()).nullish(),
      grafanaUrl: z.string().nullish(),
    })
    .nullish(),
});

export interface ChartSettings {
  readonly lists: Readonly<
    Record<'namespace' | 'excludeNamespace' | 'set' | 'team' | 'label', readonly string[]>
  >;
  readonly externalUrl: string | undefined;
  readonly grafanaUrl: string | undefined;
  /** The settings of the service that change results. Its addresses and files work only in its pod. */
  readonly environment: Readonly<Record<string, string>>;
}

const changesResults =
  /^(?:labels\.|kubelet\.|review\.|(?:window\.duration|prometheus\.selector|priority-classes|team-label)$)/;

export type ChartValues = z.infer<typeof valuesSchema>;

/** @throws UsageError */
export function parseChartValues(text: string, title: string): ChartValues {
  const { content, problem } = parseSecretYaml(text);
  if (problem !== undefined) throw new UsageError(`${title} ${problem}`);
  const { data, error } = valuesSchema.safeParse(content ?? {});
  if (data === undefined) {
    const [{ path = [], message = '' } = {}] = error.issues;
    throw new UsageError([title, path.join('.'), message].filter(Boolean).join(': '), {
      remedy: "compare it with the chart's values.yaml",
    });
  }
  return data;
}

export function chartSettingsOf(data: ChartValues): ChartSettings {
  const rule = data.prometheusRule;
  const teams = Object.entries(rule?.teams ?? {});
  const config = Object.entries({ 'team-label': data.teamLabel, ...data.config }).filter(
    ([flag, value]) => (value ?? '') !== '' && changesResults.test(flag),
  );
  return {
    lists: {
      namespace: rule?.namespaces ?? [],
      excludeNamespace: rule?.excludeNamespaces ?? [],
      set: [
        ...setFlags('', rule?.alerts),
        ...teams.flatMap(([name, { alerts }]) => setFlags(`${name}.`, alerts)),
      ],
      team: teams.flatMap(([name, { namespaces }]) => (namespaces?.length ? `${name}=${namespaces}` : [])),
      label: Object.entries(rule?.alertLabels ?? {}).map(
        ([name, value]) => `${name}=${value.replace(/\{\{+/g, '{{ "$&" }}')}`,
      ),
    },
    externalUrl: data.externalUrl || undefined,
    grafanaUrl: rule?.grafanaUrl || undefined,
    environment: Object.fromEntries(config.map(([flag, value]) => [environmentName(flag), asLines(value)])),
  };
}

function setFlags(prefix: string, alerts: z.infer<typeof alertSettings>): string[] {
  return Object.entries(alerts ?? {}).flatMap(([alert, own]) =>
    Object.entries(own).map(([key, value]) => `${prefix}${alert}.${key}=${value}`),
  );
}

function asLines(value: unknown): string {
  return [value ?? []]
    .flat()
    .map((one) => (typeof one === 'string' ? one : JSON.stringify(one)))
    .join('\n');
}
