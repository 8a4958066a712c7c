import type { Command } from 'commander';
import packageFile from '../../../../package.json' with { type: 'json' };
import { unnamedClusterWarnings } from '../../../base/config/cluster-selector.ts';
import { type Config, loadConfig, options } from '../../../base/config/options.ts';
import { unknownVariableWarnings } from '../../../base/config/unknown-variables.ts';
import { chosenLogFormat, createLogger } from '../../../base/foundation/logger.ts';
import { startApp } from '../../service/app.ts';
import { disabledMetricWarnings } from '../../service/metrics/disabled.ts';
import { addExamples } from '../options/command-context.ts';
import { settingSources } from '../options/setting-sources.ts';
import { type SettingOptions, settingOptions, settingsHelp } from '../options/source-options.ts';

/** `evictrank serve`: runs the service until SIGTERM or SIGINT. */
export function define(command: Command): void {
  for (const option of settingOptions(Object.values(options))) {
    // This command has no arguments, so a switch without a value can't swallow one.
    if (option.flags.endsWith('<BOOL>'))
      Object.assign(option.preset('true'), { required: false, optional: true });
    command.addOption(option);
  }
  command.addHelpText('after', `${settingsHelp}`);
  addExamples(command, [
    'evictrank serve --prometheus.url=http://localhost:9090 --kubernetes.priority-classes=true',
    'evictrank serve --prometheus.url=http://localhost:9090 --priority-classes=high=1000,low=-10',
  ]);
  command.action((given: SettingOptions) => serve(loadConfig(settingSources(given, process.env))));
}

async function serve(given: Config): Promise<void> {
  const config: Config = { ...given, logFormat: chosenLogFormat(given.logFormat, process) };
  const logger = createLogger(config.logLevel, config.logFormat);
  for (const warning of unknownVariableWarnings(process.env)) logger.warn(warning);
  for (const warning of disabledMetricWarnings(config.metricsDisable)) logger.warn(warning);
  for (const warning of unnamedClusterWarnings(config)) logger.warn(warning);
  const stopped = new Promise<NodeJS.Signals>((resolve) => {
    // Not `once`: under npm, Ctrl-C arrives twice, and the second would end the process before it saves its window.
    for (const name of ['SIGTERM', 'SIGINT'] as const) process.on(name, resolve);
  });
  const app = await startApp(config, { version: packageFile.version, logger });
  logger.info({ signal: await stopped }, 'stopping');
  await app.stop();
}
