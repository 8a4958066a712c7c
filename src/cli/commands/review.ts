import { type Command, InvalidArgumentError, Option } from 'commander';
import { dangerOf, type Review, reviewCapacity, type WorkloadReview } from '../../advice/review/review.ts';
import { workloadFindings } from '../../advice/review/workload-findings.ts';
import { clusterField } from '../../answers/schema.ts';
import { UsageError } from '../../foundation/errors.ts';
import { sortBy } from '../../foundation/sort.ts';
import { abstentions } from '../../ranking/recommendation.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { noteProblems, requireHistory } from '../load-source.ts';
import { loadReview } from '../review/facts.ts';
import { reviewHtml } from '../review/html.tsx';
import { floorOf, olderSortKeys } from '../review/older-names.ts';
import { reviewPatches } from '../review/patch.ts';
import { nameOf, reviewMarkdown, reviewTable } from '../review/text.ts';
import {
  addSourceOptions,
  chooseSource,
  isOfNow,
  noPrometheus,
  repeatable,
  type SourceOptions,
} from '../source-options.ts';
import { csvText, dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { noteNamespace } from './pods.ts';

/** Which workloads are shown, and in which order. */
interface ChoiceOptions {
  readonly namespace?: readonly string[];
  readonly kind?: readonly string[];
  readonly finding?: readonly string[];
  readonly sort?: SortKey;
  readonly top?: number;
}

interface ReviewOptions extends SourceOptions, OutputOptions, ChoiceOptions {
  readonly patch?: true;
  readonly limits?: true;
  readonly includeMemoryAutoscaled?: true;
}

/** `evictrank review`: what each workload should request. */
export function define(command: Command, context: CommandContext): void {
  const findings = Object.keys(workloadFindings);
  command
    .addOption(outputOption('csv', 'markdown', 'html'))
    .option('--patch', 'print patches for kustomize')
    .option('--limits', 'also change limits if a new request needs it')
    .addOption(
      new Option('--sort <KEY>', 'order of the workloads')
        .choices(Object.keys(mainSortKeys))
        .argParser(sortKey)
        .default('danger'),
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
  addSourceOptions(command);
  addExamples(command, [
    'evictrank review --prometheus.url=http://localhost:9090 --sort freed --top 10',
    'evictrank review --prometheus.url=http://localhost:9090 --output html > review.html',
    'evictrank review --prometheus.url=http://localhost:9090 --namespace shop --patch > patches.yaml',
  ]);
  command.addHelpText(
    'after',
    `
More options:
  --sort ${Object.keys(olderSortKeys).join('|')}
  --include-memory-autoscaled  also size workloads that are scaled on memory`,
  );
  command.action(async (given: ReviewOptions) => {
    const source = chooseSource(given, context.terminal.environment);
    if (isOfNow(source)) throw new UsageError(noPrometheus);
    const choice = choiceOf(given);
    const { snapshot, facts } = await loadReview(source, context);
    requireHistory(snapshot);
    const review = reviewCapacity(snapshot, facts, {
      margin: snapshot.requestMargin,
      windowHours: snapshot.windowSeconds / 3600,
      changesLimits: given.limits === true,
      includesMemoryAutoscaled: given.includeMemoryAutoscaled === true,
    });
    const chosen = chooseWorkloads(review, choice);
    const { evaluatedAtMs, hasClusterLabel } = snapshot;
    print(context.terminal, given.patch === true ? 'patch' : given.output, {
      table: (layout) => reviewTable(chosen, layout),
      ...dataFormats(reviewDocument(chosen, evaluatedAtMs)),
      csv: () => reviewCsv(chosen, hasClusterLabel),
      markdown: () => reviewMarkdown(chosen, evaluatedAtMs),
      html: () => reviewHtml(chosen, evaluatedAtMs),
      patch: () => reviewPatches(chosen),
    });
    for (const namespace of choice.namespaces) noteNamespace(snapshot, { namespace }, context);
    noteProblems(snapshot, snapshot.nodes, context);
  });
}

type ReviewChoice = ReturnType<typeof choiceOf>;

/** @throws UsageError */
export function choiceOf(given: ChoiceOptions) {
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[ -]/g, '_');
  const findings: readonly string[] = (given.finding ?? []).map((name) => {
    const titles = Object.entries(workloadFindings).map(([id, { title }]) => [id, plain(title)] as const);
    const found = titles.find((names) => names.includes(plain(name)));
    if (found === undefined) throw new UsageError(`unknown finding ${name} (see --help)`);
    return found[0];
  });
  return {
    namespaces: given.namespace ?? [],
    kinds: given.kind ?? [],
    findings,
    sort: given.sort ?? 'danger',
    top: given.top,
  };
}

/** Accepts more keys than the help lists next to the option. */
function sortKey(text: string): string {
  if (Object.hasOwn(sortKeys, text)) return text;
  throw new InvalidArgumentError(`Allowed choices are ${Object.keys(sortKeys).join(', ')}.`);
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1) return value;
  throw new InvalidArgumentError('must be a whole number of at least 1');
}

/** Largest first, unknown values last, ties by name. */
const mainSortKeys = {
  danger: dangerOf,
  freed: ({ effect }) => effect && -effect.changeBytes,
  added: ({ effect }) => effect?.changeBytes,
  name: () => 0,
} as const satisfies Record<string, (review: WorkloadReview) => number | undefined>;

const sortKeys = { ...mainSortKeys, ...olderSortKeys };

export type SortKey = keyof typeof sortKeys;

/** Nodes and the cluster keep their data, which covers all workloads, but lose their findings if a filter is set. */
export function chooseWorkloads(review: Review, choice: ReviewChoice): Review {
  const isIn = (wanted: readonly string[], ...values: readonly string[]): boolean =>
    wanted.length === 0 || wanted.some((one) => values.includes(one));
  const kinds = choice.kinds.map((kind) => kind.toLowerCase());
  const chosen = review.workloads.filter(
    ({ workload, findings }) =>
      isIn(choice.namespaces, workload.namespace) &&
      isIn(kinds, workload.kind.toLowerCase()) &&
      isIn(choice.findings, ...findings.map(({ id }) => id)),
  );
  const workloads = sortBy(sortBy(chosen, nameOf), sortKeys[choice.sort], { isDescending: true });
  const parts =
    choice.sort === 'danger'
      ? [true, false].map((wanted) => workloads.filter(({ isInDanger }) => isInDanger === wanted))
      : [workloads];
  const selection = { ...review, workloads: parts.flatMap((part) => part.slice(0, choice.top)) };
  if ([...choice.namespaces, ...kinds, ...choice.findings].length === 0) return selection;
  const nodes = review.nodes.map((node) => ({ ...node, findings: [] }));
  return { ...selection, nodes, cluster: { ...review.cluster, findings: [] } };
}

/** A workload in JSON and CSV. */
const fields = {
  namespace: ({ workload }) => workload.namespace,
  workloadKind: ({ workload }) => workload.kind,
  workload: ({ workload }) => workload.name,
  replicas: ({ replicas }) => replicas,
  requestBytes: ({ requestBytes }) => requestBytes ?? null,
  peakBytes: ({ hourly }) => hourly?.peakBytes ?? null,
  p99Bytes: ({ hourly }) => hourly?.p99Bytes ?? null,
  p95Bytes: ({ hourly }) => hourly?.p95Bytes ?? null,
  timeOverRequestRatio: ({ hourly }) => hourly?.timeOverRequestRatio ?? null,
  oomKills: ({ oomKills }) => oomKills ?? null,
  recommendedRequestBytes: ({ recommendation }) => recommendation.requestBytes ?? null,
  margin: ({ recommendation: one }) => (one.abstention === undefined ? one.margin : null),
  setBy: ({ recommendation: one }) => (one.abstention === undefined ? (one.setBy ?? null) : null),
  confidence: ({ confidence }) => confidence ?? null,
  observedHours: ({ hourly }) => hourly?.observedHours ?? 0,
  noRecommendation: ({ recommendation: { abstention } }) =>
    abstention === undefined ? null : abstentions[abstention],
  /** Of all replicas together; negative = freed. */
  changeBytes: ({ effect }) => effect?.changeBytes ?? null,
  evictedAfterBytes: ({ evictedAfterBytes }) => evictedAfterBytes ?? null,
  podsLeavingFirstGroup: ({ effect }) => effect?.podsLeavingFirstGroup ?? null,
  qosBefore: ({ effect, pods }) => effect?.qosBefore ?? pods[0]?.pod.qosClass ?? null,
  qosAfter: ({ effect }) => effect?.qosAfter ?? null,
} as const satisfies Record<string, (review: WorkloadReview) => string | number | null>;

type ReviewRow = { readonly [Name in keyof typeof fields]: ReturnType<(typeof fields)[Name]> };

function reviewRow(review: WorkloadReview): ReviewRow & { readonly cluster?: string } {
  const row = Object.entries(fields).map(([name, read]) => [name, read(review)]);
  return { ...clusterField(review.workload.cluster), ...(Object.fromEntries(row) as ReviewRow) };
}

export function reviewDocument(review: Review, evaluatedAtMs: number) {
  const { source, workloads, nodes, cluster, gaps, findingGaps } = review;
  const { memory, ...sums } = cluster;
  return {
    evaluatedAt: new Date(evaluatedAtMs).toISOString(),
    source,
    gaps: [...gaps, ...findingGaps],
    cluster: { ...memory, ...sums },
    nodes: nodes.map(({ cluster: ofNode, name, ...node }) => ({
      ...clusterField(ofNode),
      node: name,
      ...node,
    })),
    workloads: workloads.map((one) => ({
      ...reviewRow(one),
      floor: floorOf(one),
      patchedRequestBytes: one.patchedRequestBytes ?? null,
      containers: one.containers,
      findings: one.findings,
    })),
  };
}

/** Every line has the source, because it shows which data is missing. */
function reviewCsv({ source, workloads }: Review, hasClusterLabel: boolean): string {
  return csvText(
    ['source', ...(hasClusterLabel ? ['cluster'] : []), ...Object.keys(fields), 'findings', 'floor'],
    workloads.map((one) => ({
      source,
      ...reviewRow(one),
      findings: one.findings.map(({ id }) => id).join(' '),
      floor: floorOf(one),
    })),
  );
}
