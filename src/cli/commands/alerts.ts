import { type Command, Option } from 'commander';
import { z } from 'zod';
import { importantPriority } from '../../advice/node-state.ts';
import { asUsage, priorityOf } from '../../advice/scenario.ts';
import { type RuleFormat, ruleFile, ruleFormats } from '../../alerts/rules.ts';
import { httpUrl, labelName } from '../../config/schemas.ts';
import { UsageError } from '../../foundation/errors.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { repeatable } from '../source-options.ts';

interface AlertsOptions {
  readonly namespace?: readonly string[];
  readonly label?: readonly string[];
  readonly 'web.externalUrl': string;
  readonly 'labels.cluster': string;
  readonly importantPriority: string;
  readonly output: RuleFormat;
}

/** `evictrank alerts`: alert rules for a cluster or a team. It also writes the files in alerts/. */
export function define(command: Command, { terminal }: CommandContext): void {
  command
    .addOption(
      repeatable(
        '--namespace <NAME>',
        'only alerts about the pods of this namespace and the nodes they run on; may be repeated',
      ),
    )
    .option(
      '--web.external-url <URL>',
      'external address of the page, for links in alerts',
      'http://127.0.0.1:9896',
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
  ]);
  command.action((given: AlertsOptions) => {
    const { namespace: namespaces = [], label = [], output } = given;
    const settings = {
      namespaces: namespaces.map((name) => checked('--namespace', namespaceName, name)),
      externalUrl: checked('--web.external-url', httpUrl, given['web.externalUrl']).replace(/\/+$/, ''),
      clusterLabel: checked('--labels.cluster', labelName, given['labels.cluster']),
      importantPriority: asUsage('--important-priority', () => priorityOf(given.importantPriority)),
      labels: Object.fromEntries(label.map(labelOf)),
    };
    terminal.write(ruleFile(settings, output));
  });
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
