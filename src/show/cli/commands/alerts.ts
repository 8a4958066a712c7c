import { type Command, Option } from 'commander';
import { z } from 'zod';
import type { Config } from '../../../base/config/options.ts';
import { httpUrl, labelName } from '../../../base/config/schemas.ts';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { fileTitle } from '../../../base/foundation/file-limits.ts';
import { readText } from '../../../base/foundation/files.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { importantPriority } from '../../../explain/advice/nodes/node-state.ts';
import { asUsage, priorityOf } from '../../../explain/advice/simulation/scenario.ts';
import { merged } from '../../../plan/repository/files/data.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { requireTeams } from '../../../sources/workloads/owner-labels.ts';
import { parseChartFile } from '../../alerts/chart-file.ts';
import type { ChartValues } from '../../alerts/chart-schema.ts';
import { type ChartSettings, chartSettingsOf } from '../../alerts/chart-values.ts';
import { previewAlerts, type TeamPreview } from '../../alerts/preview.ts';
import type { RuleSettings } from '../../alerts/promql.ts';
import { sizeWarning } from '../../alerts/rule-limits.ts';
import { alertsOf, defaultRuleSettings, type RuleFormat, ruleFile, ruleFormats } from '../../alerts/rules.ts';
import type { Tuning } from '../../alerts/tuning.ts';
import { commonSettings } from '../../alerts/tuning.ts';
import { readTuning, type TuningFlags } from '../../alerts/tuning-flags.ts';
import { addExamples, type CommandContext, CommandError } from '../options/command-context.ts';
import { givenConfig } from '../options/setting-sources.ts';
import type { SettingOptions } from '../options/source-options.ts';
import { addPrometheusOptions, repeatable } from '../options/source-options.ts';
import { chooseCluster } from '../reading/choose-cluster.ts';
import { prometheusSource } from '../reading/choose-source.ts';
import { loadPreview } from '../reading/load-preview.ts';
import { noteProblems, requireHistory, sourceContext } from '../reading/load-source.ts';
import { dataFormats, print } from '../terminal/output.ts';
import { previewText } from '../views/alert-preview.ts';

interface AlertsOptions extends TuningFlags, SettingOptions {
  readonly namespace?: readonly string[];
  readonly label?: readonly string[];
  readonly 'web.externalUrl': string;
  readonly 'runbook.url'?: string;
  readonly 'grafana.url'?: string;
  readonly preview?: true;
  readonly values?: readonly string[];
  readonly importantPriority: string;
  readonly output?: string;
}

/** `evictrank alerts`: alert rules for a cluster or a team. It also writes the files in alerts/. */
export function define(command: Command, context: CommandContext): void {
  command
    .option('--preview', 'list the ratio alerts that would fire, from Prometheus')
    .addOption(repeatable('--values <FILE>', "take the settings from the chart's values; may be repeated"))
    .option('--team-label <LABEL>', 'label of pods or namespaces with the team, as in evictrank serve')
    .addOption(
      repeatable(
        '-n, --namespace <NAME>',
        'only alerts about the pods of this namespace and the nodes they run on; may be repeated',
      ),
    )
    .addOption(repeatable('--exclude-namespace <NAME>', 'no alerts about its workloads; may be repeated'))
    .addOption(
      repeatable(
        '--set <ALERT.SETTING=VALUE>',
        'change a threshold, duration or severity; with the prefix TEAM., for one team; may be repeated',
      ),
    )
    .addOption(
      repeatable(
        '--team <NAME=NAMESPACES>',
        'label team=NAME for these comma-separated namespaces, or patterns such as shop-.*; with --preview, NAME alone shows only that team; may be repeated',
      ),
    )
    .option(
      '--web.external-url <URL>',
      'external address of the web UI, for links in alerts',
      defaultRuleSettings.externalUrl,
    )
    .option('--grafana.url <URL>', 'address of Grafana, to link to its dashboards instead of the web UI')
    .option('--runbook.url <URL>', 'address of your copy of the runbook, to link to its sections')
    .addOption(repeatable('--label <NAME=VALUE>', 'label for each alert, such as team=sre; may be repeated'))
    .option(
      '--important-priority <N>',
      'pods of this priority and above are reported as soon as they exceed their request',
      String(importantPriority),
    )
    .addOption(
      new Option(
        '-o, --output <FORMAT>',
        'alerts (default), the recording rules, or both as a PrometheusRule; with --preview, a table or data',
      ).choices([...ruleFormats, ...previewFormats]),
    );
  addPrometheusOptions(command, 'Prometheus for --preview');
  command.options.find(({ long }) => long === '--labels.cluster')?.hideHelp(false);
  addExamples(command, [
    'evictrank alerts --preview --values values.yaml',
    'evictrank alerts --web.external-url=https://evictrank.example.com > evictrank.rules.yaml',
    'evictrank alerts --namespace=payments --label=team=payments --output=prometheusrule | kubectl apply -f -',
    'evictrank alerts --team=data=etl,ml --set=data.EvictrankWorkloadFarBelowRequest.ratio=0.3',
  ]);
  command.addHelpText('after', settingsHelp);
  command.action(async (flags: AlertsOptions) => {
    const { values = [], preview } = flags;
    const chart = await readChart(values, context);
    const shown = (preview && flags.team?.filter((text) => !text.includes('='))) || [];
    const terminal = {
      ...context.terminal,
      environment: { ...context.terminal.environment, ...chart.environment },
    };
    if (preview) await chooseCluster(command, { ...context, terminal });
    const given = withChart(
      { ...flags, team: flags.team?.filter((text) => !shown.includes(text)) ?? [] },
      chart,
    );
    const source = preview && prometheusSource(given, { ...context, terminal });
    const config = source?.config ?? givenConfig(given, terminal.environment);
    const settings = { ...ruleSettingsOf(given, config), objectLabels: chart.objectLabels };
    const tuning = readTuning({ ...given, teamLabel: config.teamLabel }, settings);
    if (source === undefined) return printRules(settings, tuning, formatOf(given, ruleFormats), context);
    const format = formatOf(given, previewFormats);
    if (shown.length > 0 && !tuning.teamLabel && tuning.teams.length === 0)
      throw new UsageError(`--team ${shown[0]} needs the label that names teams`, {
        remedy: 'add --team-label or --values',
      });
    const question = { settings, tuning, isTable: format === 'table' };
    const snapshot = await loadPreview(source, question, sourceContext(context));
    if (config.teamLabel && snapshot.teams) requireTeams(config.teamLabel, snapshot.teams);
    requireExtras(snapshot);
    noteProblems({ snapshot, source, isOfWorkloads: true }, context);
    requireHistory(snapshot, 'workloads');
    const all = previewAlerts(snapshot, settings, tuning);
    const teams = chooseTeams(all, shown);
    for (const { name } of tuning.teams)
      if (all.every(({ team }) => team !== name)) context.note(`team ${name} has no workloads`);
    print(context.terminal, format, {
      table: (layout) => previewText(teams, layout),
      ...dataFormats({ teams, evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString() }),
    });
  });
}

/** Returns the named teams, or all teams if no name is given. @throws NotFoundError */
function chooseTeams(all: readonly TeamPreview[], names: readonly string[]): readonly TeamPreview[] {
  const known = all.flatMap(({ team }) => team ?? []);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new NotFoundError(`team ${unknown} has no workloads`, {
      remedy: known.length > 0 ? `the teams are ${enumerate(known, 10)}` : 'no workload has a team',
    });
  return names.length === 0 ? all : all.filter(({ team = '' }) => names.includes(team));
}

/** Without teams, opt-outs or the plan, the preview would list other alerts than the rules send. @throws CommandError */
function requireExtras({ problems }: Snapshot): void {
  const failed = problems.find(
    ({ kind, subject }) => kind === 'input_failed' && ['teams', 'opt_outs', 'plan'].includes(subject),
  );
  if (failed !== undefined) throw new CommandError(failed.message, { remedy: 'run evictrank check' });
}

const previewFormats = ['table', 'json', 'yaml'] as const;

/** Returns the format that `--output` names. The first of `formats` is the default. @throws UsageError */
function formatOf<Format extends string>(
  { output, preview }: AlertsOptions,
  formats: readonly Format[],
): Format {
  const found = formats.find((one) => one === (output ?? one));
  if (found !== undefined) return found;
  throw new UsageError(
    `--output ${output} ${preview ? "doesn't work with" : 'needs'} --preview. Allowed choices are ${formats.join(', ')}`,
  );
}

/** Later files override earlier ones, as in Helm. @throws UsageError */
async function readChart(files: readonly string[], { note }: CommandContext): Promise<ChartSettings> {
  let values: ChartValues = {};
  for (const file of files) {
    const { values: fileValues, unread } = parseChartFile(await readText(file), fileTitle(file));
    values = merged(values, fileValues) as ChartValues;
    if (unread.length > 0)
      note(
        `${fileTitle(file)}: the values of ${unread.join(' and ')} count only if you also pass them with --values`,
      );
  }
  return chartSettingsOf(values);
}

/** Flags add to the chart's lists, and replace its other values. */
function withChart(
  flags: AlertsOptions,
  { lists, externalUrl, grafanaUrl, runbookUrl }: ChartSettings,
): AlertsOptions {
  const joined = Object.entries(lists).map(([name, fromFiles]) => [
    name,
    [...fromFiles, ...(flags[name as keyof typeof lists] ?? [])],
  ]);
  const isLocal = flags['web.externalUrl'] === defaultRuleSettings.externalUrl;
  return {
    'grafana.url': grafanaUrl,
    'runbook.url': runbookUrl,
    ...flags,
    ...(isLocal && externalUrl && { 'web.externalUrl': externalUrl }),
    ...Object.fromEntries(joined),
  };
}

/** @throws UsageError */
function ruleSettingsOf(given: AlertsOptions, config: Config): RuleSettings {
  const {
    namespace: namespaces = [],
    label = [],
    'grafana.url': grafanaUrl,
    'runbook.url': runbookUrl,
  } = given;
  const address = (option: string, text: string): string =>
    checked(option, httpUrl, text).replace(/\/+$/, '');
  for (const name of given.excludeNamespace ?? []) checked('--exclude-namespace', namespaceName, name);
  return {
    namespaces: namespaces.map((name) => checked('--namespace', namespaceName, name)),
    externalUrl: address('--web.external-url', given['web.externalUrl']),
    grafanaUrl: grafanaUrl ? address('--grafana.url', grafanaUrl) : undefined,
    runbookUrl: runbookUrl && checked('--runbook.url', anyAddress, runbookUrl),
    clusterLabel: config.clusterLabel ?? defaultRuleSettings.clusterLabel,
    isCompact: config.metricsCompact,
    importantPriority: asUsage('--important-priority', () => priorityOf(given.importantPriority)),
    labels: Object.fromEntries(label.map(labelOf)),
  };
}

function printRules(
  settings: RuleSettings,
  tuning: Tuning,
  format: RuleFormat,
  { terminal, note }: CommandContext,
): void {
  const rules = ruleFile(settings, format, tuning);
  terminal.write(rules);
  const warning = format === 'prometheusrule' && sizeWarning(rules);
  if (warning) note(warning);
  const isLocal = (settings.grafanaUrl ?? settings.externalUrl) === defaultRuleSettings.externalUrl;
  if (terminal.progress !== undefined && format !== 'recording' && isLocal) note(localLinks);
}

const localLinks = `The links of these alerts lead to ${defaultRuleSettings.externalUrl}, which works only on the service's machine or through a forwarded port. Set its address with --web.external-url.`;

function settingsHelp(): string {
  const line = (name: string, help: string): string => `  ${name.padEnd(19)}${help}`;
  const common = Object.entries(commonSettings).map(([name, { help }]) => line(name, help));
  const perAlert = alertsOf(defaultRuleSettings).flatMap(({ alert, thresholds = {} }) => {
    const lines = Object.entries(thresholds).map(([name, one]) => line(`${name}=${one.default}`, one.help));
    return lines.length === 0 ? [] : [`Settings of ${alert}:`, ...lines];
  });
  return ['', 'Settings of every alert:', ...common, ...perAlert].join('\n');
}

/** A wiki's address may have a query, or be a short link. */
const anyAddress = z.string().regex(/^\S+$/, 'must be an address without spaces');

const namespaceName = z.string().regex(/^[A-Za-z0-9-]+$/, 'must be the name of a namespace');

/** @throws UsageError */
function checked(option: string, schema: z.ZodType<string>, text: string): string {
  const { success, error } = schema.safeParse(text);
  if (success) return text;
  throw new UsageError(`${option} "${text}" ${error.issues[0]?.message}`);
}

function labelOf(text: string): readonly [name: string, value: string] {
  const [name = '', ...value] = text.split('=');
  const isReserved = name === 'alertname' || name === 'severity';
  if (labelName.safeParse(name).success && !isReserved && value.length > 0) return [name, value.join('=')];
  throw new UsageError(
    `--label "${text}" must be written NAME=VALUE, with a name other than alertname and severity`,
  );
}
