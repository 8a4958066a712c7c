/** The options of `review` that shape its report, and the data that they need. */

import type { Command } from 'commander';
import { teamLabelKey } from '../../../base/config/workload-labels.ts';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { finishAtOnce } from '../../../base/foundation/steps.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { currentContext } from '../../../base/kubernetes/kubectl-classes.ts';
import type { ScopedReview, TeamLookup } from '../../../plan/review/choice.ts';
import { planEntries, planOf } from '../../../plan/review/plan.ts';
import { rowsByKey, rowsOf } from '../../../plan/review/plan-rows.ts';
import { teamOf } from '../../../rank/cluster/workloads/teams.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { readReportFacts } from '../../../sources/review/report-facts.ts';
import type { ReportWeek } from '../../../sources/review/report-week.ts';
import { withChangedTemplates } from '../../../sources/review/workload-templates.ts';
import type { Source, SourceWithoutHistory } from '../../../sources/source.ts';
import { readTeams } from '../../../sources/workloads/owner-labels.ts';
import { type Price, parsePrice } from '../../report/price.ts';
import type { Report } from '../../report/report.ts';
import { tradeOffInSteps } from '../../report/trade-off.ts';
import { type EarlierReview, trendOf } from '../../report/trend.ts';
import type { CommandContext } from '../options/command-context.ts';
import { repeatable } from '../options/source-options.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { readEarlierReview } from './earlier-review.ts';

export interface ReportOptions {
  readonly teamLabel?: string;
  readonly team?: readonly string[];
  readonly compare?: string;
  readonly pricePerGib?: string;
}

export function addReportOptions(command: Command): void {
  command
    .option('--team-label <LABEL>', 'totals by this label of pods or namespaces, instead of by namespace')
    .addOption(repeatable('--team <NAME>', 'only workloads with this value of --team-label; may be repeated'))
    .option('--compare <FILE>', 'show the trend since this earlier --output json')
    .option('--price-per-gib <PRICE>', 'also show money, at this price a month, such as 4.50EUR');
}

interface ReportWishes {
  readonly teamLabel: string | undefined;
  readonly teams: readonly string[];
  readonly price: Price | undefined;
  readonly earlier: EarlierReview | undefined;
}

/** Checks the options before the history is read, which can take minutes. @throws UsageError, FileError */
export async function reportWishes(given: ReportOptions, { clock }: CommandContext): Promise<ReportWishes> {
  const { teamLabel, team: teams = [], compare, pricePerGib } = given;
  if (teamLabel === undefined && teams.length > 0)
    throw new UsageError('--team needs the name of its label', {
      remedy: 'add --team-label, such as --team-label team',
    });
  const [issue] =
    teamLabelKey.min(1, 'must not be empty').optional().safeParse(teamLabel).error?.issues ?? [];
  if (issue !== undefined) throw new UsageError(`--team-label ${issue.message}`);
  return {
    teamLabel,
    teams,
    price: pricePerGib === undefined ? undefined : parsePrice(pricePerGib),
    earlier: compare === undefined ? undefined : await readEarlierReview(compare, clock()),
  };
}

interface ReviewedSource {
  readonly snapshot: Snapshot;
  readonly week?: ReportWeek | undefined;
  readonly source: Exclude<Source, SourceWithoutHistory>;
  readonly context: CommandContext;
}

/** Undefined without `--team-label`. @throws UsageError, NotFoundError, PrometheusError */
export async function loadTeams(
  { teamLabel, teams }: ReportWishes,
  { snapshot, source, context }: ReviewedSource,
): Promise<TeamLookup | undefined> {
  if (teamLabel === undefined) return undefined;
  if (source.kind === 'snapshot')
    throw new UsageError('--team-label needs a Prometheus', { remedy: 'use --namespace with a snapshot' });
  const values = await withBackend(source, context, (backend) => readTeams(teamLabel, snapshot, backend));
  const lookUp: TeamLookup = (workload) => teamOf({ teams: values }, workload);
  const known = new Set(snapshot.workloads.flatMap(({ workload }) => lookUp(workload) ?? []));
  const unknown = teams.find((team) => !known.has(team));
  if (unknown === undefined) return lookUp;
  throw new NotFoundError(`no workload has the label ${teamLabel}=${unknown}`, {
    remedy: `its values are ${enumerate([...known].sort(compareText), 20) || 'only on namespaces without pods'}`,
  });
}

/** @throws PrometheusError */
export async function loadReport(
  review: ScopedReview,
  { teamLabel, price, earlier }: ReportWishes,
  { snapshot, week, source, context }: ReviewedSource,
): Promise<Report> {
  const facts =
    source.kind === 'snapshot'
      ? undefined
      : await withBackend(source, context, (backend) =>
          readReportFacts(
            {
              ...withChangedTemplates(snapshot, review),
              plan: planEntries(planOf(review)),
              planRows: rowsByKey(rowsOf(review)),
            },
            backend,
            week,
          ),
        );
  return {
    ...review,
    ...facts,
    kills: week?.kills,
    contextName: await contextNameOf(source, context),
    windowSeconds: snapshot.windowSeconds,
    teamLabel,
    price,
    trend: earlier && trendOf(review, earlier),
    tradeOff: finishAtOnce(tradeOffInSteps(review, snapshot)),
  };
}

/** The current context names the cluster only if its Prometheus was found through it. */
async function contextNameOf(source: Source, { terminal }: CommandContext): Promise<string | undefined> {
  if (source.kind !== 'prometheus') return undefined;
  const { kubectlFlags: flags = [], service } = source;
  const given = flags.map((flag) => /^--(?:context|cluster)=(.+)/.exec(flag)?.[1]).find(Boolean);
  if (given || !service || flags.some((flag) => flag.startsWith('--server='))) return given;
  return await currentContext(flags, terminal.environment).catch(() => undefined);
}
