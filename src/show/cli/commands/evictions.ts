import type { Command } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { listEvictions } from '../../../sources/incidents/eviction-list.ts';
import { listKills } from '../../../sources/incidents/kill-list.ts';
import type { NamedEnd } from '../../../sources/incidents/named-end.ts';
import { failureOfSearch, withoutPrometheusText } from '../../../sources/preferred/preferred-prometheus.ts';
import type { Source } from '../../../sources/source.ts';
import { type KillList, killListOf } from '../../answers/incidents/kills.ts';
import { written } from '../../answers/schema.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { answerFromEither, prefersPrometheus } from '../reading/first-answer.ts';
import { suggestNamespace } from '../reading/known-namespace.ts';
import { historyContext, sourceContext } from '../reading/load-source.ts';
import { type EndOptions, explainEnd, isOn, listAnswer, searchOf } from '../subject/explain-end.ts';
import { outputOption, print, verboseOption } from '../terminal/output.ts';
import { killListFormats } from '../views/kills.ts';

interface EvictionsOptions extends SourceOptions, EndOptions {
  readonly node?: string;
  readonly kills?: true;
}

/** `evictrank evictions`: which pods were evicted, and why one of them was. */
export function define(command: Command, context: CommandContext): void {
  const { terminal } = context;
  command
    .argument(
      '[NAME]',
      'explain the eviction of this pod, as NAME or NAMESPACE/NAME, or the last one of a workload such as deploy/api',
    )
    .option('-n, --namespace <NAME>', 'only pods in this namespace')
    .option('--node <NAME>', 'list only what happened on this node')
    .option('--since <DURATION>', 'how far back, at most 31d; default: 7d', '7d')
    .option('--kills', 'list OOM kills and their causes instead of evictions')
    .addOption(verboseOption())
    .addOption(outputOption('csv', 'markdown'));
  addSourceOptions(command);
  addExamples(command, [
    'evictrank evictions -n shop',
    'evictrank evictions --kills -n shop',
    'evictrank evictions --since 12h --prometheus.url=http://localhost:9090',
    'evictrank evictions shop/api-7d9f --output markdown --prometheus.url=http://localhost:9090 > postmortem.md',
  ]);
  command.action(async (wanted: string | undefined, given: EvictionsOptions) => {
    const source = chooseSource(given, context, { needsUsage: false });
    if (source.kind === 'snapshot') {
      throw new UsageError('a snapshot has no evictions', {
        remedy: 'use the running cluster, --pods with --events, or --prometheus.url',
      });
    }
    const { name, ...search } = searchOf(wanted, given, context.clock());
    const { namespace } = search;
    const { node } = given;
    if (node !== undefined && name !== undefined && !given.kills) {
      throw new UsageError('--node filters the list, and does not work with a name', {
        remedy: 'leave out one of them',
      });
    }
    if (given.kills) {
      const { kills, caveats, unchecked } = await listKills(
        source,
        { ...search, name },
        historyContext(context),
      );
      const list = written<KillList>(killListOf(kills.filter(isOn(node)), caveats, unchecked));
      list.caveats.forEach(context.note);
      await suggestNamespace(namespace, kills, source, context);
      print(terminal, given.output, killListFormats(list), given);
      return;
    }
    if (wanted === undefined) {
      const found = await listEvictions(source, search, historyContext(context));
      await suggestNamespace(namespace, found.seen, source, context);
      print(
        terminal,
        given.output,
        listAnswer(found, { namespace, node, output: given.output, verbose: given.verbose }, context),
        given,
      );
      return;
    }
    const { isOnlyKilled } = await explainNamed(wanted, given, source, context);
    if (isOnlyKilled) context.markFailed();
  });
}

/**
 * Only Prometheus knows the node's state before an eviction, so for a table it is preferred even if the evicted pod still
 * exists.
 */
async function explainNamed(
  wanted: string,
  given: EvictionsOptions,
  source: Exclude<Source, { kind: 'snapshot' }>,
  context: CommandContext,
): Promise<NamedEnd> {
  if (source.kind !== 'live' || source.prometheus === undefined || !prefersPrometheus(given))
    return explainEnd(wanted, given, source, context);
  const failure = await failureOfSearch(source.prometheus, sourceContext(context));
  if (failure !== undefined) context.note(withoutPrometheusText(failure));
  const prometheus = failure === undefined ? source.prometheus : undefined;
  return answerFromEither({ source, prometheus }, context, (one) => explainEnd(wanted, given, one, context));
}
