/** Adds to a snapshot's nodes what a single moment doesn't show: growth, containers near their limits, and daily peaks. */

import type { Pod } from '../../cluster/pod.ts';
import { type InputProblem, limitsSubject, problem } from '../../cluster/problem.ts';
import { describeError } from '../../foundation/errors.ts';
import { runTimed, type Timer } from '../../inputs/refresh/schedule.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import { together } from '../../prometheus/together.ts';
import { withSignalRows } from '../../ranking/signal-rows.ts';
import type { RankedNode, Snapshot } from '../../ranking/snapshot.ts';
import type { PastTrends } from '../../ranking/trend.ts';
import { createDiskHoursReader, type DiskHoursReader } from './disk-cycles.ts';
import { readDiskGrowth } from './disk-growth.ts';
import { readFastestPods } from './disk-pod-growth.ts';
import type { LimitScanner } from './limit-scan.ts';
import { readNearLimits } from './near-limits.ts';
import type { NodeDaysCache } from './node-days-cache.ts';
import { readGrowth } from './node-growth.ts';
import { keyOfNode, type NodesQuestion } from './node-usage.ts';
import { readPastTrends } from './past-trends.ts';
import { type KnownSilences, readSilences } from './shortages.ts';

/** What the service keeps from one refresh to the next. A command has none of it. */
export interface OutlookMemory {
  readonly limitScanner?: LimitScanner | undefined;
  /** Due after a start or a pause, when the service has not seen the last minutes and must read them from the store. */
  readonly waitsTimer?: Timer | undefined;
  readonly readDiskHours?: DiskHoursReader | undefined;
  readonly silences?: KnownSilences | undefined;
}

interface OutlookQuestion extends Pick<NodesQuestion, 'client' | 'scope' | 'findNode'> {
  readonly memory?: OutlookMemory | undefined;
  /** Only the nodes of these pods; undefined = all. */
  readonly isAbout?: ((pod: Pod) => boolean) | undefined;
}

/** A query that fails is reported as a problem. The refresh doesn't fail. */
export async function withOutlook(
  snapshot: Snapshot,
  { isAbout, memory = {}, ...backend }: OutlookQuestion,
  days: NodeDaysCache | undefined,
): Promise<Snapshot> {
  const { limitScanner, waitsTimer, readDiskHours = createDiskHoursReader() } = memory;
  const silences: KnownSilences = memory.silences ?? new Map();
  const isWanted = ({ pods }: RankedNode): boolean =>
    isAbout === undefined || pods.some(({ pod }) => isAbout(pod));
  const question = { ...backend, nodes: snapshot.nodes.filter(isWanted), timeMs: snapshot.evaluatedAtMs };
  const joined = { ...question, client: together(question.client) };
  const problems: InputProblem[] = [...snapshot.problems];
  const report =
    (what: string, cost: string, subject = 'nodes') =>
    (error: unknown) => {
      if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
      const message = `The query for ${what} failed: ${describeError(error)}. ${cost}`;
      const remedy = 'see the error of the backend; the query is retried';
      problems.push(problem('input_failed', { subject, message, remedy }));
      return undefined;
    };
  const [growths, diskGrowths, nearLimits] = await Promise.all([
    readGrowth(joined).catch(report('the growth of nodes', 'Only their current headroom counts.')),
    readDiskGrowth(joined, readDiskHours).catch(
      report('the growth of disks', 'Only their current headroom counts.'),
    ),
    readNearLimits(question, limitScanner).catch(
      report('the limits of containers', 'OOM kills are not announced.', limitsSubject),
    ),
    days?.update(question).catch(report('the daily peaks of nodes', 'Some days are unknown.')),
    readSilences(question.nodes, question, silences).catch(
      report('the last samples of silent nodes', 'A node that hangs for lack of memory is not listed.'),
    ),
  ]);
  const grown = snapshot.nodes.map((ranked) => {
    const growth = growths?.get(ranked);
    const diskGrowth = diskGrowths?.get(ranked);
    const nearMemoryLimits = nearLimits?.get(ranked);
    const lastShortage = silences.size === 0 ? undefined : silences.get(keyOfNode(ranked));
    const facts = { ...(nearMemoryLimits && { nearMemoryLimits }), ...(lastShortage && { lastShortage }) };
    const limited =
      nearMemoryLimits || lastShortage ? { ...ranked, node: { ...ranked.node, ...facts } } : ranked;
    const known =
      growth || diskGrowth
        ? withSignalRows({ ...limited, ...(growth && { growth }), ...(diskGrowth && { diskGrowth }) })
        : limited;
    return days?.withDays(known, question.timeMs) ?? known;
  });
  const fastestPods = await readFastestPods({ ...joined, nodes: grown.filter(isWanted) }).catch(
    report('the growth of files', 'The largest pod is named instead of the fastest-growing pod.'),
  );
  const { timeMs } = question;
  // Every refresh resets the timer, so it is only due after a pause without refreshes.
  const readPasts = async (): Promise<ReadonlyMap<RankedNode, PastTrends> | undefined> =>
    waitsTimer?.isDue(timeMs) ? readPastTrends({ ...question, nodes: grown }) : undefined;
  const pasts =
    waitsTimer &&
    (await runTimed(waitsTimer, timeMs, readPasts).catch(
      report('the last hour of nodes', 'Warnings may come later.'),
    ));
  const nodes = grown.map((one) => {
    const pastTrends = pasts?.get(one);
    const ranked = pastTrends ? { ...one, pastTrends } : one;
    const { node } = ranked;
    const fastestPod = fastestPods?.get(one);
    return fastestPod && node.diskAndPids
      ? { ...ranked, node: { ...node, diskAndPids: { ...node.diskAndPids, fastestPod } } }
      : ranked;
  });
  return Object.freeze({ ...snapshot, nodes: Object.freeze(nodes), problems: Object.freeze(problems) });
}
