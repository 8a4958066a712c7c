/** The section of test/long/real-cluster/README.md. */
import { podsMib, scrapeSeconds, testNodes } from './plan.ts';
import type { KillRecording } from './recording.ts';
import type { Explanation, Prediction, Score } from './score.ts';

type Scores = readonly (readonly [source: string, score: Score])[];

export type ScoreBySource = Readonly<Record<'live' | 'objects' | 'series' | 'seriesWithoutMapped', Score>>;

const row = (...cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
const hitsIn = (all: readonly Prediction[]): string =>
  `${all.filter(({ isHit }) => isHit).length} of ${all.length}`;

function missesOf(scores: Scores): string {
  const rows = scores.flatMap(([source, { oneProcess }]) =>
    oneProcess
      .filter(({ isHit }) => !isHit)
      .map(({ trial, victim, named }) =>
        row(source, trial.node, victim.pod, named.join(', ') || 'none', `${victim.leadMib} MiB`),
      ),
  );
  if (rows.length === 0) return '';
  return `
Misses with one process follow. The lead is the difference between the kernel's two highest scores.

| Source | Node | Killed | Named | Lead |
|---|---|---|---|--:|
${rows.join('\n')}
`;
}

function causeRows([source, { causes }]: Scores[number]): readonly string[] {
  const outcomes: readonly Explanation['outcome'][] = ['right', 'unknown', 'wrong', 'not listed'];
  return [...Map.groupBy(causes, ({ kill }) => kill.cause)].map(([cause, some]) =>
    row(source, cause, ...outcomes.map((outcome) => some.filter((one) => one.outcome === outcome).length)),
  );
}

export function proofOf(
  { seed, startMs, endMs, versions }: KillRecording,
  { live, objects, series, seriesWithoutMapped }: ScoreBySource,
): string {
  const scores: Scores = [
    ['`kubectl evictrank`, during the run', live],
    ['Files of kubectl, replayed', objects],
    ['Prometheus alone, replayed', series],
  ];
  const { oneProcess, causes } = live;
  const count = (isCounted: (one: Prediction) => boolean): number => oneProcess.filter(isCounted).length;
  const forNode = causes.filter(({ kill }) => kill.cause === 'node');
  const totals = [...new Set(forNode.map(({ kill }) => kill.totalMib))];
  const reservedMib = Math.max(...testNodes.map((node) => node.reservedMib));
  const invented = scores.flatMap(([, score]) => score.invented).length;
  return `## OOM kills

\`npm run test:cluster -- kills [SEED]\` makes the kernel kill containers on two nodes without a memory threshold. A seed varies the requests, limits and
usage of BestEffort, Burstable and Guaranteed pods. The kernel's log says which container was killed, and which cgroup was full.
On ${new Date(startMs).toISOString().slice(0, 10)}, seed ${seed} caused ${forNode.length} kills on a full node and ${causes.length - forNode.length} at limits, in ${Math.round((endMs - startMs) / 60_000)} minutes.
It ran Kubernetes ${versions.Kubernetes} and containerd ${versions.containerd} on cgroup v1. Prometheus scraped every ${scrapeSeconds} s. The recording of seed 1 was also used to correct evictrank.

### The kernel's victim

The pods hold their usage until the kubelet and Prometheus show it, and while evictrank is asked. Then a spike fills the node.
A hit means that only the victim's pod had \`kernelRank\` 1.
Of the ${oneProcess.length} trials with one process per container, ${count(({ victim }) => (victim.leadMib ?? Infinity) <= 10)} were decided by 10 MiB or less. In ${count(({ victim }) => victim.scoreAdjustment < 1000)}, a Burstable container was killed
while a BestEffort one survived. In ${count(({ trial }) => trial.kind === 'page cache')}, counting page cache or a memory-backed emptyDir would have named the wrong pod.

| Source | Hits, one process | Hits, several processes |
|---|--:|--:|
${scores.map(([source, score]) => row(source, hitsIn(score.oneProcess), hitsIn(score.severalProcesses))).join('\n')}

In the last column, two of four containers split their memory among two to five processes. The kernel scores each process, but evictrank sees only their sum,
and ranks those containers too early.
kube-prometheus-stack drops \`container_memory_mapped_file\`. Without it, Prometheus alone has ${hitsIn(seriesWithoutMapped.oneProcess)} hits with one process.
${missesOf(scores)}
### The cause

Containers reach their limit from just below it, or in a jump, also on a nearly full node. ${count(({ trial }) => trial.kind === 'near its limit')} trials fill the node while its next victim is just below its own limit.
\`evictions --kills\` is asked after each kill, and over Prometheus at the end. It listed ${invented === 0 ? 'no kill' : `${invented} kills`} that did not happen.
Objects have no past usage, so they never prove a limit. Over Prometheus, a jump leaves no evidence, and kills on one node follow within seconds, which blurs it.

| Source | True cause | Right | Unknown | Wrong | Not listed |
|---|---|--:|--:|--:|--:|
${scores.flatMap(causeRows).join('\n')}

### How the nodes differ from machines

- Each node is a cgroup. Its limit is also the capacity that its kubelet sees, so the total in the kernel's score is the same as on a machine.
  On the node \`plain\`, a process outside pods fills ${podsMib} MiB. The node \`reserved\` has ${reservedMib} MiB more, reserved for the system, and a Guaranteed pod fills
  the cgroup of all pods. The kernel logged a total of ${totals.join(' or ')} MiB.
- The machine itself never runs out of memory, so there is no \`SystemOOM\` event. node-exporter does not run.
- Guaranteed containers have an \`oom_score_adj\` of 0 instead of -997, so that the suite needs no \`CAP_SYS_RESOURCE\`. ${count(({ victim }) => victim.scoreAdjustment <= 0) === 0 ? 'None was a victim on a full node,\n  so the lower value would change no result.' : 'Some were victims because of that.'}`;
}
