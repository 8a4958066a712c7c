import { type Command, InvalidArgumentError, Option } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { requireWorkload } from '../../../explain/advice/names/named-workload.ts';
import { canReview, kubectl } from '../../../explain/commands/spelling.ts';
import { unusedExceptionText } from '../../../explain/sizing/exceptions.ts';
import { withAgreedRaises } from '../../../plan/review/agreed-raises.ts';
import { chooseWorkloads, sortKeys } from '../../../plan/review/choice.ts';
import { withNamesakesOf } from '../../../plan/review/fleet-plan.ts';
import { type Review, reviewCapacity } from '../../../plan/review/review.ts';
import { type LimitFlags, sizingSettings } from '../../../plan/review/sizing-settings.ts';
import { workloadFindings } from '../../../plan/review/workload-findings.ts';
import { workloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { ReviewReading } from '../../../sources/review/review.ts';
import { isWithoutHistory } from '../../../sources/source.ts';
import { reviewHtml } from '../../report/html.tsx';
import { reviewPatches } from '../../report/patch.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { givenExceptions } from '../options/setting-sources.ts';
import { addSourceOptions, repeatable, type SourceOptions } from '../options/source-options.ts';
import { chooseSource, noPrometheus } from '../reading/choose-source.ts';
import { requireNamespace, workloadsIn } from '../reading/known-namespace.ts';
import { loadPools } from '../reading/load-pools.ts';
import { loadReview } from '../reading/load-review.ts';
import { noteProblems, requireHistory } from '../reading/load-source.ts';
import { noteNamespace } from '../reading/selection.ts';
import { type ChoiceOptions, choiceOf } from '../review/choice.ts';
import { reviewCsv, reviewDocument } from '../review/document.ts';
import { loadFleet } from '../review/load-fleet.ts';
import {
  addReportOptions,
  loadReport,
  loadTeams,
  type ReportOptions,
  reportWishes,
} from '../review/report-options.ts';
import { type ReviewPart, reviewMarkdown, reviewText } from '../review/text.ts';
import { addWriteOptions, type WriteOptions, writeFiles, writesFiles } from '../review/write.ts';
import { dataFormats, type OutputOptions, outputOption, print, verboseOption } from '../terminal/output.ts';

interface ReviewOptions
  extends SourceOptions,
    OutputOptions,
    ChoiceOptions,
    ReportOptions,
    WriteOptions,
    LimitFlags {
  readonly patch?: true;
  readonly verbose?: true;
  readonly includeLeaks?: true;
  readonly includeLarge?: true;
  readonly includeSmall?: true;
  readonly includeMemoryAutoscaled?: true;
}

/** `evictrank review`: what each workload should request. */
export function define(command: Command, context: CommandContext): void {
  const findings = Object.keys(workloadFindings);
  command
    .argument('[WORKLOAD...]', 'only these workloads, such as deploy/api')
    .addOption(outputOption('wide', 'csv', 'markdown', 'html'))
    .addOption(verboseOption())
    .option('--patch', 'print patches for kustomize')
    .option('--limits', 'also change limits if a new request needs it')
    .addOption(new Option('--raise-limits', 'like --limits, but lower none').conflicts('limits'))
    .addOption(
      new Option(
        '--keep-limits',
        'lower a request below its equal limit, unless the pod is Guaranteed',
      ).conflicts('limits'),
    )
    .addOption(new Option('--include-leaks').hideHelp())
    .option('--include-large', 'also patch the raises of chosen workloads that wait for a decision')
    .option('--include-small', 'also patch changes too small to be worth a restart')
    .addOption(
      new Option('--sort <KEY>', 'order of the workloads').choices(Object.keys(sortKeys)).default('danger'),
    )
    .addOption(new Option('--include-memory-autoscaled').hideHelp())
    .option('--top <N>', 'only the first N; sorted by danger, N in danger and N others', wholeNumber)
    .addOption(repeatable('-n, --namespace <NAME>', 'only this namespace; may be repeated'))
    .addOption(repeatable('--kind <KIND>', 'only this kind of workload, such as Deployment; may be repeated'))
    .addOption(
      repeatable(
        '--finding <ID>',
        `only workloads with this finding (${findings.join(', ')}); may be repeated`,
      ),
    );
  addReportOptions(command);
  addWriteOptions(command);
  addSourceOptions(command);
  addExamples(command, [
    'evictrank review --sort freed --top 10',
    'evictrank review --prometheus.url=http://localhost:9090 --output html > review.html',
    'evictrank review --prometheus.url=http://localhost:9090 --namespace shop --patch > patches.yaml',
  ]);
  command.addHelpText(
    'after',
    `
More options:
  --include-leaks              also raise all workloads that keep growing
  --include-memory-autoscaled  also size workloads that are scaled on memory`,
  );
  command.action(async (names: readonly string[], given: ReviewOptions) => {
    const source = chooseSource(given, context, { needsHistory: true });
    if (isWithoutHistory(source)) throw new UsageError(noPrometheus);
    const isWriting = writesFiles(given, source);
    const choice = choiceOf({ ...given, workload: names });
    const wishes = await reportWishes(given, context);
    const makesChanges = isWriting || given.patch === true;
    const isReport = !makesChanges && given.output !== 'csv';
    const marks = { needsMarks: true, needsEarlierMarks: given.limits === true || isWriting };
    const loaded = await loadReview(source, context, {
      needsNodeDays: isReport,
      // Before it makes changes, the command reviews the other clusters in full.
      needsNamesakes: !makesChanges,
      needsWeek: isReport,
      ...marks,
    });
    const { snapshot, facts, week } = loaded;
    const seen = workloadsIn(snapshot);
    for (const namespace of choice.namespaces) await requireNamespace(namespace, seen, source, context);
    const owners = seen.map((workload) => ({ namespace: workload.namespace, workload }));
    for (const name of names) if (!owners.some(workloadMatcher(name))) requireWorkload(snapshot, name);
    requireHistory(snapshot, 'workloads');
    const exceptions =
      source.kind === 'snapshot' ? givenExceptions(given, context.terminal.environment) : snapshot.exceptions;
    const settings = {
      ...sizingSettings(snapshot, given),
      includesMemoryAutoscaled: given.includeMemoryAutoscaled === true,
    };
    const reviewOf = (sized: Snapshot): Review => reviewCapacity({ ...sized, exceptions }, facts, settings);
    const teamOf = await loadTeams(wishes, { snapshot, week, source, context });
    const byTeam = { ...choice, teams: wishes.teams, teamOf };
    const decided = given.includeLarge
      ? withAgreedRaises(snapshot, chooseWorkloads(reviewOf(snapshot), byTeam))
      : snapshot;
    const review = reviewOf(decided);
    const reading = { snapshot: decided, week, source, context };
    const included = {
      includesLeaks: given.includeLeaks === true,
      includesSmall: given.includeSmall === true,
    };
    const chosen = { ...chooseWorkloads(review, byTeam, facts.waitingPods), ...included };
    const reviewOthers = (others: ReviewReading): Review => {
      const review = (sized: Snapshot): Review => reviewCapacity(sized, others.facts, settings);
      // The owner's answer about a large raise holds for the same workload in every cluster.
      const agreed = given.includeLarge
        ? withAgreedRaises(others.snapshot, withNamesakesOf(chosen, review(others.snapshot)))
        : others.snapshot;
      return { ...review(agreed), ...included };
    };
    const fleet = makesChanges
      ? await loadFleet({ source, snapshot, chosen, reviewOthers, marks }, context)
      : { chosen };
    const report = isReport ? await loadReport(chosen, wishes, reading) : chosen;
    const pools = given.output === 'csv' ? await loadPools(reading) : [];
    const { evaluatedAtMs, hasClusterLabel } = snapshot;
    if (isWriting) await writeFiles(given, { source, snapshot: decided, fleet, facts }, context);
    else
      print(
        context.terminal,
        given.patch === true ? 'patch' : given.output,
        {
          table: (layout) =>
            reviewText(
              report,
              {
                command: writeCommand(names, given, snapshot),
                asked: partsAskedFor(given),
              },
              layout,
            ),
          ...dataFormats(reviewDocument(report, evaluatedAtMs)),
          csv: () => reviewCsv(chosen, hasClusterLabel, pools),
          markdown: () => reviewMarkdown(report, evaluatedAtMs),
          html: () => reviewHtml(report, evaluatedAtMs),
          patch: () => reviewPatches(chosen, fleet),
        },
        given,
      );
    if (given.output === 'csv')
      for (const name of review.unusedExceptions) context.note(unusedExceptionText(name));
    for (const namespace of choice.namespaces)
      if (
        !snapshot.workloads.some(
          ({ workload, replicas }) => replicas === 0 && workload.namespace === namespace,
        )
      )
        noteNamespace(snapshot, { namespace }, context);
    const nodes = nodesOfNamespaces(snapshot, choice.namespaces);
    noteProblems({ snapshot, source, nodes, isOfWorkloads: true }, context);
  });
}

function partsAskedFor({ compare, teamLabel, top, sort, finding }: ReviewOptions): readonly ReviewPart[] {
  const parts: readonly (ReviewPart | false)[] = [
    compare !== undefined && 'trend',
    teamLabel !== undefined && 'groups',
    (top !== undefined || sort !== 'danger') && 'workloads',
    finding !== undefined && 'findings',
  ];
  return parts.filter((part) => part !== false);
}

/** Repeats the options that decide which changes are made. Returns undefined for a snapshot, which `--write` refuses. */
function writeCommand(
  names: readonly string[],
  given: ReviewOptions,
  snapshot: Snapshot,
): string | undefined {
  if (!canReview(snapshot)) return undefined;
  const flags = sentences(
    given.limits && '--limits',
    given.raiseLimits && '--raise-limits',
    given.keepLimits && '--keep-limits',
    given.includeLeaks && '--include-leaks',
    given.includeLarge && '--include-large',
    given.includeSmall && '--include-small',
    given.includeMemoryAutoscaled && '--include-memory-autoscaled',
  );
  const filters = [
    ...(given.namespace ?? []).flatMap((namespace) => ['-n', namespace]),
    ...(given.kind ?? []).flatMap((kind) => ['--kind', kind]),
    ...(given.finding ?? []).flatMap((finding) => ['--finding', finding]),
    ...(given.team ?? []).flatMap((team) => ['--team', team]),
    ...(given.team ? ['--team-label', given.teamLabel ?? ''] : []),
    ...(given.top === undefined ? [] : ['--top', String(given.top), '--sort', given.sort ?? 'danger']),
  ];
  return kubectl(['evictrank', 'review', ...filters, ...names, ...flags, '--write', 'FOLDER'], snapshot);
}

/** Keeps only the pods of these namespaces, because other pods don't change their recommendations. */
function nodesOfNamespaces({ nodes }: Snapshot, namespaces: readonly string[]): readonly RankedNode[] {
  if (namespaces.length === 0) return nodes;
  return nodes
    .map((node) => ({ ...node, pods: node.pods.filter(({ pod }) => namespaces.includes(pod.namespace)) }))
    .filter(({ pods }) => pods.length > 0);
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1) return value;
  throw new InvalidArgumentError('must be a whole number of at least 1');
}
