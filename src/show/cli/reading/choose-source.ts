import { environmentName, type SettingSources } from '../../../base/config/load.ts';
import { loadConfig } from '../../../base/config/options.ts';
import { urlOnlyFlags } from '../../../base/config/prometheus-settings.ts';
import { parseServiceChoice, type ServiceChoice, serviceFlag } from '../../../base/config/service-choice.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { labelMatcher } from '../../../base/prometheus/promql.ts';
import type { PrometheusSource, Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { kubectlFlags } from '../options/repeated-flags.ts';
import {
  configWithoutUrl,
  type Environment,
  isSet,
  settingFlags,
  splitPriorityClasses,
} from '../options/setting-sources.ts';
import { fileFlags, type SettingOptions, type SourceOptions } from '../options/source-options.ts';

/** What choosing a source needs of a command. */
interface ChoiceContext extends Pick<CommandContext, 'note'> {
  readonly terminal: { readonly environment: Environment };
}

/**
 * Returns the source given by the options, else the Prometheus in the environment, else the running cluster. If history is
 * needed, the running cluster stands for its own Prometheus.
 * @throws UsageError, ConfigError
 */
export function chooseSource(
  given: SourceOptions,
  context: ChoiceContext,
  { needsUsage = true, needsHistory = false } = {},
): Source {
  const { pods = [], nodes = [], events = [], summary: summaries = [] } = given;
  const hasFiles = pods.length + nodes.length + events.length + summaries.length > 0;
  const flags = kubectlFlags(given);
  if (!hasFiles && given.snapshot === undefined) {
    return needsHistory || given.at !== undefined
      ? prometheusSource(given, context)
      : remoteSource(given, context);
  }
  const sourceFlag = hasFiles ? '--pods' : '--snapshot';
  requireOneSource([
    sourceFlag,
    hasFiles && given.snapshot !== undefined && '--snapshot',
    given['prometheus.url'] !== undefined && '--prometheus.url',
    asksForService(given) && `--${serviceFlag}`,
    flags[0],
  ]);
  if (given.at !== undefined)
    throw new UsageError(`--at needs --prometheus.url: ${sourceFlag} has no history`);
  noteUnusedSettings({ flags: settingFlags(given), environment: {} }, context);
  const { sources, priorityClassFiles } = splitPriorityClasses(given, context.terminal.environment);
  if (given.snapshot !== undefined) {
    // A snapshot needs few settings, but a mistake in the file would hide them.
    if (sources.fileText !== undefined) configWithoutUrl(sources);
    return { kind: 'snapshot', file: given.snapshot, cluster: given.clusters?.chosen };
  }
  const config = configWithoutUrl(sources);
  if (pods.length === 0) throw new UsageError('--pods is missing (kubectl get pods -A -o json > pods.json)');
  if (needsUsage && summaries.length === 0) throw new UsageError(noSummary);
  return {
    kind: 'files',
    config,
    files: { pods, nodes, events, summaries, priorityClasses: priorityClassFiles },
  };
}

/** @throws UsageError if more than one option is given */
function requireOneSource(options: readonly (string | false | undefined)[]): void {
  const names = options.flatMap((option) => (option ? optionName(option) : []));
  if (names.length > 1) throw new UsageError(`${names.join(' and ')} are different sources: choose one`);
}

function optionName(flag: string): string {
  return flag.replace(/=.*/s, '');
}

/** Notes the settings that a source without a URL ignores. */
function noteUnusedSettings(sources: SettingSources, { note }: ChoiceContext): void {
  const names = urlOnlyFlags.filter((flag) => isSet(flag, sources)).map((flag) => `--${flag}`);
  if (names.length > 0) note(`ignoring ${names.join(', ')}: only used with --prometheus.url`);
}

function asksForService(given: SettingOptions): boolean {
  return (given[serviceFlag] ?? 'none') !== 'none';
}

/** @throws UsageError */
function serviceChoice(given: SettingOptions, environment: Environment): ServiceChoice | undefined {
  const text = given[serviceFlag] ?? (environment[environmentName(serviceFlag)] || undefined);
  return text === undefined ? undefined : parseServiceChoice(text);
}

/** A URL, a Service or the running cluster. Options take precedence over a URL in the environment or a file. */
function remoteSource(
  given: SettingOptions,
  context: ChoiceContext,
): Extract<Source, { kind: 'prometheus' | 'live' }> {
  const { environment } = context.terminal;
  const { sources, priorityClassFiles } = splitPriorityClasses(given, environment);
  const flags = kubectlFlags(given);
  const common = { kind: 'prometheus', priorityClassFiles, kubectlFlags: flags } as const;
  const url = given['prometheus.url'] !== undefined && '--prometheus.url';
  requireOneSource([url, asksForService(given) && `--${serviceFlag}`]);
  const hasUrl = isSet('prometheus.url', sources);
  if (hasUrl && !asksForService(given)) {
    // With pod specs, the options of kubectl name the cluster of the specs, and not a second source.
    if (flags.length === 0 || configWithoutUrl(sources).kubernetesPodSpecs)
      return inClusters({ ...common, config: loadConfig(sources) }, given);
    if (url) {
      const names = [...new Set(flags.map(optionName))].join(', ');
      const config = loadConfig(sources);
      if (!config.kubernetesPriorityClasses)
        context.note(`${names}: only used in printed kubectl commands; all data comes from --prometheus.url`);
      return inClusters({ ...common, config }, given);
    }
  }
  // If the environment or the file has a URL, the login settings there belong to that URL, so only unused flags get a note.
  noteUnusedSettings(hasUrl ? { flags: sources.flags, environment: {} } : sources, context);
  const config = configWithoutUrl(sources);
  const service = serviceChoice(given, environment);
  if (service === 'none') return { kind: 'live', config, flags };
  const prometheus: PrometheusSource = { ...common, config, service: service ?? 'auto' };
  return service === undefined ? { kind: 'live', config, flags, prometheus } : prometheus;
}

function inClusters(source: PrometheusSource, { clusters }: SettingOptions): PrometheusSource {
  if (clusters === undefined) return source;
  const { label, chosen, renames, newest } = clusters;
  const matcher = label !== undefined && chosen !== undefined && labelMatcher(label, '=', chosen);
  const prometheusSelector =
    [source.config.prometheusSelector, matcher].filter(Boolean).join(',') || undefined;
  return {
    ...source,
    newest,
    renames,
    config: { ...source.config, clusterLabel: label, prometheusSelector },
  };
}

/** Returns the source if it is a Prometheus with a URL. `--cluster` is then not an option of kubectl. @throws UsageError, ConfigError */
export function urlSource(given: SourceOptions, environment: Environment): PrometheusSource | undefined {
  if (fileFlags(given).length > 0) return undefined;
  const silent = { terminal: { environment }, note: (): void => undefined };
  const source = remoteSource({ ...given, cluster: undefined }, silent);
  return source.kind === 'prometheus' && source.service === undefined ? source : undefined;
}

export const noSummary =
  '--summary with the memory usage is missing (kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary > NODE.json)';

export const noPrometheus =
  'this needs the history in a Prometheus: use --prometheus.service=auto or --prometheus.url instead';

/** Returns the named Prometheus, or else that of the cluster. @throws UsageError, ConfigError */
export function prometheusSource(given: SettingOptions, context: ChoiceContext): PrometheusSource {
  const source = remoteSource(given, context);
  if (source.kind === 'prometheus') return source;
  if (source.prometheus === undefined) throw new UsageError(noPrometheus);
  return source.prometheus;
}
