/**
 * The schema of the chart's values that the rules and their preview depend on. A test compares its keys with the chart's own
 * schema.
 */
import { closest, distance } from 'fastest-levenshtein';
import { z } from 'zod';
import { options } from '../../base/config/options.ts';
import { teamLabelKey } from '../../base/config/workload-labels.ts';

/**
 * An object schema that refuses unknown keys, as Helm does.
 * @param unchecked keys that are allowed with any value.
 */
function section<Shape extends z.ZodRawShape>(
  shape: Shape,
  unchecked: readonly string[] = [],
): z.ZodObject<Shape> {
  const whole = { ...Object.fromEntries(unchecked.map((key) => [key, z.unknown().optional()])), ...shape };
  return z.strictObject<Shape>(whole, {
    error(issue) {
      if (issue.code !== 'unrecognized_keys') return undefined;
      const [key = ''] = issue.keys;
      const similar = closest(key, Object.keys(whole));
      return `unknown key ${JSON.stringify(key.slice(0, 60))}${distance(key, similar) <= 2 ? `; did you mean ${similar}?` : ''}`;
    },
  }) as z.ZodObject<Shape>;
}

/** Helm reads YAML 1.1, which has more words for true and false. */
function asBoolean(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (/^(?:y|yes|on)$/i.test(value)) return true;
  return /^(?:n|no|off)$/i.test(value) ? false : value;
}

const text = z.string().nullish();
const names = z.array(z.string()).nullish();
const labels = z.record(z.string(), z.string()).nullish();
const isOn = z.preprocess(asBoolean, z.boolean()).nullish();
const setting = z.union([z.string(), z.number(), z.boolean()], 'must be a word, a number, true or false');
const switchSetting = z.preprocess(asBoolean, setting).optional();
const alerts = z
  .record(z.string(), z.object({ enabled: switchSetting, exposedOnly: switchSetting }).catchall(setting))
  .nullish();
const onlyDefault = 'only the default alerts are supported';

export const valuesSchema = section(
  {
    teamLabel: teamLabelKey.nullish(),
    externalUrl: text,
    config: section(
      { 'metrics.compact': switchSetting.nullable() },
      Object.values(options).map(({ flag }) => flag),
    ).nullish(),
    ingress: section({ enabled: isOn, host: text, tlsSecretName: text }, [
      'className',
      'annotations',
    ]).nullish(),
    httpRoute: section({ enabled: isOn, host: text, scheme: text }, ['parentRefs', 'annotations']).nullish(),
    serviceMonitor: section({ labels }, [
      'enabled',
      'interval',
      'metricRelabelings',
      'endpoint',
      'restoreLabels',
    ]).nullish(),
    prometheusRule: section(
      {
        labels,
        runbookUrl: text,
        manifest: z.literal('', onlyDefault).nullish(),
        namespaces: names,
        excludeNamespaces: names,
        alerts,
        teams: z.record(z.string(), section({ namespaces: names, alerts })).nullish(),
        alertLabels: labels,
        grafanaUrl: text,
      },
      ['enabled'],
    ).nullish(),
  },
  [
    'enabled',
    'global',
    'prometheus',
    'image',
    'envFromSecrets',
    'priorityClasses',
    'kubeletThresholds',
    'podSpecs',
    'window',
    'shards',
    'replicas',
    'resources',
    'probes',
    'service',
    'serviceAccount',
    'managedPrometheus',
    'dashboards',
    'networkPolicy',
    'podDisruptionBudget',
    'nameOverride',
    'fullnameOverride',
    'commonLabels',
    'podLabels',
    'podAnnotations',
    'assignedUser',
    'podSecurityContext',
    'priorityClassName',
    'nodeSelector',
    'tolerations',
    'affinity',
    'topologySpreadConstraints',
    'extraVolumes',
    'extraVolumeMounts',
    'extraEnv',
    'extraContainers',
    'extraObjects',
  ],
);

export type ChartValues = z.infer<typeof valuesSchema>;
export type AlertValues = z.infer<typeof alerts>;
