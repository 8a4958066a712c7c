import { UsageError } from '../../../base/foundation/errors.ts';

export const workloadHelp = 'only pods of this workload, such as api or deploy/api';

/** The argument of a command, or its --workload. @throws UsageError if both are given. */
export function chosenWorkload(argument: string | undefined, option: string | undefined): string | undefined {
  if (argument === undefined || option === undefined) return argument ?? option;
  throw new UsageError(`two workloads are given: ${argument} and ${option}`, { remedy: 'omit one' });
}
