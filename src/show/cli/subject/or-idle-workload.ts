import { NotFoundError } from '../../../base/foundation/errors.ts';
import { asPodName } from '../../../rank/cluster/names/workload-name.ts';
import { type CommandContext, CommandError } from '../options/command-context.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { explainIdleWorkload } from './explain-idle.ts';
import { includesAdvice, type NameOptions } from './find-subject.ts';

interface NamedPods {
  readonly name: string | undefined;
  readonly given: NameOptions & { readonly watch?: boolean };
}

/** Waits for an answer about pods. If none has the name, it may be a job between its runs, which then gets its own screen. */
export async function orIdleWorkload(
  answer: Promise<void>,
  { name, given }: NamedPods,
  context: CommandContext,
): Promise<void> {
  try {
    await answer;
  } catch (error) {
    const isUnknown = error instanceof NotFoundError || error instanceof CommandError;
    if (!isUnknown || name === undefined || !includesAdvice(given) || given.watch) throw error;
    const { namespace } = asPodName(name, given.namespace);
    if (namespace === undefined) throw error;
    const source = chooseSource(given, context);
    if (!(await explainIdleWorkload({ name, namespace, kubernetes: undefined }, source, context)))
      throw error;
  }
}
