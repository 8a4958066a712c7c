import { Command, Option } from 'commander';
import { wholeNumber } from '../demo/options.ts';

/** The command of a benchmark. `--help` and usage errors end the process with exit codes 0 and 2. */
function benchmark(name: string, description: string): Command {
  return new Command(`npm run ${name} --`)
    .description(description)
    .option('--json <FILE>', 'also write all figures to this file')
    .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
}

export interface SuiteOptions {
  readonly json?: string;
  readonly pods?: number;
  readonly nodes?: number;
  readonly refreshes: number;
  readonly withoutPrometheus: boolean;
  readonly only?: 'service' | 'commands';
}

export function readSuiteOptions(args: readonly string[]): SuiteOptions {
  const command = benchmark(
    'bench',
    'Measures the window, the refresh and the commands, and compares them with their budgets. Exit code 1 if one is exceeded.',
  )
    .option(
      '--pods <N>',
      'only the service, with one cluster of that size (default: 10000, then 150000)',
      wholeNumber(1, 150_000),
    )
    .option('--nodes <N>', 'nodes of the cluster of --pods (default: one for 30 pods)', wholeNumber(1, 5_000))
    .option(
      '--refreshes <N>',
      'refreshes to measure without requests, and again with them',
      wholeNumber(1, 1_000),
      3,
    )
    .option('--without-prometheus', 'leave out the window on a real Prometheus', false)
    .addOption(new Option('--only <PART>', 'only this part').choices(['service', 'commands']))
    .parse(args, { from: 'user' });
  const options = command.opts<SuiteOptions>();
  if (options.nodes !== undefined && options.pods === undefined) command.error('error: --nodes needs --pods');
  if (options.only === 'commands' && options.pods !== undefined)
    command.error('error: --pods applies only to the service');
  return options;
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
