/** Compares evictrank's answers with the kernel's log. */
import type { Answer, RecordedTrial, StatedKill, TrueKill } from './recording.ts';

export interface Prediction {
  readonly trial: RecordedTrial;
  readonly victim: TrueKill;
  readonly named: readonly string[];
  /** A tie is no hit. */
  readonly isHit: boolean;
}

export interface Explanation {
  readonly trial: RecordedTrial;
  readonly kill: TrueKill;
  /** `wrong` if any answer had the other cause. */
  readonly outcome: 'right' | 'unknown' | 'wrong' | 'not listed';
}

export interface Score {
  readonly oneProcess: readonly Prediction[];
  readonly severalProcesses: readonly Prediction[];
  readonly causes: readonly Explanation[];
  /** Listed kills that the kernel did not log. */
  readonly invented: readonly StatedKill[];
}

/** A status has whole seconds, and the test may read the kernel's log late. */
const earliestMs = 4_000;
/** Over Prometheus, a kill has the time at which it was first seen. */
const latestMs = 120_000;

/** The answers are in the order of the trials. */
export function scoreOf(trials: readonly RecordedTrial[], answers: readonly Answer[]): Score {
  const predictions = trials.flatMap((trial, index): Prediction[] => {
    const [victim] = trial.kills;
    if (trial.before === undefined || victim?.cause !== 'node') return [];
    const named = answers[index]?.first ?? [];
    return [{ trial, victim, named, isHit: named.join() === victim.pod }];
  });
  const stated = answers.flatMap(({ kills }) => paired(kills, trials));
  const causes = trials.flatMap((trial) =>
    trial.kills.map((kill) => {
      const said = stated.filter((one) => one.kill === kill).map(({ row }) => row.cause);
      return { trial, kill, outcome: outcomeOf(said, kill) };
    }),
  );
  const invented = stated
    .filter(({ kill }) => kill === undefined)
    .map(({ row }) => [JSON.stringify(row), row] as const);
  return {
    oneProcess: predictions.filter(({ trial }) => trial.kind !== 'several processes'),
    severalProcesses: predictions.filter(({ trial }) => trial.kind === 'several processes'),
    causes,
    invented: [...new Map(invented).values()],
  };
}

/** Pairs each row of one answer with another kill: the last one of its container before the time of the row. */
function paired(rows: readonly StatedKill[], trials: readonly RecordedTrial[]) {
  const timeOf = ({ time }: StatedKill): number => Date.parse(time ?? '');
  const left = new Set(trials.flatMap(({ node, kills }) => kills.map((kill) => ({ node, kill }))));
  return rows
    .toSorted((one, other) => timeOf(other) - timeOf(one))
    .map((row) => {
      const match = [...left].findLast(({ node, kill }) => {
        const lateMs = timeOf(row) - kill.timeMs;
        const isSame = node === row.namespace && kill.pod === row.pod && kill.container === row.container;
        return isSame && lateMs > -earliestMs && lateMs < latestMs;
      });
      if (match !== undefined) left.delete(match);
      return { row, kill: match?.kill };
    });
}

function outcomeOf(said: readonly StatedKill['cause'][], { cause }: TrueKill): Explanation['outcome'] {
  if (said.length === 0) return 'not listed';
  if (said.some((one) => one !== cause && one !== 'unknown')) return 'wrong';
  return said.includes(cause) ? 'right' : 'unknown';
}

/** Why the score does not pass. Empty if it does. */
export function faultsOf({ oneProcess, causes, invented }: Score): readonly string[] {
  const hits = oneProcess.filter(({ isHit }) => isHit).length;
  const atLimits = causes.filter(({ kill }) => kill.cause === 'limit').length;
  return [
    ...(oneProcess.length < 20 || atLimits < 10
      ? [`only ${oneProcess.length} kills for the node and ${atLimits} at limits`]
      : []),
    ...(hits < 0.9 * oneProcess.length
      ? [`only ${hits} of ${oneProcess.length} victims were named first`]
      : []),
    ...causes
      .filter(({ outcome }) => outcome === 'wrong')
      .map(
        ({ trial, kill }) =>
          `wrong cause for ${trial.node}/${kill.pod} (${trial.kind}): it was the ${kill.cause}`,
      ),
    ...invented.map(({ namespace, pod, time }) => `${namespace}/${pod} was not killed at ${time}`),
  ];
}
