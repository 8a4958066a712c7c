/** What a single moment doesn't show of a node: growth, containers near their limits, and daily peaks. */

import { joiningSameQueries } from '../../base/prometheus/together.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { type DailyPeaks, withDays } from '../../rank/ranking/node-days.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { withSignalRows } from '../../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { readingsMs } from '../../rank/ranking/warning-wait.ts';
import { readDailyPeaks } from '../nodes/peaks.ts';
import { createDiskHoursReader } from '../outlook/disk-cycles.ts';
import { readDiskGrowth } from '../outlook/disk-growth.ts';
import { readFastestPods } from '../outlook/disk-pod-growth.ts';
import { createLimitScanner } from '../outlook/limit-scan.ts';
import { readNearLimits } from '../outlook/near-limits.ts';
import { readGrowth } from '../outlook/node-growth.ts';
import { keyOfNode, type NodesQuestion } from '../outlook/node-usage.ts';
import { readPastTrends } from '../outlook/past-trends.ts';
import { isSilent, type KnownSilences, readSilences } from '../outlook/shortages.ts';
import type { CoreFacts, ExtraContext, SnapshotExtra } from './snapshot-extra.ts';

/** The result is keyed by `keyOfNode`, because it may be applied to a later snapshot than the one that it was read for. */
type NodeExtra<Value, Memory> = SnapshotExtra<ReadonlyMap<string, Value | undefined>, CoreFacts, Memory>;

interface NodeReading<Value, Memory> extends Omit<NodeExtra<Value, Memory>, 'run'> {
  read(question: NodesQuestion, memory: Memory): Promise<ReadonlyMap<RankedNode, Value | undefined>>;
  add(ranked: RankedNode, value: Value): RankedNode;
}

function aboutNodes(
  question: Question,
  { snapshot, findNode, isAbout }: CoreFacts & ExtraContext,
): NodesQuestion {
  const nodes = snapshot.nodes.filter(({ pods }) => !isAbout || pods.some(({ pod }) => isAbout(pod)));
  return { ...question, findNode, nodes };
}

function withNodes(snapshot: Snapshot, change: (ranked: RankedNode) => RankedNode): Snapshot {
  return { ...snapshot, nodes: Object.freeze(snapshot.nodes.map(change)) };
}

function nodeExtra<Value, Memory>({
  read,
  add,
  ...info
}: NodeReading<Value, Memory>): NodeExtra<Value, Memory> {
  return {
    subject: 'nodes',
    needsNoWeek: true,
    ...info,
    async run(question, context, { memory }) {
      const found = await read(aboutNodes(question, context), memory);
      return new Map([...found].map(([ranked, value]) => [keyOfNode(ranked), value]));
    },
    apply: (snapshot, found) =>
      withNodes(snapshot, (ranked) => {
        const value = found.get(keyOfNode(ranked));
        return value === undefined ? ranked : add(ranked, value);
      }),
  };
}

const joining = (question: NodesQuestion): NodesQuestion => ({
  ...question,
  client: joiningSameQueries(question.client),
});

export const growth: SnapshotExtra = nodeExtra({
  name: 'growth',
  what: 'the growth of nodes',
  cost: 'Only the current headroom counts.',
  keptMinutes: 3,
  read: (question) => readGrowth(joining(question)),
  add: (ranked, found) => withSignalRows({ ...ranked, growth: found }),
});

export const diskGrowth: SnapshotExtra = nodeExtra({
  name: 'disk_growth',
  what: 'the growth of disks',
  cost: growth.cost,
  keptMinutes: 3,
  createMemory: createDiskHoursReader,
  read: (question, readHours) => readDiskGrowth(joining(question), readHours),
  add: (ranked, found) => withSignalRows({ ...ranked, diskGrowth: found }),
});

export const fileGrowth: SnapshotExtra = nodeExtra({
  name: 'file_growth',
  what: 'the growth of files',
  cost: 'The largest pod is named instead of the fastest-growing pod.',
  keptMinutes: 3,
  needs: [diskGrowth],
  read: (question) => readFastestPods(joining(question)),
  add(ranked, fastestPod) {
    const { node } = ranked;
    return node.diskAndPids
      ? { ...ranked, node: { ...node, diskAndPids: { ...node.diskAndPids, fastestPod } } }
      : ranked;
  },
});

export const limits: SnapshotExtra = nodeExtra({
  name: 'limits',
  subject: 'limits',
  what: 'the limits of containers',
  cost: 'OOM kills are not announced.',
  keptMinutes: 3,
  createMemory: (_client, { phase }) => phase && createLimitScanner(),
  read: (question, scanner) => readNearLimits(question, scanner),
  add(ranked, found) {
    const nearMemoryLimits = found.filter((near) =>
      ranked.pods.some(({ pod }) => pod.name === near.pod && pod.namespace === near.namespace),
    );
    return { ...ranked, node: { ...ranked.node, nearMemoryLimits } };
  },
});

export const silences: SnapshotExtra = nodeExtra({
  name: 'silences',
  what: 'the last samples of silent nodes',
  cost: 'A node that hangs for lack of memory is not listed.',
  keptMinutes: 60,
  createMemory: (): KnownSilences => new Map(),
  read: (question, known) => readSilences(question.nodes, question, known),
  add: (ranked, lastShortage) =>
    isSilent(ranked.node) ? { ...ranked, node: { ...ranked.node, lastShortage } } : ranked,
});

/** After a start, or this long without a refresh, the service has not seen the last minutes and must read them. */
const unseenMs = 3 * 60_000;

export const waits: SnapshotExtra = nodeExtra({
  name: 'waits',
  what: 'the last hour of nodes',
  cost: 'Warnings may come later.',
  keptMinutes: 3,
  answersOnce: true,
  needs: [growth, diskGrowth],
  createMemory: () => ({ seenAtMs: -Infinity, seenSinceMs: -Infinity, readNodes: new Set<string>() }),
  async read(question, memory) {
    const pauseMs = question.timeMs - memory.seenAtMs;
    if (pauseMs < 0 || pauseMs >= unseenMs) {
      memory.seenSinceMs = question.timeMs;
      memory.readNodes.clear();
    }
    // Only nodes with little headroom are read. A node that loses its headroom soon after the start still needs its earlier
    // readings.
    const lacksReadings = question.timeMs - memory.seenSinceMs < readingsMs;
    const nodes = lacksReadings
      ? question.nodes.filter((ranked) => !memory.readNodes.has(keyOfNode(ranked)))
      : [];
    const found = await readPastTrends({ ...question, nodes });
    for (const ranked of found.keys()) memory.readNodes.add(keyOfNode(ranked));
    memory.seenAtMs = question.timeMs;
    return found;
  },
  add: (ranked, pastTrends) => ({ ...ranked, pastTrends }),
});

export const nodeDays: SnapshotExtra<DailyPeaks> = {
  name: 'node_days',
  subject: 'nodes',
  what: 'the daily peaks of nodes',
  cost: 'Some days are unknown.',
  keptMinutes: 60,
  interval: every(5, 'Peaks of nodes in new hours'),
  isReady: ({ phase }) => phase !== 'peaks',
  async run(question, context) {
    const { nodes, ...common } = aboutNodes(question, context);
    const week = await context.ledger.nodeWeek();
    return readDailyPeaks({ ...common, week, windowMs: 1000 * context.snapshot.windowSeconds }, nodes);
  },
  apply: (snapshot, days) => withNodes(snapshot, (ranked) => withDays(ranked, days, snapshot.evaluatedAtMs)),
};
