/** Requests to the service: its status every few seconds, everything else whenever there is new data. */
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { arePeaksKnown, periodName } from '../../rank/ranking/window-coverage.ts';
import type { ProblemDetails } from '../answers/schema.ts';
import type { Status } from '../answers/status.ts';
import { useListed } from './open-requests.ts';

/** The service rejected a request and gave a reason. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError';
  readonly problem: ProblemDetails;

  constructor(problem: ProblemDetails) {
    super(problem.detail);
    this.problem = problem;
  }
}

const timeoutMs = 30_000;

/**
 * Sends a POST if there is a body, and otherwise a GET.
 * @throws ProblemError if the request is rejected, or another error if the service does not respond.
 */
async function request<T>(path: string, body?: string, cancel?: AbortSignal): Promise<T> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const response = await fetch(path, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { 'content-type': 'application/json' },
    body: body ?? null,
    signal: cancel ? AbortSignal.any([cancel, timeout]) : timeout,
  });
  if (response.ok) return (await response.json()) as T;
  throw await problemIn(response);
}

/** Why a request failed. */
export async function problemIn(response: Response): Promise<ProblemError> {
  const { status, statusText, headers } = response;
  const isProblem = headers.get('content-type')?.startsWith('application/problem+json') === true;
  const detail = `A proxy answered ${status} ${statusText}.`;
  return new ProblemError(isProblem ? await response.json() : { status, title: 'Unexpected answer', detail });
}

interface ServiceState {
  readonly status: Status | undefined;
  /** Undefined while the service responds. */
  readonly lostSinceMs: number | undefined;
  /** Changes whenever answers may have changed. */
  readonly generation: string;
}

const unknown: ServiceState = { status: undefined, lostSinceMs: undefined, generation: '' };
const Service = createContext<ServiceState>(unknown);

export function ServiceProvider({ children }: { readonly children: ComponentChildren }) {
  const [state, setState] = useState(unknown);
  useEffect(() => watchService(setState), []);
  return <Service.Provider value={state}>{children}</Service.Provider>;
}

export function useService(): ServiceState {
  return useContext(Service);
}

/** False until most of the window has been read. Until then, peaks and recommendations are unknown. */
export function useHistoryKnown(): boolean {
  return arePeaksKnown(useService().status?.data ?? { windowCoverageRatio: 0 });
}

/** Names the period of the peaks: the window, or the part of it that has data. */
export function usePeriodName(): string {
  const data = useService().status?.data;
  return data ? periodName(data) : 'known';
}

/** The one age of the data. If the store has stalled, its last samples are older than the time at which they were evaluated. */
export function ageSecondsOf({ ageSeconds, storeLagSeconds }: NonNullable<Status['data']>): number {
  return Math.max(ageSeconds, storeLagSeconds ?? 0);
}

const pollMs = 5_000;
/** A restart takes a second or two. */
const retryMs = 1_000;

function watchService(change: (next: (before: ServiceState) => ServiceState) => void): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let failures = 0;
  const ask = async () => {
    let waitMs = retryMs;
    try {
      const status = await request<Status>('api/v1/status');
      // After an outage, everything is requested again, even if the data is the same.
      const generation = `${status.data?.evaluatedAt} ${failures}`;
      change(() => ({ status, lostSinceMs: undefined, generation }));
      if (status.data !== null) waitMs = pollMs;
    } catch {
      failures++;
      change((before) => ({ ...before, lostSinceMs: before.lostSinceMs ?? Date.now() }));
    }
    schedule(waitMs);
  };
  const schedule = (waitMs: number) => {
    clearTimeout(timer);
    timer = setTimeout(ask, waitMs);
  };
  void ask();
  // Browsers slow down a tab in the background. Refresh when the user returns to it.
  document.addEventListener('visibilitychange', () => {
    if (document.visibilityState === 'visible') schedule(0);
  });
}

export interface Resource<T> {
  /** The last good answer. Kept while a newer one is requested and while the service does not respond. */
  readonly data: T | undefined;
  readonly error: Error | undefined;
}

/** A verdict waits while one of its facts is loading. */
export const isLoading = ({ data, error }: Resource<unknown>): boolean =>
  data === undefined && error === undefined;

const nothing = { data: undefined, error: undefined };

interface ResourceOptions {
  readonly body?: string;
  /** For a costly request. A successful answer is then kept until the version changes. */
  readonly version?: string;
  /** Chooses the failures that the view explains itself. */
  readonly isExplained?: (error: Error) => boolean;
}

/**
 * An answer of the API, requested again whenever there is new data. Without a path, nothing is requested. While it loads, and if
 * it fails, the page says so.
 * @param what completes "Loading …".
 */
export function useResource<T>(
  what: string,
  path: string | undefined,
  { body, version, isExplained }: ResourceOptions = {},
): Resource<T> {
  const { generation } = useService();
  const question = `${path} ${body}`;
  const [answer, setAnswer] = useState<Resource<T> & { readonly question?: string }>(nothing);
  const turns = useRef({ asked: 0, answered: 0 }).current;
  const failedIn = useRef('');
  if (answer.error !== undefined) failedIn.current = generation;
  // Requests that no page waits for would hold the few connections that a browser opens to one host.
  // biome-ignore lint/correctness/useExhaustiveDependencies: each question has its own requests
  const requests = useMemo(() => new AbortController(), [question]);
  useEffect(() => () => requests.abort(), [requests]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new generation may have another answer
  useEffect(() => {
    if (path === undefined) return;
    const turn = ++turns.asked;
    // A request counts until a newer one has ended. Otherwise, one that takes longer than a refresh would load forever.
    const settle: typeof setAnswer = (next) => {
      if (turn < turns.answered || requests.signal.aborted) return;
      turns.answered = turn;
      setAnswer(next);
    };
    request<T>(path, body, requests.signal).then(
      (data) => settle({ question, data, error: undefined }),
      (error: Error) =>
        settle((before) => {
          const isKept = before.question === question && !(error instanceof ProblemError);
          return { question, data: isKept ? before.data : undefined, error };
        }),
    );
  }, [question, version === undefined ? generation : `${version} ${failedIn.current}`]);
  const resource = answer.question === question ? answer : nothing;
  const { error } = resource;
  useListed(path !== undefined && (error ? !isExplained?.(error) : isLoading(resource)), { what, error });
  return resource;
}
