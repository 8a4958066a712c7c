/** Asks evictrank about trials, during a run or from its recording. */
import { startSession } from '../../../../show/cli/session.ts';
import { startPrometheusWithParts, withStaleness } from '../../scrapes.ts';
import type { Answer, KillRecording, Moment } from './recording.ts';

/** Runs evictrank, and returns its output. */
export type Program = (...words: readonly string[]) => Promise<string>;

/** Warnings may follow the JSON. */
const parse = <T>(output: string): T =>
  JSON.parse(/^\{(.*\}$|[\s\S]*?^\})/m.exec(output)?.[0] ?? output) as T;

export async function askFirst(program: Program, node: string): Promise<Answer['first']> {
  const { nodes } = parse<{ nodes: { pods: { pod: string; kernelRank: number | null }[] }[] }>(
    await program('node', node, '--output=json'),
  );
  return (nodes[0]?.pods ?? []).filter(({ kernelRank }) => kernelRank === 1).map(({ pod }) => pod);
}

export async function askKills(program: Program, namespace: string): Promise<Answer['kills']> {
  const { kills } = parse<Pick<Answer, 'kills'>>(
    await program('evictions', '--kills', `--namespace=${namespace}`, '--output=json'),
  );
  return kills.map(({ pod, container, time, cause }) => ({ namespace, pod, container, time, cause }));
}

function replayed({ atMs, objects }: Moment, ...flags: readonly string[]): Program {
  return async (...words) => {
    const session = startSession({ nowMs: atMs });
    const files = Object.entries(objects).map(
      ([flag, content]) => `--${flag}=${session.file(`${flag}.json`, content)}`,
    );
    const { stdout, stderr } = await session.run(...words, ...files, ...flags).finally(session.end);
    if (stdout === '') throw new Error(stderr);
    return stdout;
  };
}

/** One answer for each trial. */
export async function answersFromObjects({ trials }: KillRecording): Promise<readonly Answer[]> {
  const answers: Answer[] = [];
  for (const { node, before, after } of trials) {
    const first = before === undefined ? [] : await askFirst(replayed(before), node);
    answers.push({ first, kills: await askKills(replayed(after), node) });
  }
  return answers;
}

/** One answer for each trial. The kills are those that are listed at the end of the run. */
export async function answersFromSeries({
  trials,
  series,
  endMs,
}: KillRecording): Promise<readonly Answer[]> {
  const prometheus = await startPrometheusWithParts(withStaleness(series));
  // The recording is shorter than an hour.
  const at = (atMs: number) =>
    replayed({ atMs, objects: {} }, `--prometheus.url=${prometheus.url}`, '--window.duration=1h');
  try {
    const answers: Answer[] = [];
    for (const trial of trials) {
      const { node, before } = trial;
      const isLast = trial === trials.findLast((one) => one.node === node);
      answers.push({
        first: before === undefined ? [] : await askFirst(at(before.atMs), node),
        kills: isLast ? await askKills(at(endMs), node) : [],
      });
    }
    return answers;
  } finally {
    await prometheus.stop();
  }
}
