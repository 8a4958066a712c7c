import { type Command, Option } from 'commander';
import { hiddenOptionGroups, settingsHelp } from '../options/source-options.ts';

/** `evictrank options`: lists the options that other commands hide from their help. */
export function define(command: Command): void {
  for (const [title, group] of Object.entries(hiddenOptionGroups())) {
    for (const option of group) command.addOption(option.hideHelp(false).helpGroup(title));
  }
  command
    .addHelpOption(new Option('-h, --help').hideHelp())
    .addHelpText('after', settingsHelp)
    .action(() => command.outputHelp());
}
