/** The measurements on a pod's screen: its usage, its week, its ratio, its class and its workload's evictions. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { isRankOpen, rankInWords } from '../../../base/kubelet/place.ts';
import { highestUsage } from '../../../explain/advice/remedies/covering-request.ts';
import { failedRunsText } from '../../../explain/advice/words/kill-wording.ts';
import { hoursText, requestRatioText, workloadRatio } from '../../../explain/advice/words/ratio-wording.ts';
import { verbsFor } from '../../../explain/advice/words/tense.ts';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import { kubectl, nameInTarget } from '../../../explain/commands/spelling.ts';
import { spanText } from '../../../explain/dangers/wording.ts';
import { momentOf } from '../../../explain/incidents/pod-end.ts';
import { growthText } from '../../../explain/sizing/growth-text.ts';
import { cacheNote } from '../../../explain/sizing/page-cache.ts';
import { timeOverText } from '../../../explain/sizing/time-over.ts';
import { periodSeconds } from '../../../rank/ranking/window-coverage.ts';
import { bar, chartWidth, fills, sparkline } from '../terminal/charts.ts';
import { commandField, field } from '../terminal/screen.ts';
import type { Layout } from '../terminal/terminal.ts';
import type { PodFacts } from './pod-facts.ts';

export function amountLines(facts: PodFacts, layout: Layout): string[] {
  const { summary } = facts.workload;
  return [
    ...field('memory', usageText(facts), layout),
    ...weekLines(facts, layout),
    ...field('ratio', ratioText(facts), layout),
    ...field('cache', summary && cacheNote(summary), layout),
    ...field('class', classText(facts), layout),
    ...evictionLines(facts, layout),
  ];
}

/** The bar ends at the limit, or else at the request or the peak. */
function usageText({ found: { ranked }, workload, explained, snapshot }: PodFacts): string | undefined {
  const { usageBytes, requestBytes } = ranked.pod;
  if (usageBytes === undefined || requestBytes === undefined) return undefined;
  const limits = explained.containers?.map(({ limitBytes }) => limitBytes ?? Number.POSITIVE_INFINITY);
  const { cgroupLimit } = ranked.pod;
  const ownBytes = limits?.reduce((sum, bytes) => sum + bytes, 0) ?? workload.summary?.limitBytes;
  const limitBytes = cgroupLimit === 'unknown' ? undefined : (cgroupLimit ?? ownBytes);
  const hasLimit = limitBytes !== undefined && Number.isFinite(limitBytes);
  const parts = [
    [Math.min(usageBytes, requestBytes), fills.solid],
    [usageBytes - requestBytes, fills.shaded],
  ] as const;
  const amounts = sentences(
    `${verbsFor(snapshot.isPast).uses} ${readableBytes(usageBytes)}${explained.limitDanger ? ' with cache' : ''}`,
    requestBytes === 0
      ? 'no request'
      : `request ${readableBytes(requestBytes)}${usageBytes > requestBytes ? ` (${fills.solid})` : ''}`,
    limitBytes !== undefined && (hasLimit ? `limit ${readableBytes(limitBytes)}` : 'no limit'),
  );
  const whole = Math.max(hasLimit ? limitBytes : highestUsage(ranked), requestBytes, usageBytes, 1);
  return `${bar(parts, whole)}  ${amounts.join(', ')}`;
}

/** The workload's ratio is the one in alerts. It also covers pods that were replaced. */
function ratioText({
  found: { ranked },
  explained,
  workload: { summary },
  snapshot,
}: PodFacts): string | undefined {
  const { peakRequestRatio: podRatio, shortHistoryHours: hours } = explained;
  const now = ranked.now.usageRequestRatio;
  if (podRatio === undefined || podRatio === null)
    return now === undefined
      ? undefined
      : `It ${verbsFor(snapshot.isPast).uses} ${percentText(now)} of its request. Its peak is unknown.`;
  const ofPod = `This pod peaked at ${percentText(podRatio)} of its request${hours ? ` (${hoursText(hours)} of data)` : ''}`;
  const ofAll = summary && workloadRatio(summary);
  return ofAll?.ratio && requestRatioText(ofAll) !== percentText(podRatio)
    ? `${ofPod}, and its workload at ${requestRatioText(ofAll)}.`
    : `${ofPod}.`;
}

function classText({ found: { ranked } }: PodFacts): string {
  const { group, rank } = ranked.now;
  return sentences(
    ranked.pod.qosClass ?? 'Unknown',
    group && `group "${groupNames[group]}"`,
    rank !== undefined && rankInWords(rank, (position) => `rank ${position} for memory`),
    isRankOpen(ranked.now) && 'rank unknown',
  ).join(', ');
}

export function weekLines(
  { hours, workload: { summary }, snapshot, verdict }: PodFacts,
  layout: Layout,
): string[] {
  if (summary?.hourly === undefined) return [];
  const { peakBytes = summary.hourly.peakBytes } = summary;
  const over = timeOverText(summary.hourly);
  const { leak, oomKills, failedRuns } = summary;
  const ofWeek = sentences(
    `peak ${readableBytes(peakBytes)}`,
    leak === undefined && !!over && `over its request ${over}`,
    oomKills !== undefined &&
      verdict.state !== 'oom_killed' &&
      count(oomKills, 'OOM kill').replace(/^0/, 'no'),
    failedRuns !== undefined && failedRunsText(failedRuns),
  ).join(', ');
  const week = spanText(1000 * periodSeconds(snapshot));
  // Scaled to a high limit, a daily swing would be a flat line.
  const leastTop = summary.requestBytes ?? 0;
  const drawn = (some: readonly number[] | undefined, text: string): string =>
    some === undefined ? text : `${sparkline(some, { leastTop })}  ${text}`;
  if (leak === undefined) return field(week, drawn(hours, ofWeek), layout);
  // Drawn over a week, the restarts of a leak would merge into a flat line.
  const lastHours = hours?.slice(-chartWidth);
  return [
    ...field(lastHours ? `${lastHours.length} h` : 'trend', drawn(lastHours, growthText(leak)), layout),
    ...field(week, ofWeek, layout),
  ];
}

export function evictionLines(
  { evictions: [last, ...earlier] = [], snapshot }: PodFacts,
  layout: Layout,
): string[] {
  if (last === undefined) return [];
  const atMs = momentOf(last);
  const ago = atMs === undefined ? '' : `, last ${spanText(snapshot.evaluatedAtMs - atMs)} ago`;
  const command = kubectl(
    [
      'evictrank',
      'evictions',
      nameInTarget(`${last.namespace}/${last.workload?.name ?? last.name}`, last, snapshot),
    ],
    snapshot,
  );
  const text = `${earlier.length === 0 ? 'Once' : `${earlier.length + 1} times`}${ago}. For the cause:`;
  const inline = field('evicted', `${text} ${command}`, layout);
  // A command that is wrapped like a sentence can't be pasted.
  return inline.length === 1
    ? inline
    : [...field('evicted', text, layout), ...commandField('', command, layout)];
}
