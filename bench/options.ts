import { Command, Option } from 'commander';
import { wholeNumber } from '../demo/options.ts';
import { findCommit } from './service/build-commit.ts';

/** The command of a benchmark. `--help` and usage errors end the process with exit codes 0 and 2. */
function benchmark(name: string, description: string): Command {
  return new Command(`npm run ${name} --`)
    .description(description)
    .option('--json <FILE>', 'also write all figures to this file')
    .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
}

/** Below the usual size, the special cases of the demo exceed the gates. Above the largest, a block needs several files. */
export const systemPods = { least: 1_000, usual: 3_000, most: 10_000 } as const;

export const systemParts = ['store', 'service', 'core', 'commands', 'dashboards', 'scrapes'] as const;
export type SystemPart = (typeof systemParts)[number];

const usualParts = ['service', 'heap', 'commands', 'reads', 'runners', 'window', 'system'] as const;
const partNames = [...usualParts, 'review', 'release'] as const;
export type PartName = (typeof partNames)[number];

const needsPrometheus = (part: PartName): boolean => ['reads', 'runners', 'window', 'system'].includes(part);

/** The parts that use each option. */
const usersOfOption: Readonly<Record<string, readonly PartName[]>> = {
  pods: partNames.filter((part) => part !== 'reads' && part !== 'runners'),
  nodes: ['service', 'heap', 'window', 'release'],
  refreshes: ['service'],
  against: ['service', 'review', 'release'],
  heap: ['heap', 'release'],
  runs: ['heap'],
  parts: ['system'],
};

export interface SuiteOptions {
  readonly json?: string;
  readonly pods?: number;
  readonly nodes?: number;
  readonly refreshes: number;
  readonly withoutPrometheus: boolean;
  readonly heap?: number;
  readonly runs: number;
  readonly only: readonly PartName[];
  readonly parts?: readonly SystemPart[];
  readonly against?: string;
}

export function readSuiteOptions(args: readonly string[]): SuiteOptions {
  const command = benchmark(
    'bench',
    'Measures the service, the commands and the load on Prometheus. Exit code 1 if a gate is exceeded. See bench/README.md.',
  )
    .addOption(
      new Option('--only <PART...>', 'only these parts')
        .choices(partNames)
        .default(usualParts, 'all but review and release'),
    )
    .option(
      '--pods <N>',
      'size of the cluster; without --only, only the service is measured',
      wholeNumber(1, 150_000),
    )
    .option('--nodes <N>', 'nodes of the cluster of --pods (default: one for 30 pods)', wholeNumber(1, 5_000))
    .option('--refreshes <N>', 'minutes of the service to measure', wholeNumber(1, 1_000), 15)
    .option(
      '--heap <MIB>',
      'heap of the parts heap and release (default: by size, and 1024)',
      wholeNumber(64, 16_384),
    )
    .option('--runs <N>', 'how often the part heap runs', wholeNumber(1, 100), 1)
    .option('--without-prometheus', 'leave out the parts that need a real Prometheus', false)
    .addOption(new Option('--parts <PART...>', 'only these parts of the system').choices(systemParts))
    .option(
      '--against <COMMIT>',
      'compare the service with this commit instead of the baseline, without gates',
    )
    .parse(args, { from: 'user' });
  const options = command.opts<SuiteOptions>();
  const { pods, nodes, against, withoutPrometheus } = options;
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
  const only = isGiven('only') ? options.only : impliedParts(options);
  for (const [name, users] of Object.entries(usersOfOption))
    if (isGiven(name) && !users.some((part) => only.includes(part)))
      command.error(`error: --${name} applies only to these parts: ${users.join(', ')}`);
  if (nodes !== undefined && pods === undefined) command.error('error: --nodes needs --pods');
  if (against !== undefined && findCommit(against) === undefined)
    command.error(`error: there is no commit ${against} (in a shallow clone, run git fetch --unshallow)`);
  if (withoutPrometheus && only.some(needsPrometheus))
    command.error(`error: --only ${only.find(needsPrometheus)} needs Prometheus`);
  if (only.includes('system') && pods !== undefined && (pods < systemPods.least || pods > systemPods.most))
    command.error(`error: with --only system, --pods must be from ${systemPods.least} to ${systemPods.most}`);
  return { ...options, only };
}

function impliedParts({ pods, against, withoutPrometheus }: SuiteOptions): readonly PartName[] {
  if (pods !== undefined || against !== undefined) return ['service'];
  return usualParts.filter((part) => !(withoutPrometheus && needsPrometheus(part)));
}

export interface LoadOptions {
  readonly json?: string;
  readonly seconds: number;
}

export function readLoadOptions(args: readonly string[]): LoadOptions {
  return benchmark(
    'bench:load',
    'Loads a service of 10,000 pods with 50 clients while it refreshes. Exit code 1 if a request fails or a limit is not enforced.',
  )
    .option('--seconds <N>', 'length of each load', wholeNumber(1, 600), 15)
    .parse(args, { from: 'user' })
    .opts<LoadOptions>();
}
