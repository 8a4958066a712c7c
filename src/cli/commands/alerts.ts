import { type Command, Option } from 'commander';
import { z } from 'zod';
import { importantPriority } from '../../advice/nodes/node-state.ts';
import { asUsage, priorityOf } from '../../advice/simulation/scenario.ts';
import { alertsOf, defaultRuleSettings, type RuleFormat, ruleFile, ruleFormats } from '../../alerts/rules.ts';
import { commonSettings } from '../../alerts/tuning.ts';
import { readTuning, type TuningFlags } from '../../alerts/tuning-flags.ts';
import { httpUrl, labelName } from '../../config/schemas.ts';
import { UsageError } from '../../foundation/errors.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { repeatable } from '../source-options.ts';

interface AlertsOptions extends TuningFlags {
  readonly namespace?: readonly string[];
  readonly label?: readonly string[];
  readonly 'web.externalUrl': string;
  readonly 'labels.cluster': string;
  readonly importantPriority: string;
  readonly output: RuleFormat;
}

/** `evictrank alerts`: alert rules for a cluster or a team. It also writes the files in alerts/. */
export function define(command: Command, { terminal, note }: CommandContext): void {
  command
    .addOption(
      repeatable(
        '--namespace <NAME>',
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
        'own workload alerts for these comma-separated namespaces, labeled team=NAME; may be repeated',
      ),
    )
    .option(
      '--web.external-url <URL>',
      'external address of the page, for links in alerts',
      defaultRuleSettings.externalUrl,
    )
    .addOption(repeatable('--label <NAME=VALUE>', 'label for each alert, such as team=sre; may be repeated'))
    .option(
      '--important-priority <N>',
      'pods of this priority and above are reported as soon as they exceed their request',
      String(importantPriority),
    )
    .option('--labels.cluster <NAME>', 'label that identifies the cluster, as in evictrank serve', 'cluster')
    .addOption(
      new Option(
        '--output <FORMAT>',
        'alerts, the recording rules, or both as a PrometheusRule for the Prometheus operator',
      )
        .choices(ruleFormats)
        .default('alerts'),
    );
  addExamples(command, [
    'evictrank alerts --web.external-url=https://evictrank.example.com > evictrank.rules.yaml',
    'evictrank alerts --namespace=payments --label=team=payments --output=prometheusrule | kubectl apply -f -',
    'evictrank alerts --team=data=etl,ml --set=data.EvictrankWorkloadFarBelowRequest.ratio=0.3',
  ]);
  command.addHelpText('after', settingsHelp);
  command.action((given: AlertsOptions) => {
    const { namespace: namespaces = [], label = [], output } = given;
    const settings = {
      namespaces: namespaces.map((name) => checked('--namespace', namespaceName, name)),
      externalUrl: checked('--web.external-url', httpUrl, given['web.externalUrl']).replace(/\/+$/, ''),
      clusterLabel: checked('--labels.cluster', labelName, given['labels.cluster']),
      importantPriority: asUsage('--important-priority', () => priorityOf(given.importantPriority)),
      labels: Object.fromEntries(label.map(labelOf)),
    };
    for (const name of given.excludeNamespace ?? []) checked('--exclude-namespace', namespaceName, name);
    terminal.write(ruleFile(settings, output, readTuning(given, settings)));
    const isWatched = terminal.progress !== undefined;
    if (isWatched && output !== 'recording' && settings.externalUrl === defaultRuleSettings.externalUrl)
      note(localLinks);
  });
}

const localLinks = `The links of these alerts lead to ${defaultRuleSettings.externalUrl}, which works only on the page's machine or through a forwarded port. Set its address with --web.external-url.`;

function settingsHelp(): string {
  const line = (name: string, help: string): string => `  ${name.padEnd(19)}${help}`;
  const common = Object.entries(commonSettings).map(([name, { help }]) => line(name, help));
  const own = alertsOf(defaultRuleSettings).flatMap(({ alert, thresholds = {} }) => {
    const lines = Object.entries(thresholds).map(([name, one]) => line(`${name}=${one.default}`, one.help));
    return lines.length === 0 ? [] : [`Settings of ${alert}:`, ...lines];
  });
  return ['', 'Settings of every alert:', ...common, ...own].join('\n');
}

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
