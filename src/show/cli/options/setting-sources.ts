import { Option } from 'commander';
import {
  ConfigError,
  environmentName,
  parseSecretYaml,
  type Option as Row,
  type SettingSources,
} from '../../../base/config/load.ts';
import { type Config, loadConfig, options } from '../../../base/config/options.ts';
import { FileError } from '../../../base/foundation/file-limits.ts';
import { readTextSync } from '../../../base/foundation/files.ts';
import { isPipe, withoutContent } from './repeated-flags.ts';
import { optionValue, type SettingOptions } from './source-options.ts';

export type Environment = SettingSources['environment'];

/** Returns the settings of a command that reads no source. @throws ConfigError */
export function givenConfig(given: SettingOptions, environment: Environment): Config {
  return configWithoutUrl(splitPriorityClasses(given, environment).sources);
}

/** Returns the exceptions for a snapshot file, which needs no other setting, or undefined if none is set. @throws ConfigError */
export function givenExceptions(
  given: SettingOptions,
  environment: Environment,
): Config['reviewExceptions'] | undefined {
  const { sources } = splitPriorityClasses(given, environment);
  return isSet(options.reviewExceptions.flag, sources)
    ? configWithoutUrl(sources).reviewExceptions
    : undefined;
}

/** The URL is a required setting, but not every source uses it. */
export function configWithoutUrl(sources: SettingSources): Config {
  return loadConfig({ ...sources, flags: { ...sources.flags, 'prometheus.url': 'http://localhost' } });
}

export function isSet(name: string, { flags, environment, fileText }: SettingSources): boolean {
  if (flags[name] !== undefined || environment[environmentName(name)] !== undefined) return true;
  return fileText !== undefined && Object.hasOwn(parseSecretYaml(fileText).content ?? {}, name);
}

/** Splits the entries of `--priority-classes`. An entry without "=" is a file, and the others are values of the setting. */
export function splitPriorityClasses(given: SettingOptions, environment: Environment) {
  const sources = settingSources(given, environment);
  const entries = given.priorityClasses ?? [];
  const { 'priority-classes': _all, ...flags } = sources.flags;
  const mappings = entries.filter((entry) => entry.includes('='));
  return {
    sources: { ...sources, flags: mappings.length > 0 ? { ...flags, 'priority-classes': mappings } : flags },
    priorityClassFiles: entries.filter((entry) => !entry.includes('=')),
  };
}

export function settingFlags(given: SettingOptions): SettingSources['flags'] {
  const flags: Record<string, string | string[]> = {};
  for (const { flag } of Object.values<Row>(options)) {
    // commander camel-cases at dashes and leaves dots alone: prometheus.ca-file → prometheus.caFile.
    const value = optionValue(given, new Option(`--${flag} <x>`));
    if (value !== undefined) flags[flag] = value;
  }
  return flags;
}

/** A command asks for its settings several times, but a pipe can be read only once. */
const pipedSettings = new Map<string, string>();

/** Where the settings of one run come from. @throws ConfigError if the settings file cannot be read. */
export function settingSources(given: SettingOptions, environment: Environment): SettingSources {
  const flags = settingFlags(given);
  const file = given['config.file'] ?? environment[environmentName('config.file')];
  if (typeof file !== 'string') return { flags, environment };
  try {
    const read = (): string => readTextSync(file);
    if (isPipe(file)) return { flags, environment, fileText: pipedSettings.getOrInsertComputed(file, read) };
    return { flags, environment, fileText: read(), fileName: file };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new ConfigError([`the settings file ${withoutContent(file, 'of --config.file')} ${error.problem}`]);
  }
}
