import { type ZodType, z } from 'zod';
import { EvictrankError } from '../foundation/errors.ts';
import { FileError } from '../foundation/file-limits.ts';
import { parseCopiedYaml } from '../foundation/yaml-documents.ts';

export interface Option<Schema extends ZodType = ZodType> {
  /** The setting's name on the command line (`--prometheus.url`), in the file and, in capitals, in the environment. */
  readonly flag: string;
  /** Placeholder in help texts. */
  readonly value: string;
  /** The default value, written as a user would write it. */
  readonly default?: string;
  /** Parses the user's text. Its messages are shown unchanged. */
  readonly schema: Schema;
  /** What the setting does, and when to change it. */
  readonly help: string;
  readonly isList?: boolean;
  /** In the file, the entries of the list may be mappings. The schema gets each as JSON. */
  readonly hasMappings?: boolean;
  /** Replaces the parts of a value that may be secret with placeholders, for commands that evictrank prints. */
  readonly withoutSecret?: (text: string) => string;
}

export type OptionTable = Readonly<Record<string, Option>>;

/** Parsed settings by table key. */
export type Settings<Table extends OptionTable> = {
  readonly [K in keyof Table]: z.output<Table[K]['schema']>;
};

export function option<Schema extends ZodType>(row: Option<Schema>): Option<Schema> {
  return row;
}

/** The schema of a list whose entries are mappings in YAML. */
export function entryList<Entry>(entry: ZodType<Entry>): ZodType<readonly Entry[]> {
  return z.array(z.string()).transform((texts, context) =>
    texts.flatMap((text, i) => {
      const { data, error } = entry.safeParse(parseSecretYaml(text).content);
      for (const { path, message } of error?.issues ?? [])
        context.addIssue(`entry ${i + 1}${path.length === 0 ? '' : `: ${path.join('.')}`} ${message}`);
      return data === undefined ? [] : [data];
    }),
  );
}

/** `--prometheus.url` → `EVICTRANK_PROMETHEUS_URL`. */
export function environmentName(flag: string): string {
  return `EVICTRANK_${flag.replaceAll(/[.-]/g, '_').toUpperCase()}`;
}

/** Lists every problem of the settings, one per line. */
export class ConfigError extends EvictrankError {
  override readonly name = 'ConfigError';
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(
      `The settings have ${problems.length === 1 ? 'a problem' : `${problems.length} problems`}:\n${problems.map((p) => `  - ${p}`).join('\n')}`,
    );
    this.problems = problems;
  }
}

/** Sources in order of precedence: command line, environment, settings file. Defaults come last. */
export interface SettingSources {
  /** The values by flag name, without the leading dashes. A repeated flag has a list. */
  readonly flags: Readonly<Record<string, string | readonly string[]>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Text of the YAML settings file, keyed by flag name. */
  readonly fileText?: string;
  /** The name of that file, unless it is a pipe. */
  readonly fileName?: string;
}

export interface Combination<Table extends OptionTable> {
  readonly isBroken: (settings: Partial<Settings<Table>>) => boolean;
  readonly problem: string;
}

const fileSchema = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean(), z.array(z.union([z.string(), z.number()]))]),
);

/**
 * Parses and validates the settings of a table.
 * @throws ConfigError with every problem: the setting, its source and what was expected.
 */
export function loadSettings<Table extends OptionTable>(
  table: Table,
  sources: SettingSources,
  combinations: readonly Combination<Table>[] = [],
): Settings<Table> {
  const problems: string[] = [];
  const file = readFile(sources.fileText, table, problems);
  const known = new Set(Object.values(table).map((row) => row.flag));
  for (const name of Object.keys(file)) {
    if (!known.has(name)) problems.push(`unknown setting "${name}" in the settings file`);
  }

  const settings: Record<string, unknown> = {};
  for (const [key, row] of Object.entries(table)) {
    const [raw, origin] = pick(row.flag, sources, file);
    const given = raw ?? row.default;
    if (given === undefined && row.isList !== true) {
      problems.push(`--${row.flag} is missing. Set it or ${environmentName(row.flag)}: ${row.help}`);
      continue;
    }
    const parsed = row.schema.safeParse(row.isList === true ? toList(given) : String(given));
    if (parsed.success) settings[key] = parsed.data;
    else problems.push(...parsed.error.issues.map((issue) => `${origin} ${issue.message}`));
  }
  // Invalid settings are undefined here, so invalid combinations can be reported in the same message.
  problems.push(
    ...combinations
      .filter((row) => row.isBroken(settings as Partial<Settings<Table>>))
      .map((row) => row.problem),
  );
  if (problems.length > 0) throw new ConfigError(problems);
  return Object.freeze(settings) as Settings<Table>;
}

type Raw = string | readonly string[] | undefined;

function pick(flag: string, sources: SettingSources, file: Record<string, Raw>): [Raw, string] {
  const variable = environmentName(flag);
  if (sources.flags[flag] !== undefined) return [sources.flags[flag], `--${flag}`];
  if (sources.environment[variable]) return [sources.environment[variable], variable];
  if (file[flag] !== undefined) return [file[flag], `"${flag}" in the settings file`];
  return [undefined, `--${flag}`];
}

function toList(raw: Raw): readonly string[] {
  if (raw === undefined) return [];
  // In the environment, a list has one entry per line, because values may contain commas.
  return typeof raw === 'string' ? raw.split('\n').filter((line) => line !== '') : raw;
}

function readFile(text: string | undefined, table: OptionTable, problems: string[]): Record<string, Raw> {
  if (text === undefined) return {};
  const { content, problem } = parseSecretYaml(text);
  const parsed = fileSchema.safeParse(withMappingsAsText(content ?? {}, table));
  if (problem !== undefined) problems.push(`the settings file ${problem}`);
  else if (!parsed.success) {
    for (const [name] of parsed.error.issues.map(({ path }) => path))
      problems.push(
        name === undefined
          ? 'the settings file must map setting names to strings, numbers, booleans or lists'
          : `"${String(name)}" in the settings file must have a string, number, boolean or list as its value`,
      );
  }
  return Object.fromEntries(
    Object.entries(parsed.data ?? {}).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map(String) : String(value),
    ]),
  );
}

function withMappingsAsText(content: unknown, table: OptionTable): unknown {
  const file = z.record(z.string(), z.unknown()).safeParse(content).data;
  if (file === undefined) return content;
  const lists = Object.values(table)
    .filter(({ flag, hasMappings }) => hasMappings && flag in file)
    .map(({ flag }) => [
      flag,
      [file[flag] ?? []].flat().map((one) => (typeof one === 'string' ? one : JSON.stringify(one))),
    ]);
  return { ...file, ...Object.fromEntries(lists) };
}

/**
 * Parses YAML that may contain secrets.
 * @returns `problem` if it is invalid. It never quotes the text.
 */
export function parseSecretYaml(text: string): { readonly content?: unknown; readonly problem?: string } {
  try {
    const [content, ...more] = parseCopiedYaml(text, { hasUniqueKeys: true });
    return more.length === 0 ? { content } : { problem: 'has several YAML documents: join them into one' };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return { problem: error.problem };
  }
}
