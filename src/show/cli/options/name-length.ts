import type { Command } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';

/** The longest name of a Kubernetes object (a DNS subdomain of RFC 1123). */
const longestName = 253;
/** Enough for NAMESPACE/KIND/OWNER:ROLE. */
const longestPath = 4 * longestName;

const NAMING = /\b(?:NAME|NAMESPACE|NODE|POD|WORKLOAD)\b/;

function isTooLong(path: string): boolean {
  return path.length > longestPath || path.split(/[/:=]/).some(({ length }) => length > longestName);
}

function textsIn(value: unknown): string[] {
  return [value].flat().filter((one) => typeof one === 'string');
}

/** Refuses a name that no object can have, before any source is read, and without repeating it. @throws UsageError */
export function checkNameLengths(command: Command): void {
  const given: readonly (readonly [title: string, syntax: string, names: readonly string[]])[] = [
    ...command.registeredArguments.map(
      (one, i) => [one.name(), one.name(), textsIn(command.processedArgs[i])] as const,
    ),
    ...command.options.map((one) => {
      const names = textsIn(command.getOptionValue(one.attributeName())).flatMap((list) => list.split(','));
      return [one.long ?? one.flags, one.flags, names] as const;
    }),
  ];
  for (const [title, syntax, names] of given) {
    if (NAMING.test(syntax) && names.some(isTooLong)) {
      throw new UsageError(`${title} is too long: a name has at most ${longestName} characters`, {
        remedy: 'pass only the name',
      });
    }
  }
}
