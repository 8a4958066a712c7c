import { readFileSync } from 'node:fs';
import type { FullRecording } from './full-recording.ts';
import type { HistoryScore } from './history-score.ts';
import type { NodeRecord } from './judge.ts';
import { distanceText, missedBy } from './prediction.ts';
import { proofFile, withSection } from './proof-sections.ts';
import { readRun, stepMs } from './recording.ts';
import { type AlertScore, evictionAlert, type OrderMiss } from './rejudge.ts';
import { nodeMib, scenarios, thresholdMib } from './scenarios.ts';
import { findFaults, type Run, summaryOf } from './verdict.ts';

/** How the current evictrank does on the recording. */
export interface Scores {
  readonly withSpecs: readonly OrderMiss[];
  readonly withoutSpecs: readonly OrderMiss[];
  /** By the name of the source. The first one is the recorded Prometheus. */
  readonly history: readonly (readonly [string, HistoryScore])[];
  readonly alert: readonly AlertScore[];
}

interface ProofTexts {
  readonly page: string;
  readonly readme: string;
  readonly evidence: string;
}

/** This folder's README, the project's, and docs/evidence.md, each with its figures about memory replaced. */
export function proofTexts(recording: FullRecording, scores: Scores): ProofTexts {
  const run: Run = {
    date: new Date(recording.startMs).toISOString().slice(0, 10),
    versions: recording.versions,
    trials: recording.nodes.flatMap(({ trials }) => trials.map(({ result }) => result)),
  };
  const parts = [
    introduction(run, recording),
    order(run, scores),
    distances(run),
    history(scores),
    alert(scores),
    scenarioList(recording),
    olderRun(readRun()),
  ];
  return {
    page: withSection(readFileSync(proofFile, 'utf8'), 'memory', parts.join('\n\n')),
    readme: withSection(read('README.md'), 'proof', readmeLines(run, scores)),
    evidence: withSection(read('docs/evidence.md'), 'memory', evidenceTable(run, scores)),
  };
}

function read(file: string): string {
  return readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
}

function table(headings: readonly string[], rows: readonly (readonly unknown[])[]): string {
  return [headings, headings.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function hits({ trials }: Run, field: 'wasFirst' | 'wasFirstInService'): number {
  return trials.flatMap(({ evictions }) => evictions).filter((one) => one[field]).length;
}

function listOf(names: readonly string[]): string {
  return new Intl.ListFormat('en').format([...new Set(names)].map((name) => `\`${name}\``));
}

function readmeLines(run: Run, { withoutSpecs }: Scores): string {
  const { evictions } = summaryOf(run);
  const rightCount = hits(run, 'wasFirst');
  return `In a test cluster, real kubelets evicted ${evictions} pods for memory. With access to the Kubernetes API, evictrank named the next pod to be evicted in ${rightCount === evictions ? 'all ' : ''}${rightCount} cases. With Prometheus data alone, it was right in ${evictions - withoutSpecs.length} ([accuracy](docs/evidence.md#accuracy)).`;
}

function evidenceTable(run: Run, { withSpecs, withoutSpecs, history }: Scores): string {
  const { evictions, measured, worstMib } = summaryOf(run);
  const rightFor = (count: number): string => `Right for ${count} of ${evictions} evictions`;
  const { listed, unattributed, invented } = history[0]?.[1] ?? {};
  return table(
    [`Evictions for memory on Kubernetes ${run.versions.Kubernetes}`, 'Result'],
    [
      ['The next pod, from `kubectl evictrank`', rightFor(hits(run, 'wasFirst'))],
      ['The next pod, from Prometheus with pod specs', rightFor(evictions - withSpecs.length)],
      ['The next pod, from Prometheus alone', rightFor(evictions - withoutSpecs.length)],
      ['The distance', `Within ${worstMib} MiB in all ${measured} measurements`],
      ['Past evictions that Prometheus shows with their pod', `${listed} of ${evictions}`],
      ['Past evictions that it counts without their pod', `${unattributed} of ${evictions}`],
      ['False entries in that list', invented?.length],
    ],
  );
}

function introduction({ date, versions }: Run, { nodes, startMs, endMs }: FullRecording): string {
  return `## Evictions for memory

The suite \`memory\` asks evictrank for a prediction, uses up a node's memory, and compares the prediction with the kubelet's log.
On ${date}, kubelets evicted ${nodes.flatMap(({ evictions }) => evictions).length} pods in ${nodes.length} scenarios, which took ${Math.round((endMs - startMs) / 60_000)} minutes.
Each node had ${nodeMib} MiB, a threshold of ${thresholdMib} MiB, and cgroup v1. Prometheus scraped every ${stepMs / 1000} s.
Versions: ${Object.entries(versions)
    .map((entry) => entry.join(' '))
    .join(', ')}.`;
}

function order(run: Run, { withSpecs, withoutSpecs }: Scores): string {
  const { evictions } = summaryOf(run);
  const row = (source: string, right: number): readonly unknown[] => [source, right, evictions - right];
  const rows = [
    row('`kubectl evictrank`, during the run', hits(run, 'wasFirst')),
    row(
      'The service with pod specs and the scheduler’s metrics, during the run',
      hits(run, 'wasFirstInService'),
    ),
    row('Prometheus with pod specs, replayed', evictions - withSpecs.length),
    row('Prometheus alone, replayed', evictions - withoutSpecs.length),
  ];
  return `### Order

An eviction is a hit if evictrank had ranked the pod first among the remaining ones. Pods used a steady amount of memory, except for
one growing pod in ${listOf(scenarios.filter(({ growing }) => growing !== undefined).map(({ name }) => name))}.

${table(['Source', 'Hits', 'Misses'], rows)}

The misses of Prometheus alone are in ${listOf(withoutSpecs.map(({ scenario }) => scenario))}, whose requests kube-state-metrics does not show in full.
For ${withoutSpecs.filter(({ hadWarning }) => hadWarning).length} of them, evictrank had called the node's order uncertain.`;
}

/** The scenario that is shown in full. */
const example = 'mixed';

function distances(run: Run): string {
  const { measured, exceptions, medianMib, worstMib } = summaryOf(run);
  const duringKill = run.trials
    .flatMap(({ evictions }) => evictions)
    .filter((one) => one.isDuringKill).length;
  const rows = run.trials
    .filter(({ scenario }) => scenario === example)
    .flatMap(({ evictions }) => evictions)
    .map(({ pod, actualMib, distance }) => [
      pod,
      distanceText(distance),
      actualMib,
      missedBy(actualMib, distance),
    ]);
  return `### Distance

For ${measured} evictions, the test also measured how much more memory the node could use. The plugin's median error was ${medianMib} MiB, the largest ${worstMib} MiB.
The others are in ${listOf(exceptions)}, where memory is used up in one step,
or pods or settings change what is predicted. ${duringKill} of them [came early](#why-evictions-can-come-early), while another pod was being killed.

Scenario \`${example}\` in full, in MiB. A prediction is a range if evicted pods may or may not free their page cache.

${table(['Evicted', 'Predicted', 'Actual', 'Error'], rows)}`;
}

function history(scores: Scores): string {
  const rows = scores.history.map(
    ([name, { listed, withSignal, unattributed, missed, repeated, invented }]) => [
      name,
      listed,
      withSignal,
      unattributed,
      missed,
      repeated,
      invented.length,
    ],
  );
  return `### History

What \`evictrank evictions\` finds in the recording, which was also used to correct it. An unattributed eviction is counted for its node, but its pod is not named.
A kubelet may choose a pod again while killing it. It then counts the pod twice, and evictrank reports one unattributed eviction too many.
Other collectors did not run: the recorded series are reshaped as their default configurations would store them.
Each source must list every pod whose end a scrape shows. The others were deleted at once, by a StatefulSet, a DaemonSet or a drain.
With \`kubelet_evictions\`, they must be listed or counted. Without it, exactly these are missed, and evictrank warns about that.

${table(['Source', 'Listed', 'Of these, with signal', 'Unattributed', 'Missed', 'Counted twice', 'Invented'], rows)}`;
}

function alert({ alert: nodes }: Scores): string {
  const count = (holds: (node: AlertScore) => boolean): number => nodes.filter(holds).length;
  return `### Alert

The expression of \`${evictionAlert}\` held on ${count(({ before }) => before > 0)} of ${nodes.length} nodes before their first eviction, and on ${count(({ after }) => after > 0)} after their last one.
It had the exact number of pods on ${count(({ after, evicted }) => after === evicted)}, and the kubelet's own count on ${count(({ after, counted }) => after === counted)}.
The nodes ran too briefly to test how long alerts wait before they fire.`;
}

function scenarioList({ nodes }: FullRecording): string {
  return `### Scenarios

${table(['Scenario', 'What it shows', 'Evicted, in this order'], nodes.map(scenarioRow))}`;
}

function scenarioRow({ scenario, evictions, trials, failure }: NodeRecord): readonly string[] {
  const { shows, distancesDiffer } = scenarios.find(({ name }) => name === scenario) ?? {};
  const faults = [
    ...trials.flatMap(({ result }) => findFaults(result)),
    ...(failure === undefined ? [] : [failure]),
  ];
  const sentences = [shows, distancesDiffer, ...faults.map((fault) => `**Miss:** ${fault}.`)];
  return [`\`${scenario}\``, sentences.filter(Boolean).join(' '), evictions.map(({ pod }) => pod).join(', ')];
}

function olderRun(run: Run): string {
  const { evictions, measured, worstMib } = summaryOf(run);
  return `### Other versions

In a recording of Kubernetes ${run.versions.Kubernetes}, the service had ranked ${hits(run, 'wasFirst')} of ${evictions} evicted pods first, and predicted ${measured} distances to within ${worstMib} MiB.
For newer kubelets, \`test/real-kubelets/oracle-1.37\` compares evictrank with the results of their own code.`;
}
