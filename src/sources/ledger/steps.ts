/** What the reader has to do at one time, in order. */
import { clusterOf, joinKey } from '../../cluster/keys.ts';
import type { Pod } from '../../cluster/pod.ts';
import type { Backend } from '../../inputs/ask-in-parts.ts';
import { type HourRange, hourAt, hourMs } from '../../inputs/hours.ts';
import { askAreKillsExported, askMemoryAutoscalers } from '../../inputs/sizing-inputs.ts';
import { podUsageSources } from '../../inputs/usage-sources.ts';
import { forget } from '../../ledger/forget.ts';
import { type Cursor, earlierHours, lastCompleteHour, lateMs, windowAt } from '../../ledger/ledger.ts';
import { keyOfPod } from '../../ledger/pod-peaks.ts';
import type { LeakTrend } from '../../sizing/leaks.ts';
import { examineKills, readKills, unexaminedKills } from './read-kills.ts';
import { readLeaks } from './read-leaks.ts';
import { type NodeLives, readNodeLives } from './read-nodes.ts';
import {
  type LedgerAccess,
  noteCreations,
  readEarlierSpecs,
  readUsage,
  type UsageQuestion,
} from './read-usage.ts';
import { leastHours, partsByName, type Selection, type Subject, select } from './selection.ts';

export interface LedgerRefresh {
  readonly evaluatedAtMs: number;
  readonly pods: readonly Pod[];
  /** The usage source of this refresh; undefined = none. */
  readonly usageMetric: string | undefined;
}

/** What is read once an hour next to the ledger. Undefined = not yet. */
export interface HourlyFacts {
  /** By `workloadText`. */
  autoscaled?: ReadonlySet<string>;
  areKillsExported?: boolean;
  /** By the key of a pod. */
  leaks?: ReadonlyMap<string, LeakTrend>;
  nodes?: NodeLives;
  /** The last complete hour at that time. */
  readonly readAt: Partial<Record<StepKind, number>>;
  /** The newest peak that was dropped because it is invalid. */
  droppedAtMs?: number;
}

export interface Reading extends Backend, LedgerAccess {
  readonly subject: Subject;
  readonly windowMs: number;
  /** How often the usage of the running hour is read. */
  readonly followMs: number;
  readonly facts: HourlyFacts;
}

const lowersNothing = 'Until it succeeds, no request or limit is lowered.';

/** What each kind of step reads, and what its failure costs. */
export const stepKinds = {
  usage: { what: 'peaks', cost: 'Peaks may be missing until it succeeds.' },
  kills: { what: 'OOM kills', cost: lowersNothing },
  evidence: { what: 'the causes of OOM kills', cost: 'Their limits are taken for the cause.' },
  settings: { what: 'autoscalers on memory and termination reasons', cost: lowersNothing },
  nodes: { what: 'earlier nodes', cost: 'Only the current nodes may count.' },
  leaks: { what: 'leaks', cost: lowersNothing },
  revisions: {
    what: 'earlier revisions',
    cost: 'A release from before the window may count although it was rolled back.',
  },
} as const;

export type StepKind = keyof typeof stepKinds;

export interface Step {
  readonly kind: StepKind;
  /** @throws PrometheusError */
  run(): Promise<void>;
}

/** A refresh, and what follows from its pods. */
export interface Goal extends LedgerRefresh {
  /** Replaced by those of a later refresh, so that a long step doesn't keep both in memory. */
  pods: LedgerRefresh['pods'];
  readonly selection: Selection;
  running?: ReadonlySet<string>;
}

export function goalOf(refresh: LedgerRefresh, subject: Subject): Goal {
  return { ...refresh, selection: select(subject, refresh.pods) };
}

/** Each examined kill costs up to three queries, and newer kills must not wait for them. */
const killsAtOnce = 50;

/** The newest hours come first. Later steps depend on the earlier ones, so the list is made again after each. */
export function dueSteps(reading: Reading, goal: Goal): Step[] {
  const { ledger, facts, followMs } = reading;
  const { evaluatedAtMs: timeMs } = goal;
  const ofKills = dueHours(ledger.cursors.kills, reading, goal, 0);
  const ofUsage = dueHours(ledger.cursors.usage, reading, goal, followMs);
  const ofHours = [
    ...ofKills.map((hours) => ({ hours, step: killStep(reading, goal, hours) })),
    ...ofUsage.map((hours) => ({ hours, step: usageStep(reading, goal, hours) })),
  ].sort((a, b) => b.hours.last - a.hours.last);
  const kills = unexaminedKills(ledger, timeMs).slice(0, killsAtOnce);
  const examine = (): Promise<void> => examineKills({ ...reading, timeMs }, kills);
  const hour = lastCompleteHour(timeMs);
  const hourly = (kind: StepKind, read: () => Promise<void>, isDue = facts.readAt[kind] !== hour): Step[] =>
    isDue ? [{ kind, run: () => read().then(() => void Object.assign(facts.readAt, { [kind]: hour })) }] : [];
  return [
    ...ofHours.map(({ step }) => step),
    ...(kills.length === 0 ? [] : [{ kind: 'evidence', run: examine } as const]),
    ...hourly('settings', () => readSettings(reading, timeMs)),
    ...hourly('nodes', () => readNodes(reading, timeMs)),
    ...hourly('leaks', () => findLeaks(reading, goal)),
    ...hourly('revisions', () => readRevisions(reading, goal), facts.readAt.revisions === undefined),
  ];
}

/** The hours that have not been read, in pieces. Those that are not complete are due again after `followMs`. */
function dueHours(cursor: Cursor, { ledger }: Reading, goal: Goal, followMs: number): HourRange[] {
  const { evaluatedAtMs: timeMs, selection } = goal;
  const window = windowAt(ledger, timeMs);
  const complete = lastCompleteHour(timeMs);
  const isOpenDue = timeMs - cursor.untilMs >= Math.max(1, followMs) || !cursor.hours.has(complete);
  const isDue = (hour: number): boolean =>
    hour > complete ? isOpenDue && timeMs > cursor.untilMs : !cursor.hours.has(hour);
  const pieces: { first: number; last: number }[] = [];
  for (let hour = window.last; hour >= window.first; hour--) {
    const piece = pieces.at(-1);
    if (!isDue(hour)) continue;
    if (piece?.first === hour + 1 && piece.last - hour < selection.hoursAtOnce) piece.first = hour;
    else pieces.push({ first: hour, last: hour });
  }
  return pieces;
}

function markRead(cursor: Cursor, { first, last }: HourRange, timeMs: number): void {
  for (let hour = first; hour <= Math.min(last, lastCompleteHour(timeMs)); hour++) cursor.hours.add(hour);
  if (last === hourAt(timeMs)) cursor.untilMs = timeMs;
}

function usageQuestion(reading: Reading, goal: Goal, hours: HourRange): UsageQuestion {
  const { facts } = reading;
  goal.running ??= new Set(goal.pods.map(keyOfPod));
  return {
    ...reading,
    timeMs: goal.evaluatedAtMs,
    hours,
    // Without current usage, sources may still have history.
    usage: podUsageSources.find(({ metric }) => metric === goal.usageMetric) ?? podUsageSources[0],
    running: goal.running,
    onDropped(atMs) {
      facts.droppedAtMs = Math.max(atMs, facts.droppedAtMs ?? 0);
    },
  };
}

function usageStep(reading: Reading, goal: Goal, hours: HourRange): Step {
  const { ledger, change } = reading;
  async function run(): Promise<void> {
    const question = usageQuestion(reading, goal, hours);
    await change(() => noteCreations(ledger, goal.pods));
    for (const part of goal.selection.partsFor(Math.max(leastHours, hours.last - hours.first + 1)))
      await readUsage(question, part);
    await change(() => {
      const before = ledger.cursors.usage.hours.size;
      markRead(ledger.cursors.usage, hours, question.timeMs);
      if (ledger.cursors.usage.hours.size === before) return;
      forget(ledger, question.timeMs, question.running);
      delete reading.facts.readAt.leaks;
    });
  }
  return { kind: 'usage', run };
}

function killStep(reading: Reading, goal: Goal, hours: HourRange): Step {
  const { ledger, change } = reading;
  const { evaluatedAtMs: timeMs, selection } = goal;
  const cursor = ledger.cursors.kills;
  const isFollowing = hours.first > lastCompleteHour(timeMs);
  const sinceMs = Math.max((hours.first - 1) * hourMs, isFollowing ? cursor.untilMs - lateMs : 0);
  const untilMs = Math.min(timeMs, hours.last * hourMs);
  async function run(): Promise<void> {
    const parts = selection.partsFor((untilMs - sinceMs) / hourMs);
    if (sinceMs < untilMs) await readKills({ ...reading, timeMs }, { sinceMs, untilMs }, parts);
    // A pod may be killed before the next read of usage has seen it, or its last resize.
    const usageUntilMs = ledger.cursors.usage.untilMs;
    const unseen = isFollowing
      ? ledger.kills.filter(({ atMs }) => atMs > Math.max(usageUntilMs, sinceMs))
      : [];
    if (unseen.length > 0 && timeMs - usageUntilMs < reading.followMs) {
      const question = usageQuestion(reading, goal, hours);
      for (const part of partsByName(unseen.map(({ name }) => name))) await readUsage(question, part);
    }
    await change(() => markRead(cursor, hours, timeMs));
  }
  return { kind: 'kills', run };
}

async function readSettings(reading: Reading, timeMs: number): Promise<void> {
  const { scope, windowMs, facts } = reading;
  const keys = scope.labels.ksm;
  const [targets, areKillsExported] = await Promise.all([
    askMemoryAutoscalers({ ...reading, timeMs }),
    askAreKillsExported({ ...reading, timeMs }, windowMs),
  ]);
  facts.areKillsExported = areKillsExported;
  facts.autoscaled = new Set(
    targets.map((sample) => {
      const { [keys.namespace]: namespace, scaletargetref_kind, scaletargetref_name } = sample.labels;
      return joinKey(clusterOf(sample, keys), namespace, scaletargetref_kind, scaletargetref_name);
    }),
  );
}

async function readNodes(reading: Reading, timeMs: number): Promise<void> {
  const { ledger, facts } = reading;
  const question = { ...reading, timeMs, hours: windowAt(ledger, timeMs) };
  facts.nodes = await readNodeLives(question, facts.nodes, facts.readAt.nodes);
}

async function findLeaks(reading: Reading, { evaluatedAtMs: timeMs }: Goal): Promise<void> {
  const { ledger, facts } = reading;
  const last = lastCompleteHour(timeMs);
  const hours = { first: last - ledger.rows.hoursKept + 2, last };
  facts.leaks = await readLeaks(ledger, { ...reading, timeMs, hours });
}

async function readRevisions(reading: Reading, { evaluatedAtMs: timeMs, selection }: Goal): Promise<void> {
  if (reading.subject === 'running') return;
  const { first } = windowAt(reading.ledger, timeMs);
  const hours = { first: first - earlierHours, last: first - 1 };
  for (const part of selection.partsFor(leastHours)) {
    if (!part.isOnlyPeaks) await readEarlierSpecs({ ...reading, timeMs, hours }, part);
  }
}
