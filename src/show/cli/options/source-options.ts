import { type Command, Option } from 'commander';
import { environmentName, type Option as Row } from '../../../base/config/load.ts';
import { options } from '../../../base/config/options.ts';
import { serviceFlag } from '../../../base/config/service-choice.ts';
import type { Renames } from '../../../rank/inputs/audit/renamed-clusters.ts';
import type { StateTimes } from '../../../sources/store-time.ts';

/** What `chooseCluster` has found in the Prometheus of a URL, or in a snapshot. */
export interface FoundClusters {
  /** Undefined if there is no need to tell clusters apart. */
  readonly label?: string | undefined;
  /** The only cluster to read. */
  readonly chosen: string | undefined;
  readonly renames?: Renames;
  readonly newest?: StateTimes;
}

/** Settings, under the names that commander gives them. `loadConfig` checks their values. */
export interface SettingOptions {
  readonly 'prometheus.url'?: string;
  readonly 'prometheus.service'?: string;
  readonly 'prometheus.selector'?: string;
  readonly 'config.file'?: string;
  readonly 'kubernetes.priorityClasses'?: string;
  readonly priorityClasses?: readonly string[];
  readonly cluster?: string | undefined;
  readonly clusters?: FoundClusters;
}

/** What `addSourceOptions` adds, apart from the options that are only passed on to kubectl. */
export interface SourceOptions extends SettingOptions {
  readonly at?: string;
  readonly pods?: readonly string[];
  readonly nodes?: readonly string[];
  readonly events?: readonly string[];
  readonly summary?: readonly string[];
  readonly snapshot?: string;
}

/** These options are passed on to kubectl. */
export const kubectlOptions: readonly Option[] = [
  new Option('--kubeconfig <FILE>', 'kubeconfig file; default: $KUBECONFIG or ~/.kube/config'),
  new Option('--context <NAME>', 'context of the kubeconfig'),
  new Option(
    '--cluster <NAME>',
    'cluster of the kubeconfig; with --prometheus.url or --snapshot, cluster to read from it',
  ),
  new Option('--user <NAME>', 'user of the kubeconfig'),
  new Option('--as <USER>', 'user to impersonate'),
  repeatable('--as-group <GROUP>', 'group to impersonate; may be repeated'),
  new Option('-s, --server <URL>', 'address of the API server'),
  new Option('--token <TOKEN>', 'bearer token for the API server'),
];

export const fileOptions: readonly Option[] = [
  new Option('--pods <FILE...>', 'kubectl get pods -A -o json; - is standard input'),
  new Option('--summary <FILE...>', 'kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary, one per node'),
  new Option('--nodes <FILE...>', 'kubectl get nodes -o json; adds allocatable memory and empty nodes'),
  new Option('--events <FILE...>', 'kubectl get events -A -o json; adds deleted pods to evictions and pod'),
  new Option('--snapshot <FILE>', 'file written by evictrank snapshot'),
];

export const priorityClassOption = repeatable(
  '--priority-classes <FILE|NAME=VALUE,…>',
  'PriorityClass values: kubectl get priorityclasses -o json, or name=value; may be repeated',
);

export const serviceOption = new Option(
  `--${serviceFlag} <SERVICE>`,
  'Prometheus in the running cluster: auto, none or [https:]NAMESPACE/NAME[:PORT][/PREFIX]',
);

/** Settings for reading from Prometheus. */
export const readingSettings: readonly Row[] = Object.values<Row>(options).filter(({ flag }) =>
  /^(?:prometheus\.|labels\.|kubelet\.|kubernetes\.(?:pod-specs|priority-classes)$|window\.(?:duration|cache)$|review\.)/.test(
    flag,
  ),
);

/** The options that commands hide from their help, by heading. */
export function hiddenOptionGroups(): Readonly<Record<string, readonly Option[]>> {
  return {
    'Running cluster (default), as in kubectl:': kubectlOptions,
    'Files instead of a running cluster:': fileOptions,
    'Prometheus:': [serviceOption, priorityClassOption, ...settingOptions(readingSettings)],
  };
}

export function addSourceOptions(command: Command): void {
  command.option('--at <TIME>', 'past time, from a Prometheus: 03:10 (UTC), -6h, 2026-12-17T03:10:00Z');
  // All namespaces are the default, so -A has no effect.
  for (const option of [new Option('-A, --all-namespaces'), ...fileOptions]) {
    command.addOption(option.hideHelp());
  }
  addPrometheusOptions(command, 'Prometheus to read instead of the running cluster');
}

export function addPrometheusOptions(
  command: Command,
  help = 'Prometheus, Thanos, Mimir or VictoriaMetrics',
) {
  const url = new Option('--prometheus.url <URL>', help);
  command.addOption(url);
  for (const option of [serviceOption, priorityClassOption, ...kubectlOptions])
    command.addOption(option.hideHelp());
  for (const option of settingOptions(readingSettings)) {
    if (option.name() !== url.name()) command.addOption(option.hideHelp());
  }
  command.addHelpText('after', '\nFor connection options and other sources: evictrank options');
}

/** Options for these settings and for the settings file. */
export function settingOptions(rows: readonly Row[]): readonly Option[] {
  return [
    ...rows.map((row) => {
      const shown = row.default === undefined || row.default === '' ? '' : ` (default: ${row.default})`;
      const words = [`--${row.flag} <${row.value}>`, `${row.help}${shown}`] as const;
      return row.isList === true ? repeatable(...words) : new Option(...words);
    }),
    new Option('--config.file <FILE>', 'YAML file with settings, under the names of the options'),
  ];
}

export const settingsHelp = `
Each option can also be set in the environment (--prometheus.url is ${environmentName('prometheus.url')}) \
or in the settings file. The command line takes precedence over the environment, and the environment over the file.`;

/** An option whose values are collected in a list. */
export function repeatable(flags: string, help: string): Option {
  const append = (value: string, before: readonly string[] = []) => [...before, value];
  return new Option(flags, help).argParser(append);
}

/** The options in use that name files as the source, such as `--pods`. */
export function fileFlags(given: SourceOptions): readonly string[] {
  return fileOptions.flatMap((option) =>
    optionValue(given, option) === undefined ? [] : `--${option.name()}`,
  );
}

/** These options come from a table, so no type lists their names. */
export function optionValue(given: SettingOptions, option: Option): string | string[] | undefined {
  return Reflect.get(given, option.attributeName());
}
