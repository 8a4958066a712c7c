import type { Logger } from '../../base/foundation/logger.ts';
import { withoutRepeatedClasses } from '../../rank/cluster/pods/priority.ts';
import type { InputProblem } from '../../rank/cluster/problems/problem.ts';
import { noAnswerYet } from '../../rank/inputs/refresh/extras.ts';
import type { RefreshState, SnapshotFacts } from './shared/refresh-state.ts';

/** The lines are capped, because a failed scrape job causes a problem for each node. */
const maxLinesPerKind = 10;

/** The key omits the message, whose counts and names change while the problem lasts. */
function keyOf({ kind, cluster = '', subject }: InputProblem): string {
  return JSON.stringify([kind, cluster, subject]);
}

type Problems = ReadonlyMap<string, InputProblem>;

function without(problems: Problems, others: Problems): InputProblem[] {
  return [...problems].flatMap(([key, problem]) => (others.has(key) ? [] : problem));
}

/** Takes the state after each refresh. */
type ProblemLog = (state: RefreshState<Pick<SnapshotFacts, 'problems'>>) => void;

/** Logs each input problem when it begins, and when it ends. */
export function createProblemLog(logger: Logger): ProblemLog {
  let open: Problems = new Map();

  function logBegun(problems: readonly InputProblem[]): void {
    for (const [kind, ofKind] of Map.groupBy(problems, (problem) => problem.kind)) {
      for (const { cluster, subject, message, remedy } of ofKind.slice(0, maxLinesPerKind)) {
        logger.warn({ problem: kind, cluster, subject, remedy }, message);
      }
      const count = ofKind.length - maxLinesPerKind;
      if (count > 0) logger.warn({ problem: kind, count }, 'more problems of this kind: see /api/v1/status');
    }
  }

  function logEnded(problems: readonly InputProblem[]): void {
    for (const [kind, ofKind] of Map.groupBy(problems, (problem) => problem.kind)) {
      for (const { cluster, subject } of ofKind.slice(0, maxLinesPerKind)) {
        logger.info({ problem: kind, cluster, subject }, 'the problem has ended');
      }
      const count = ofKind.length - maxLinesPerKind;
      if (count > 0) logger.info({ problem: kind, count }, 'more problems of this kind have ended');
    }
  }

  return ({ lastOutcome, snapshot, lastProblems = [] }) => {
    // A failed refresh doesn't show that any problem has ended.
    const problems =
      lastOutcome === 'ok' && snapshot ? snapshot.problems : [...open.values(), ...lastProblems];
    // Late queries are usual after a start, so they are not logged. If a query hangs, its timeout is logged.
    const real = problems.filter(
      (problem) => open.has(keyOf(problem)) || !problem.message.includes(noAnswerYet),
    );
    const current = new Map(real.map((problem) => [keyOf(problem), problem]));
    logEnded(without(open, current));
    logBegun(withoutRepeatedClasses(without(current, open)));
    open = current;
  };
}
