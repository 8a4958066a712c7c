import NodeCache from 'node-cache';
import { EvictrankError } from '../base/foundation/errors.ts';
import { unlessAborted, unwanted } from '../base/prometheus/cancellation.ts';

/** The queue of questions to Prometheus is full. */
export class BusyError extends EvictrankError {
  override readonly name = 'BusyError';
}

interface QuestionLimits<Answer> {
  readonly atOnce: number;
  /** Questions that are running or queued. */
  readonly mostOpen: number;
  readonly mostKept: number;
  readonly keptSeconds: (answer: Answer) => number;
}

/**
 * Callers with the same key share one question. Its signal is aborted when the last of them has left.
 * @throws BusyError, the reason of `caller`, or the error of the question
 */
type AskShared<Answer> = (
  key: string,
  question: (signal: AbortSignal) => Promise<Answer>,
  caller?: AbortSignal,
) => Promise<Answer>;

interface OpenQuestion<Answer> {
  readonly answer: Promise<Answer>;
  /** Removes it from the queue, and aborts its queries. */
  readonly close: () => void;
  callers: number;
}

/** A bounded queue of questions to Prometheus, with a cache of their answers. */
export function createSharedQuestions<Answer>(limits: QuestionLimits<Answer>): AskShared<Answer> {
  const cache = new NodeCache({ useClones: false, checkperiod: 60 });
  const open = new Map<string, OpenQuestion<Answer>>();
  // p-limit is not used here, because it can't remove a single entry from its queue.
  const queued = new Set<() => Promise<void>>();
  let running = 0;

  function startNext(): void {
    const [run] = queued;
    if (run === undefined || running >= limits.atOnce) return;
    queued.delete(run);
    running++;
    void run().finally(() => {
      running--;
      startNext();
    });
  }

  function enqueue(key: string, question: (signal: AbortSignal) => Promise<Answer>): OpenQuestion<Answer> {
    if (open.size >= limits.mostOpen) {
      throw new BusyError(`${limits.mostOpen} questions are already waiting for Prometheus`, {
        remedy: 'try again in a moment',
      });
    }
    const abort = new AbortController();
    async function answerAndKeep(): Promise<Answer> {
      const answer = await question(abort.signal);
      // After an abort, the answer can lack optional inputs.
      if (!abort.signal.aborted && cache.keys().length < limits.mostKept) {
        cache.set(key, answer, limits.keptSeconds(answer));
      }
      return answer;
    }
    let run: () => Promise<void>;
    const answer = new Promise<Answer>((resolve, reject) => {
      run = () => answerAndKeep().then(resolve, reject);
      queued.add(run);
    });
    const close = (): void => {
      open.delete(key);
      queued.delete(run);
      abort.abort(unwanted);
    };
    const entry = { answer, close, callers: 0 };
    open.set(key, entry);
    startNext();
    return entry;
  }

  return async (key, question, caller) => {
    caller?.throwIfAborted();
    const known = cache.get<Answer>(key);
    if (known !== undefined) return known;
    const entry = open.get(key) ?? enqueue(key, question);
    entry.callers++;
    try {
      return await unlessAborted(() => entry.answer, caller);
    } finally {
      // Close the question after a failure too, because its other queries are still running.
      if (--entry.callers === 0) entry.close();
    }
  };
}
