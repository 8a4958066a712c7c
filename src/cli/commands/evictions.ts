import type { Command } from 'commander';
import {
  type EvictionList,
  evictionListOf,
  findEviction,
  type PastEviction,
  pastEvictionOf,
  sinceOf,
} from '../../answers/past.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { asPodName, podOrWorkloadMatcher, readWorkloadName } from '../../cluster/workload-name.ts';
import { UsageError } from '../../foundation/errors.ts';
import { isNewer, newerEvictions, undisputedEvictions } from '../../history/unrecorded-evictions.ts';
import { explainPastEviction, findEvictionHistory } from '../../sources/past.ts';
import { findPastEnding } from '../../sources/past-ending.ts';
import { refreshParts } from '../../sources/prometheus.ts';
import type { PrometheusSource } from '../../sources/source.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import type { SeenEndings } from '../endings.ts';
import { answerEvictions, compareWithCluster } from '../eviction-sources.ts';
import { suggestNamespace } from '../known-namespace.ts';
import { withBackend } from '../prometheus-source.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import {
  type Answer,
  csvText,
  dataFormats,
  type OutputOptions,
  outputOption,
  print,
} from '../terminal/output.ts';
import { endingFormats } from '../views/endings.ts';
import { evictionListFormats } from '../views/eviction-list.ts';
import { evictionFormats } from '../views/evictions.ts';

interface EvictionsOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly since: string;
}

/** `evictrank evictions`: which pods were evicted, and why one of them was. */
export function define(command: Command, context: CommandContext): void {
  const { terminal, note } = context;
  command
    .argument(
      '[NAMESPACE/NAME]',
      'explain the eviction of this pod, or the last one of a workload such as deploy/api',
    )
    .option('-n, --namespace <NAME>', 'only pods in this namespace')
    .option('--since <DURATION>', 'how far back, at most 31d; default: 7d', '7d')
    .addOption(outputOption('csv', 'markdown'));
  addSourceOptions(command);
  addExamples(command, [
    'evictrank evictions -n shop',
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
    const nowMs = context.clock();
    const sinceMs = sinceOf(given.since, nowMs);
    const { namespace, name } = readSubject(wanted, given.namespace);
    const fromHistory = (prometheus: PrometheusSource, seen?: SeenEndings): Promise<Answer> =>
      withBackend(prometheus, context, async (backend): Promise<Answer> => {
        const history = await findEvictionHistory(backend, { sinceMs, nowMs });
        const evictions = undisputedEvictions(history.evictions, seen?.endings ?? []);
        const compare = () => compareWithCluster(prometheus, evictions, { namespace, sinceMs }, context);
        if (name === undefined) {
          const { unrecorded, caveats } = await compare();
          await suggestNamespace(namespace, [...evictions, ...unrecorded], source, context);
          const list = written<EvictionList>(evictionListOf(history, { namespace }));
          list.caveats.push(...caveats);
          list.caveats.forEach(note);
          return evictionListFormats(list, unrecorded);
        }
        const isNamed = podOrWorkloadMatcher(name);
        const own = evictions.filter((one) => one.namespace === (namespace ?? one.namespace) && isNamed(one));
        const newer = newerEvictions(own, seen?.endings ?? []);
        const [newest] = newer;
        if (newest === undefined && seen !== undefined) return seen.explain();
        // A live source has already searched its pods and events.
        if (source.kind === 'prometheus') {
          const { unrecorded, gaps } = await compare();
          gaps.forEach(note);
          const ending = unrecorded.find(isNamed);
          if (ending !== undefined && (newest === undefined || !isNewer(newest, ending)))
            return endingFormats(ending);
        }
        if (newest === undefined) {
          const ending = await findPastEnding(
            backend,
            asPodName(name, namespace),
            { sinceMs, nowMs },
            evictions,
          );
          if (ending !== undefined) return endingFormats(ending);
        }
        const eviction = findEviction(newer, { namespace, name });
        const parts = await refreshParts(prometheus, backend);
        const answer = written<PastEviction>(
          pastEvictionOf(await explainPastEviction(eviction, evictions, parts, nowMs)),
        );
        answer.caveats.forEach(note);
        const cluster = clusterField(eviction.cluster);
        return withClusterHead(eviction.cluster, {
          ...evictionFormats(answer),
          ...dataFormats(answer),
          csv: () =>
            csvText(
              ['at', 'nodeBytes', 'podsBytes', 'outsideBytes', 'cacheBytes', ...Object.keys(cluster)],
              answer.memory.points.map((point) => ({ ...point, ...cluster })),
            ),
        });
      });
    print(
      terminal,
      given.output,
      await answerEvictions(source, { namespace, name, sinceMs }, context, fromHistory),
    );
  });
}

interface Subject {
  readonly namespace: string | undefined;
  /** Of a pod, or of a workload with or without its kind. */
  readonly name: string | undefined;
}

/** @throws UsageError if a name has no namespace. */
function readSubject(wanted: string | undefined, chosenNamespace: string | undefined): Subject {
  if (wanted === undefined) return { namespace: chosenNamespace, name: undefined };
  const { namespace = chosenNamespace, kind, name } = readWorkloadName(wanted);
  if (kind !== undefined) return { namespace, name: `${kind}/${name}` };
  if (!namespace) throw new UsageError(`"${wanted}" must be written NAMESPACE/NAME`);
  return { namespace, name };
}
